import type { LabListing } from '../../../electron/engines/engine.ts';
import type { RunsDeps } from '../../../electron/core/runs/deps.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/**
 * Creates the `labs` dependency of `Runs` for tests with fake timers. `view` computes the lab's view on demand and
 * sends no updates, so `waitFor` polls it every 500 ms.
 */
export function polledLabs(engine: LabListing, view: () => Promise<LabView>): RunsDeps['labs'] {
  return {
    requireResources: (lab) => engine.list(lab),
    inspect: view,
    keepObserving: () => () => undefined,
    waitFor: async (_lab, unmet, { signal, timeoutMs, onUnmet }) => {
      const deadlineAt = Date.now() + timeoutMs;
      for (let unmetCondition = unmet(await view()); unmetCondition !== null; unmetCondition = unmet(await view())) {
        onUnmet?.(unmetCondition);
        if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
        if (Date.now() > deadlineAt) throw new LabError('step/timeout', unmetCondition);
        await new Promise((resolve) => setTimeout(resolve, 500));
      }
    },
    setRun: () => undefined,
    recordEvent: () => undefined,
  };
}
