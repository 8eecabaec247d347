import { containerTarget } from './detect.ts';
import { readContexts } from './contexts.ts';
import { hasProgram, type Host } from '../../lib/host.ts';
import type { EngineTarget, TargetSource } from '../target.ts';
import { vmTarget } from '../vm/target.ts';

const containerEngines: TargetSource = (host) =>
  Promise.resolve(
    ['docker', 'podman'].map((name) => ({
      ...containerTarget(host, name),
      isOffered: () => hasProgram(host, name),
    })),
  );

const dockerContexts: TargetSource = async (host) =>
  (await readContexts(host)).map(({ name }) => containerTarget(host, name));

const machines: TargetSource = (host) => Promise.resolve([vmTarget(host)]);

/** The Incus module is imported lazily because it loads TLS, which most commands do not need. */
const incusTargets: TargetSource = async (host) => (await import('../incus/target.ts')).incusTargets(host);

/** One source for each kind of engine target. Add new kinds here. */
const sources: readonly TargetSource[] = [containerEngines, machines, dockerContexts, incusTargets];

/** Lists every engine target on which labs might run, in display order. */
export async function allTargets(host: Host): Promise<readonly EngineTarget[]> {
  return (await Promise.all(sources.map((source) => source(host)))).flat();
}
