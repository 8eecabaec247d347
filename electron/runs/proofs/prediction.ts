import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Happened, Judgement } from '../../../shared/model/proof.ts';
import type { Verdict } from '../../../shared/verdict/judged.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import { canaryPace } from '../../drills/canary-connections.ts';
import { Changes } from '../../drills/changes.ts';
import { followLab } from '../../drills/reach.ts';
import type { RunsDeps } from '../deps.ts';
import { inspectTimeout } from '../read-lab.ts';

/** Milliseconds after which a headline that keeps changing, or stays undecided, is taken as it is. */
const steadyLimit = 45_000;

/** The headline as users see it while no run changes the lab. During a run, it would excuse what has not formed yet. */
export const headlineOf = (view: LabView): Verdict =>
  verdictOf(view.state === 'forming' ? { ...view, state: 'complete' } : view, view.at);

/** Whether a headline says that clients can write now. A red one does not, nor does "Unknown" or "Electing a leader". */
export const promisesWrites = ({ mark, ground, expendable }: Verdict): boolean =>
  mark === 'ok' || ground === 'warn' || expendable.length > 0;

/** Compares a prediction with what happened. */
export function judge(predicted: boolean, happened: Happened): Judgement {
  if (predicted === (happened === 'writes')) return 'right';
  return predicted ? 'too-much' : 'too-careful';
}

/**
 * The view once its headline has been the same for a while.
 * @param wait `steady`: for how many milliseconds
 * @throws LabError 'cancelled' | 'input/unknown'
 */
export async function steadyView(
  { labs }: Pick<RunsDeps, 'labs'>,
  lab: string,
  { signal, steady }: { readonly signal: AbortSignal; readonly steady: number },
): Promise<LabView> {
  const keyOf = (view: LabView) => JSON.stringify([headlineOf(view).text, headlineOf(view).expendable]);
  let latest = await labs.inspect(lab, { timeout: inspectTimeout, warnings: true });
  let since = Date.now();
  const changes = new Changes(Date.now, canaryPace);
  const see = (view: LabView) => {
    if (keyOf(view) !== keyOf(latest)) since = Date.now();
    latest = view;
  };
  const stop = followLab({ labs }, lab, see, () => changes.end(destroyed(lab)));
  const end = since + steadyLimit + steady;
  const isDecided = () => {
    const headline = headlineOf(latest);
    return promisesWrites(headline) || headline.ground === 'danger';
  };
  try {
    const isOver = () => Date.now() >= end || (Date.now() - since >= steady && isDecided());
    await changes.until({ signal }, Number.POSITIVE_INFINITY, () => '', isOver);
    return latest;
  } finally {
    stop();
  }
}

const destroyed = (lab: string) => new LabError('input/unknown', `${lab} was destroyed.`, { field: 'lab' });
