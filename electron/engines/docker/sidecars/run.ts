import { LabError } from '../../../../shared/errors.ts';
import type { DockerApi } from '../api.ts';
import { startAttachedContainer, type AttachedContainer } from '../attached-container.ts';
import { createSidecar, type NamedSidecar } from './containers.ts';

/**
 * Creates and starts a sidecar, which is a helper container in a node's network namespace. On failure, the container is
 * removed.
 * @throws LabError 'node/not-running' | 'engine/*'
 */
export async function startSidecar(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  spec: NamedSidecar,
): Promise<AttachedContainer> {
  const id = await createSidecar(api, engineKind, spec);
  try {
    return await startAttachedContainer(api, id, `start ${spec.name}`);
  } catch (error) {
    const isNodeDown = error instanceof LabError && /non[- ]running container|is restarting/i.test(error.detail ?? '');
    if (!isNodeDown) throw error;
    throw new LabError('node/not-running', `${spec.node.node} is not running.`, { cause: error });
  }
}
