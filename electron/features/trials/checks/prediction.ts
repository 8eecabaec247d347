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
 * Returns whether the headline predicts that writes work after losing `node`, which is so if it lists the node as
 * `expendable`. With null, predicts for the lab as it is.
 */
export function predictWrites(view: LabView, node: string | null): WritePrediction {
  const { text: headline, expendable } = getIdleHeadline(view);
  const result = canWrite(asIdleView(view), node === null ? [] : [node]);
  if (result.can) return { headline, predicted: node === null || expendable.includes(node), reason: null };
  return { headline, predicted: false, reason: result.why, ...(result.maybe === true ? { maybe: true } : {}) };
}

/**
 * Compares a prediction with what happened: `too-much` if the headline promised writes that failed, `too-careful` if it
 * ruled out writes that worked, and otherwise `right`. `maybe` means that the headline did not rule writes out, so
 * either outcome is right.
 */
export function judgePrediction({ predicted, maybe }: WritePrediction, happened: ProofOutcome): ProofJudgement {
  if (predicted) return happened === 'writes' ? 'right' : 'too-much';
  return happened === 'writes' && maybe !== true ? 'too-careful' : 'right';
}

/**
 * Waits until the lab's headline has been unchanged for a while and is decided, then returns the view. The headline is
 * undecided while the state is unknown or an election is under way. Before returning, it has the lab's warning checks
 * run once more, in case one is about to change the headline. On timeout, returns the latest view.
 * @param options `steady`: how long the headline must be unchanged, in milliseconds
 * @throws LabError 'cancelled' | 'input/unknown'
 */
export async function waitForStableHeadline(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  { signal, steady }: { readonly signal: AbortSignal; readonly steady: number },
): Promise<LabView> {
  const getHeadlineKey = (view: LabView) =>
    JSON.stringify([getIdleHeadline(view).text, getIdleHeadline(view).expendable]);
  let latestView = await labs.inspect(lab, { timeout: planInspectTimeoutMs });
  let changedAt = Date.now();
  const changes = new ConditionWaiter(defaultWriteIntervalMs);
  const onView = (view: LabView) => {
    if (getHeadlineKey(view) !== getHeadlineKey(latestView)) changedAt = Date.now();
    latestView = view;
  };
  const unsubscribe = subscribeToLabViews({ labs }, lab, onView, (error) => changes.end(error));
  const isDecided = () => {
    const writability = canWrite(asIdleView(latestView), []);
    return writability.can || (writability.cause !== 'unknown' && writability.cause !== 'electing');
  };
  const isSteady = () => Date.now() - changedAt >= steady && isDecided();
  // Warnings are debounced, so a check that has just begun to fail only changes the headline some seconds later.
  const isSteadyAfterChecks = async () => {
    const view = await labs.inspect(lab, { timeout: planInspectTimeoutMs, warnings: true });
    // While a check is still undecided, its view is not used.
    if (view.unsettled !== true) onView(view);
    return isSteady();
  };
  try {
    await changes.waitAtMost({ signal }, stableHeadlineTimeoutMs + steady, () => isSteady() && isSteadyAfterChecks());
    return latestView;
  } finally {
    unsubscribe();
  }
}
