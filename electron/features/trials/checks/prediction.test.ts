import { expect, it, onTestFinished, vi } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import { buildVerdictInput } from '../../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { predictWrites, waitForStableHeadline } from './prediction.ts';

const viewOf = (more = {}) =>
  ({ ...buildVerdictInput([{ ...cluster(['up', 'up', 'up']), ...more }]), warnings: [], at: 0 }) as unknown as LabView;

it('takes no headline as a prediction while a check of clients has begun to fail', async () => {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const [failsAt, confirmedAt] = [1000, 4000];
  const confirmed = new Promise((resolve) => setTimeout(resolve, confirmedAt));
  const labs = {
    waitFor: () => new Promise(() => {}),
    inspect: async (_: string, { waitsForWarnings = false }) => {
      if (waitsForWarnings && Date.now() >= failsAt) await confirmed;
      return Date.now() < confirmedAt ? viewOf() : viewOf({ outage: { why: 'node-1 refuses clients' } });
    },
  };
  const view = waitForStableHeadline({ labs } as never, 'a', {
    signal: new AbortController().signal,
    stableForMs: 2000,
  });
  await vi.advanceTimersByTimeAsync(7000);
  expect(predictWrites(await view, null).predicted).toBe(false);
});
