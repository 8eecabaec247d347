import { fromWireError, LabError, type WireError } from '../../shared/errors.ts';
import type { TopicInput, TopicName, TopicValue } from '../../shared/rpc/topics.ts';
import { deferred } from '../lib/deferred.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import type { CliContext } from './cli.ts';

interface FirstValueOptions<T> {
  /** What is being waited for, as named in the error message, e.g. `the list of labs`. */
  readonly subject: string;
  /** The default is longer than the timeout of a request to an engine. */
  readonly timeoutMs?: number;
  /** Values for which this returns false are skipped. */
  readonly isWanted?: (value: T) => boolean;
}

/**
 * Subscribes to a backend topic, returns the first wanted value, and unsubscribes.
 * @throws LabError the topic's error, 'cancelled', or 'engine/unreachable' on timeout
 */
export async function awaitFirstValue<N extends TopicName>(
  { client, signal }: Pick<CliContext, 'client' | 'signal'>,
  topic: N,
  input: TopicInput<N>,
  { subject, timeoutMs = 45_000, isWanted = () => true }: FirstValueOptions<TopicValue<N>>,
): Promise<TopicValue<N>> {
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  const firstValue = deferred<TopicValue<N>>();
  const onEnd = (error: WireError | null) =>
    firstValue.reject(fromWireError(error ?? { code: 'internal', message: `The backend did not send ${subject}.` }));
  const createTimeoutError = () =>
    new LabError('engine/unreachable', `Timed out after ${timeoutMs / 1000} s while waiting for ${subject}.`, {
      fix: 'Check the engine: `quorate doctor`',
    });
  const unsubscribe = client.subscribe(
    topic,
    input,
    (value) => {
      if (isWanted(value)) firstValue.resolve(value);
    },
    onEnd,
  );
  return withTimeout(firstValue.promise, timeoutMs, createTimeoutError, { signal }).finally(unsubscribe);
}
