import type { LabView } from '../../shared/model/lab.ts';
import type { Client } from '../../shared/rpc/client.ts';

/**
 * The current view of a lab. Null if it takes more than a second, because a question must not wait for a lost engine.
 */
export function firstView(client: Client, lab: string): Promise<LabView | null> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => done(null), 1000);
    const done = (view: LabView | null) => {
      clearTimeout(timer);
      queueMicrotask(() => undo());
      resolve(view);
    };
    const undo = client.subscribe('lab', { lab }, done, () => done(null));
  });
}
