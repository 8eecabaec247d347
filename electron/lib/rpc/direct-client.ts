import { toWireError } from '../../../shared/errors.ts';
import type { Client } from '../../../shared/rpc/client.ts';
import type { Handlers } from './door.ts';

/** A client within the backend: it calls the handlers themselves, so that nothing is converted to JSON and back. */
export function directClient(handlers: () => Handlers): Pick<Client, 'call' | 'subscribe'> {
  return {
    call: async (name, input, signal) => {
      const aborter = new AbortController();
      if (signal?.aborted === true) aborter.abort();
      const abort = () => aborter.abort();
      signal?.addEventListener('abort', abort);
      try {
        return await handlers().calls[name](input, aborter.signal);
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
        unsubscribe = handlers().topics[name](input, (value) => isOpen && onValue(value), end);
      } catch (thrown) {
        // A client learns of it later, as from every other door.
        queueMicrotask(() => end(toWireError(thrown)));
      }
      return () => {
        isOpen = false;
        unsubscribe();
      };
    },
  };
}
