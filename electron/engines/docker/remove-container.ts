import { LabError } from '../../../shared/errors.ts';
import type { DockerApi } from './api.ts';
import { EngineTimeoutError } from './errors.ts';

const waitMs = 2000;
const maxAttempts = 30;

/**
 * Calls `remove`, and resolves when the container is gone, even if it or another process was already removing it. The
 * engine's wait for a removal never ends if it begins just as the container goes, or if the other side gives up. So
 * each wait is short, and is followed by another attempt.
 * @throws the error of `remove`
 */
export async function removeUntilGone(api: DockerApi, id: string, remove: () => Promise<unknown>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await remove();
      return;
    } catch (error) {
      if (!isAlreadyEnding(error) || attempt === maxAttempts) throw error;
    }
    try {
      const options = { purpose: 'wait for the removal of a container', acceptedStatuses: [404], timeout: waitMs };
      await api.withClient(options, (docker) => docker.getContainer(id).wait({ condition: 'removed' }));
      return;
    } catch (error) {
      if (!(error instanceof EngineTimeoutError)) throw error;
    }
  }
}

const isAlreadyEnding = (error: unknown): boolean =>
  error instanceof LabError && (error.code === 'engine/conflict' || error.code === 'node/not-running');
