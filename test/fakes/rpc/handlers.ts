import { callSchemas } from '../../../shared/rpc/rpc.ts';
import { topicSchemas } from '../../../shared/rpc/topics.ts';
import type { RpcHandlers } from '../../../electron/lib/rpc/handlers.ts';

/** The RPC handlers that a test implements. */
export interface HandlerOverrides {
  calls?: Partial<RpcHandlers['calls']>;
  topics?: Partial<RpcHandlers['topics']>;
  attach?: RpcHandlers['attachTerminal'];
}

/** Creates a complete set of RPC handlers in which every handler that the test does not provide throws. */
export function createStubHandlers(overrides: HandlerOverrides): RpcHandlers {
  const unexpected = () => {
    throw new Error('not expected in this test');
  };
  const stubAll = (names: object) => Object.fromEntries(Object.keys(names).map((name) => [name, unexpected]));
  return {
    calls: { ...stubAll(callSchemas), ...overrides.calls } as RpcHandlers['calls'],
    topics: { ...stubAll(topicSchemas), ...overrides.topics } as RpcHandlers['topics'],
    attachTerminal: overrides.attach ?? unexpected,
  };
}
