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

/** Loaded only now, because it loads TLS, which most commands do not need. */
const incusTargets: TargetSource = async (host) => (await import('../incus/target.ts')).incusTargets(host);

/** A new kind of target needs one line here. */
const sources: readonly TargetSource[] = [containerEngines, machines, dockerContexts, incusTargets];

/** Everywhere that labs might run, in the order in which users see it. */
export async function allTargets(host: Host): Promise<readonly EngineTarget[]> {
  return (await Promise.all(sources.map((source) => source(host)))).flat();
}
