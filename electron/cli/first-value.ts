import { fromWireError, LabError, type WireError } from '../../shared/errors.ts';
import type { TopicInput, TopicName, TopicValue } from '../../shared/rpc/topics.ts';
import { deferred } from '../lib/deferred.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import type { Cli } from './cli.ts';

interface Wanted<T> {
  /** For the error message, e.g. `the list of labs`. */
  readonly what: string;
  /** Milliseconds. The default is longer than the limit of a call to an engine. */
  readonly timeout?: number;
  /** Other values are skipped. */
  readonly fits?: (value: T) => boolean;
}

/**
 * The first value of a topic.
 * @throws LabError the error of the topic, 'cancelled', or 'engine/unreachable' at the time limit
 */
export async function firstValue<N extends TopicName>(
  { client, signal }: Pick<Cli, 'client' | 'signal'>,
  topic: N,
  input: TopicInput<N>,
  { what, timeout = 45_000, fits = () => true }: Wanted<TopicValue<N>>,
): Promise<TopicValue<N>> {
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  const first = deferred<TopicValue<N>>();
  const onEnd = (error: WireError | null) =>
    first.reject(fromWireError(error ?? { code: 'internal', message: `The backend did not send ${what}.` }));
  const late = () =>
    new LabError('engine/unreachable', `Timed out after ${timeout / 1000} s while waiting for ${what}.`, {
      fix: 'Check the engine: `quorate doctor`',
    });
  const unsubscribe = client.subscribe(topic, input, (value) => fits(value) && first.resolve(value), onEnd);
  return withTimeout(first.promise, timeout, late, { signal }).finally(unsubscribe);
}
