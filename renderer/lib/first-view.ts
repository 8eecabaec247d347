import type { LabView } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';

/**
 * Fetches the current view of a lab through a brief subscription. Resolves to null after an error or after one second,
 * so that a confirmation dialog never waits for an unreachable engine.
 */
export function fetchCurrentLabView(client: BackendClient, lab: string): Promise<LabView | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => done(null), 1000);
    const done = (view: LabView | null) => {
      clearTimeout(timer);
      // Deferred, so that `unsubscribe` is defined even if the view arrives at once.
      queueMicrotask(() => unsubscribe());
      resolve(view);
    };
    const unsubscribe = client.subscribe('lab', { lab }, done, () => done(null));
  });
}
