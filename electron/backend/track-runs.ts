import type { RunKind, RunView } from '../../shared/model/run.ts';
import { kindsWithoutUndo, type LiveRun } from '../core/runs/live-run.ts';
import type { EndWork, Work, WorkInProgress, WorkOutcome } from './work-in-progress.ts';

const effectByKind: Partial<Record<RunKind, Work['effect']>> = { deploy: 'creates-lab', destroy: 'removes-lab' };

/**
 * Lists a run as work in progress whenever it is running or being undone, also when it is retried after a failure.
 * @param title replaces the run's own title and hides its error, if these would reveal the trouble of a challenge
 */
export function trackRun(registry: WorkInProgress, run: LiveRun, title?: string): void {
  const effect = effectByKind[run.kind];
  let end: EndWork | null = null;
  run.watch((view) => {
    if (!run.isBusy) {
      end?.(title === undefined ? getRunOutcome(view) : undefined);
      end = null;
      return;
    }
    const work: Work = {
      title: title ?? view.title,
      lab: run.lab,
      runId: run.id,
      ...(effect !== undefined && { effect }),
      ...(kindsWithoutUndo.includes(run.kind) && { lacksRollback: true }),
    };
    end ??= registry.begin(work, () => void run.cancel());
  });
}

function getRunOutcome({ state, error }: RunView): WorkOutcome {
  if (error !== undefined) return { state: 'failed', message: error.message };
  return { state: state === 'done' ? 'finished' : 'cancelled' };
}
