import { callSchemas } from '../../../shared/rpc/rpc.ts';
import { topicSchemas } from '../../../shared/rpc/topics.ts';
import type { Handlers } from '../../../electron/lib/rpc/door.ts';

export interface Parts {
  calls?: Partial<Handlers['calls']>;
  topics?: Partial<Handlers['topics']>;
  attach?: Handlers['attach'];
}

/** Handlers for tests. All that are not given throw. */
export function handlersWith(parts: Parts): Handlers {
  const unexpected = () => {
    throw new Error('not expected in this test');
  };
  const all = (names: object) => Object.fromEntries(Object.keys(names).map((name) => [name, unexpected]));
  return {
    calls: { ...all(callSchemas), ...parts.calls } as Handlers['calls'],
    topics: { ...all(topicSchemas), ...parts.topics } as Handlers['topics'],
    attach: parts.attach ?? unexpected,
  };
}
