import type { LabView } from '../../../../shared/model/lab.ts';
import type { ProofOutcome, ProofJudgement, TrialResult } from '../../../../shared/model/proof.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import type { Verdict } from '../../../../shared/verdict/verdict-types.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';
import { ConditionWaiter } from '../condition-waiter.ts';
import { subscribeToLabViews } from '../trial-lab.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { planInspectTimeoutMs } from '../../../core/runs/read-lab.ts';
import { expandZones } from '../../../../shared/verdict/targets.ts';

/** After this time, a headline that keeps changing or stays undecided is accepted as it is. */
const stableHeadlineTimeoutMs = 45_000;

/**
 * Returns the view as users would see it with no run in progress. During a run, the lab counts as `forming`, and the
 * headline would not count missing members as a problem.
 */
const asIdleView = (view: LabView): LabView => (view.state === 'forming' ? { ...view, state: 'complete' } : view);

/** Returns the lab's headline as users would see it with no run in progress. */
export const getIdleHeadline = (view: LabView): Verdict => computeVerdict(asIdleView(view), view.at);

/** What the headline predicts about writes, for comparison with what a trial observes. */
export type WritePrediction = Pick<TrialResult, 'headline' | 'predicted' | 'reason' | 'maybe'>;

/**
 * Predicts from the headline whether writes work after losing a node or zone, or in the lab as it is if `lost` is null.
 * The headline promises to survive the loss of only those nodes and zones that it lists as expendable.
 */
export function predictWrites(view: LabView, lost: string | null): WritePrediction {
  const { text: headline, expendable, expendableZones = [] } = getIdleHeadline(view);
  const writability = canWrite(asIdleView(view), lost === null ? [] : expandZones(view, [lost]));
  if (writability.canWrite)
    return { headline, predicted: lost === null || [...expendable, ...expendableZones].includes(lost), reason: null };
  return {
    headline,
    predicted: false,
    reason: writability.why,
    ...(writability.isUncertain === true ? { maybe: true } : {}),
  };
}

/**
 * Compares a prediction with the outcome: `too-much` if the headline promised writes that failed, `too-careful` if it
 * ruled out writes that worked, and otherwise `right`.
 */
export function judgePrediction({ predicted, maybe }: WritePrediction, outcome: ProofOutcome): ProofJudgement {
  if (predicted) return outcome === 'writes' ? 'right' : 'too-much';
  const ruledOutWrites = maybe !== true;
  return outcome === 'writes' && ruledOutWrites ? 'too-careful' : 'right';
}

/**
 * Waits until the lab's headline is decided and has been unchanged for `stableForMs`, then returns the view. The
 * headline is undecided while the state is unknown or an election is under way. On timeout, returns the latest view.
 * @throws LabError 'cancelled' | 'input/unknown'
 */
export async function waitForStableHeadline(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  { signal, stableForMs }: { readonly signal: AbortSignal; readonly stableForMs: number },
): Promise<LabView> {
  const getHeadlineKey = (view: LabView) =>
    JSON.stringify([getIdleHeadline(view).text, getIdleHeadline(view).expendable]);
  let latestView = await labs.inspect(lab, { timeoutMs: planInspectTimeoutMs });
  let changedAt = Date.now();
  const waiter = new ConditionWaiter(defaultWriteIntervalMs);
  const onView = (view: LabView) => {
    if (getHeadlineKey(view) !== getHeadlineKey(latestView)) changedAt = Date.now();
    latestView = view;
  };
  const unsubscribe = subscribeToLabViews({ labs }, lab, onView, (error) => waiter.abortAll(error));
  const isDecided = () => {
    const writability = canWrite(asIdleView(latestView), []);
    return writability.canWrite || (writability.cause !== 'unknown' && writability.cause !== 'electing');
  };
  const isStable = () => Date.now() - changedAt >= stableForMs && isDecided();
  // Warnings are debounced, so a check that has just begun to fail only changes the headline some seconds later.
  const isStableAfterWarningChecks = async () => {
    const view = await labs.inspect(lab, { timeoutMs: planInspectTimeoutMs, waitsForWarnings: true });
    // The view is ignored while a warning is still being debounced.
    if (view.unsettled !== true) onView(view);
    return isStable();
  };
  try {
    await waiter.waitAtMost(
      { signal },
      stableHeadlineTimeoutMs + stableForMs,
      () => isStable() && isStableAfterWarningChecks(),
    );
    return latestView;
  } finally {
    unsubscribe();
  }
}
