import type { LabView } from '../../../../shared/model/lab.ts';
import type { Happened, Judgement, TrialResult } from '../../../../shared/model/proof.ts';
import { canWrite } from '../../../../shared/verdict/can-write.ts';
import type { Verdict } from '../../../../shared/verdict/judged.ts';
import { verdictOf } from '../../../../shared/verdict/verdict.ts';
import { usualPace } from '../history.ts';
import { Changes } from '../changes.ts';
import { passOnViews } from '../trial-lab.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { inspectTimeout } from '../../../core/runs/read-lab.ts';

/** Milliseconds after which a headline that keeps changing, or stays undecided, is taken as it is. */
const steadyLimit = 45_000;

/** A lab as users see it while no run changes it. During a run, the headline would excuse what has not formed yet. */
const atRest = (view: LabView): LabView => (view.state === 'forming' ? { ...view, state: 'complete' } : view);

export const headlineOf = (view: LabView): Verdict => verdictOf(atRest(view), view.at);

export type Prediction = Pick<TrialResult, 'headline' | 'predicted' | 'reason' | 'maybe'>;

/** What the headline says about writes without a node, or with null about writes now. */
export function predict(view: LabView, node: string | null): Prediction {
  const { text: headline, expendable } = headlineOf(view);
  const result = canWrite(atRest(view), node === null ? [] : [node]);
  if (result.can) return { headline, predicted: node === null || expendable.includes(node), reason: null };
  return { headline, predicted: false, reason: result.why, ...(result.maybe === true ? { maybe: true } : {}) };
}

/** Compares a prediction with what happened. */
export function judge({ predicted, maybe }: Prediction, happened: Happened): Judgement {
  if (predicted) return happened === 'writes' ? 'right' : 'too-much';
  return happened === 'writes' && maybe !== true ? 'too-careful' : 'right';
}

/**
 * The view once its headline has been the same for a while, and no check is about to change it.
 * @param wait `steady`: for how many milliseconds
 * @throws LabError 'cancelled' | 'input/unknown'
 */
export async function steadyView(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  { signal, steady }: { readonly signal: AbortSignal; readonly steady: number },
): Promise<LabView> {
  const keyOf = (view: LabView) => JSON.stringify([headlineOf(view).text, headlineOf(view).expendable]);
  let latest = await labs.inspect(lab, { timeout: inspectTimeout });
  let since = Date.now();
  const changes = new Changes(usualPace);
  const see = (view: LabView) => {
    if (keyOf(view) !== keyOf(latest)) since = Date.now();
    latest = view;
  };
  const stop = passOnViews({ labs }, lab, see, (error) => changes.end(error));
  const isDecided = () => {
    const now = canWrite(atRest(latest), []);
    return now.can || (now.cause !== 'unknown' && now.cause !== 'electing');
  };
  const isSteady = () => Date.now() - since >= steady && isDecided();
  // A check that has begun to fail only changes the headline some seconds later.
  const isSteadyAfterChecks = async () => {
    const view = await labs.inspect(lab, { timeout: inspectTimeout, warnings: true });
    if (view.unsettled !== true) see(view);
    return isSteady();
  };
  try {
    await changes.within({ signal }, steadyLimit + steady, () => isSteady() && isSteadyAfterChecks());
    return latest;
  } finally {
    stop();
  }
}
