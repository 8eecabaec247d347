import type { LabListing } from '../../../electron/engines/engine.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/** Labs for runs under fake timers. Their views are calculated when they are asked for, so a wait has to poll. */
export function polledLabs(engine: LabListing, view: () => Promise<LabView>): RunsDeps['labs'] {
  return {
    find: (lab) => engine.list(lab),
    inspect: view,
    hold: () => () => undefined,
    waitFor: async (_lab, unmet, { signal, timeout, onUnmet }) => {
      const end = Date.now() + timeout;
      for (let left = unmet(await view()); left !== null; left = unmet(await view())) {
        onUnmet?.(left);
        if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
        if (Date.now() > end) throw new LabError('step/timeout', left);
        await new Promise((resolve) => setTimeout(resolve, 500));
      }
    },
    setRun: () => undefined,
    record: () => undefined,
  };
}
