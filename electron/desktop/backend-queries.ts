import { fromWireError, LabError } from '../../shared/errors.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { withTimeout } from '../lib/with-timeout.ts';

type Client = Pick<BackendClient, 'subscribe'>;

/** How long the main process waits for a response of the backend, while a user waits for it. */
export const queryTimeoutMs = 10_000;
/** How long it waits for the labs of other engines while the main one is not ready. */
const noEngineTimeoutMs = 1500;

/** Lists the labs. @throws LabError 'source/silent' if the backend or an engine does not respond */
export async function listLabs(client: Client): Promise<readonly LabSummary[]> {
  const health = await readFirstValue<{ readonly state: string }>('engine', queryTimeoutMs, (...listeners) =>
    client.subscribe('engine', {}, ...listeners),
  );
  // Without an engine the list may never come, and quitting must not be slow then.
  const timeoutMs = health.state === 'ready' ? queryTimeoutMs : noEngineTimeoutMs;
  return readFirstValue('labs', timeoutMs, (...listeners) => client.subscribe('labs', {}, ...listeners));
}

/** Returns the names of this user's labs that have running nodes. Labs of others who share the engine are left out. */
export const selectOwnRunningLabs = (labs: readonly Pick<LabSummary, 'name' | 'owner' | 'nodes'>[]): string[] =>
  labs
    .filter(
      ({ owner, nodes }) => owner?.isYou !== false && nodes.some(({ state }) => ['running', 'paused'].includes(state)),
    )
    .map(({ name }) => name);

async function readFirstValue<T>(
  topic: string,
  timeoutMs: number,
  subscribe: (onValue: (value: T) => void, onEnd: Parameters<Client['subscribe']>[3]) => () => void,
): Promise<T> {
  let unsubscribe = () => {};
  const firstValue = new Promise<T>((resolve, reject) => {
    unsubscribe = subscribe(resolve, (error) => error !== null && reject(fromWireError(error)));
  });
  const createTimeoutError = () =>
    new LabError('source/silent', `The backend sent no value of the topic "${topic}" within ${timeoutMs / 1000} s.`);
  return withTimeout(firstValue, timeoutMs, createTimeoutError).finally(() => unsubscribe());
}
