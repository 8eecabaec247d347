import { fromWireError, LabError, type WireError } from '../../shared/errors.ts';
import type { TopicInput, TopicName, TopicValue } from '../../shared/rpc/topics.ts';
import type { Cli } from './cli.ts';

interface Wanted<T> {
  /** For the error message, e.g. `the list of labs`. */
  readonly what: string;
  /** Milliseconds. The default is longer than the limit of a call to an engine. */
  readonly timeout?: number;
  /** Other values are skipped. */
  readonly fits?: (value: T) => boolean;
}

/** The first value of a topic. @throws LabError the error of the topic, 'cancelled', or 'engine/unreachable' at the time limit */
export async function firstValue<N extends TopicName>(
  { client, signal }: Pick<Cli, 'client' | 'signal'>,
  topic: N,
  input: TopicInput<N>,
  { what, timeout = 45_000, fits = () => true }: Wanted<TopicValue<N>>,
): Promise<TopicValue<N>> {
  const undo: (() => void)[] = [];
  try {
    return await new Promise((resolve, reject) => {
      const cancel = () => reject(new LabError('cancelled', 'Cancelled.'));
      if (signal.aborted) return cancel();
      signal.addEventListener('abort', cancel);
      const late = `Timed out after ${timeout / 1000} s while waiting for ${what}.`;
      const fix = 'Check the engine: `quorate doctor`';
      const timer = setTimeout(() => reject(new LabError('engine/unreachable', late, { fix })), timeout);
      const onEnd = (error: WireError | null) =>
        reject(fromWireError(error ?? { code: 'internal', message: `The backend did not send ${what}.` }));
      undo.push(
        () => signal.removeEventListener('abort', cancel),
        () => clearTimeout(timer),
        client.subscribe(topic, input, (value) => fits(value) && resolve(value), onEnd),
      );
    });
  } finally {
    for (const one of undo) one();
  }
}
