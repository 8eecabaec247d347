import { toWireError } from '../../../shared/errors.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { RpcHandlers } from './handlers.ts';

/**
 * Creates an RPC client for use within the backend. It calls the handlers directly, so that nothing is converted to
 * JSON and back.
 */
export function createDirectClient(getHandlers: () => RpcHandlers): Pick<BackendClient, 'call' | 'subscribe'> {
  return {
    call: async (name, input, signal) => {
      const controller = new AbortController();
      if (signal?.aborted === true) controller.abort();
      const abort = () => controller.abort();
      signal?.addEventListener('abort', abort);
      try {
        return await getHandlers().calls[name](input, controller.signal);
      } finally {
        signal?.removeEventListener('abort', abort);
      }
    },
    subscribe: (name, input, onValue, onEnd) => {
      let isOpen = true;
      const end = (error: Parameters<NonNullable<typeof onEnd>>[0]) => {
        if (isOpen) onEnd?.(error);
        isOpen = false;
      };
      let unsubscribe = () => {};
      try {
        unsubscribe = getHandlers().topics[name](input, (value) => (isOpen ? onValue(value) : undefined), end);
      } catch (thrown) {
        // Report the error asynchronously, as a client over a transport would receive it.
        queueMicrotask(() => end(toWireError(thrown)));
      }
      return () => {
        isOpen = false;
        unsubscribe();
      };
    },
  };
}
