import type { EndedWork } from '../backend/work-in-progress.ts';

/** Work that ends sooner needs no notification, because the user has hardly left it. */
const longWorkMs = 10_000;

/** A notification of the system. `route` is the screen that a click on it shows. */
export interface WorkNotification {
  readonly title: string;
  readonly body: string;
  readonly route: string;
}

/** Returns the notification about work that has ended, or null if it needs none. */
export function buildWorkNotification(ended: EndedWork, isWindowFocused: boolean): WorkNotification | null {
  const { work, outcome, durationMs, isLabStillBusy } = ended;
  if (isWindowFocused || isLabStillBusy || durationMs < longWorkMs || outcome.state === 'cancelled') return null;
  // A lab that is gone has no screen, but its run has one.
  const route =
    work.effect === 'removes-lab' && work.runId !== undefined
      ? `#/run/${encodeURIComponent(work.runId)}`
      : `#/lab/${encodeURIComponent(work.lab)}`;
  const body = outcome.state === 'failed' ? `Failed: ${outcome.message}` : 'Finished.';
  return { title: work.title, body, route };
}
