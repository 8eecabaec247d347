import { randomUUID } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import { clientPurpose, labelKeys } from '../../labels.ts';
import type { EngineSidecars } from '../../links.ts';
import type { DockerApi } from '../api.ts';
import { removeHelperContainer } from '../attached-container.ts';
import { execPurpose } from '../exec-in-image.ts';
import { inspectNodeOrClient } from '../list.ts';
import { listSidecars } from './containers.ts';
import { startSidecar } from './run.ts';

/**
 * Creates the `EngineSidecars` of Docker and Podman, which runs helper programs such as packet captures in containers
 * that share a node's network namespace. Each is removed when its command exits or the caller's signal aborts.
 */
export const createDockerSidecars = (api: DockerApi, engineKind: 'docker' | 'podman'): EngineSidecars => ({
  run: async (spec, signal) => {
    // Check the state first, because Podman would start a stopped node for its sidecar.
    const state = (await inspectNodeOrClient(api, spec.node.id))?.state;
    if (state !== 'running' && state !== 'paused')
      throw new LabError('node/not-running', `${spec.node.node} is not running.`);
    const name = `${spec.node.name}-${spec.purpose}-${randomUUID().slice(0, 6)}`;
    const { attached: sidecarProcess } = await startSidecar(api, engineKind, {
      ...spec,
      name,
      joinsNamespaceByPath: engineKind === 'podman' && state === 'paused',
    });
    if (signal.aborted) {
      await sidecarProcess.kill();
      throw new LabError('cancelled', 'Cancelled.');
    }
    const onAbort = () => void sidecarProcess.kill();
    signal.addEventListener('abort', onAbort, { once: true });
    sidecarProcess.onEnd(() => signal.removeEventListener('abort', onAbort));
    return sidecarProcess;
  },
  // Another process can start a command's container while the lab is destroyed. It removes itself within seconds.
  list: async (lab) =>
    (await listSidecars(api, lab))
      .filter(({ labels, hasStarted }) => !(hasStarted && labels[labelKeys.sidecar] === execPurpose))
      .map(({ name }) => name),
  remove: async (name) => {
    // Podman refuses to remove a client node while other containers share its network.
    if (engineKind === 'podman') await removeSidecarsOfClient(api, name);
    await removeHelperContainer(api, name);
  },
});

/** If this container is a client node, removes its sidecars. */
async function removeSidecarsOfClient(api: DockerApi, name: string): Promise<void> {
  const sidecars = await listSidecars(api);
  const client = sidecars.find((one) => one.name === name && one.labels[labelKeys.sidecar] === clientPurpose);
  const dependents = sidecars.filter((one) => one !== client && one.lab === client?.lab && one.node === client.node);
  await waitForAll(dependents.map(({ id }) => removeHelperContainer(api, id)));
}
