import { callSchemas } from '../../../shared/rpc/rpc.ts';
import { topicSchemas } from '../../../shared/rpc/topics.ts';
import type { Handlers } from '../../../electron/lib/rpc/door.ts';

/** The RPC handlers that a test implements. */
export interface Parts {
  calls?: Partial<Handlers['calls']>;
  topics?: Partial<Handlers['topics']>;
  attach?: Handlers['attach'];
}

/** Creates a complete set of RPC handlers in which every handler that the test does not provide throws. */
export function handlersWith(overrides: Parts): Handlers {
  const unexpected = () => {
    throw new Error('not expected in this test');
  };
  const stubAll = (names: object) => Object.fromEntries(Object.keys(names).map((name) => [name, unexpected]));
  return {
    calls: { ...stubAll(callSchemas), ...overrides.calls } as Handlers['calls'],
    topics: { ...stubAll(topicSchemas), ...overrides.topics } as Handlers['topics'],
    attach: overrides.attach ?? unexpected,
  };
}
