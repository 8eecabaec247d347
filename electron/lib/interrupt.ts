import { constants } from 'node:os';

/**
 * Returns a signal that aborts at the first Ctrl-C, SIGTERM or SIGHUP, so that the process can clean up. A second one
 * exits the process immediately. Labs then stay as they are, and can be finished or destroyed later.
 */
export function createInterruptSignal(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(name, () => {
      if (controller.signal.aborted) process.exit(128 + constants.signals[name]);
      controller.abort();
    });
  }
  return controller.signal;
}
