import { createContainerTarget } from './detect.ts';
import { readDockerContexts } from './contexts.ts';
import { hasProgram, type HostEnvironment } from '../../lib/host.ts';
import type { EngineTarget, TargetSource } from '../target.ts';
import { createVmTarget } from '../vm/target.ts';

const listContainerEngines: TargetSource = (host) =>
  Promise.resolve(
    ['docker', 'podman'].map((name) => ({
      ...createContainerTarget(host, name),
      isOffered: () => hasProgram(host, name),
    })),
  );

const listDockerContexts: TargetSource = async (host) =>
  (await readDockerContexts(host)).map(({ name }) => createContainerTarget(host, name));

const listVmTargets: TargetSource = (host) => Promise.resolve([createVmTarget(host)]);

/** The Incus module is imported lazily because it loads TLS, which most commands do not need. */
const loadIncusTargets: TargetSource = async (host) => (await import('../incus/target.ts')).listIncusTargets(host);

/** One source for each kind of engine target. Add new kinds here. */
const targetSources: readonly TargetSource[] = [
  listContainerEngines,
  listVmTargets,
  listDockerContexts,
  loadIncusTargets,
];

/** Lists every engine target on which labs might run, in display order. */
export async function listEngineTargets(host: HostEnvironment): Promise<readonly EngineTarget[]> {
  return (await Promise.all(targetSources.map((source) => source(host)))).flat();
}
