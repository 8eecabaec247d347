import { setTimeout as sleep } from 'node:timers/promises';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { explainUnhealthy } from '../../../shared/verdict/health.ts';
import { getRemedyKey, type Remedy } from '../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { printNote, type CliContext } from '../cli.ts';

/** The remedies for faults that waiting does not end: a node that is down or disconnected, or a faulty link or disk. */
const lastingFaultRemedies: readonly Remedy['do'][] = ['start', 'resume', 'reconnect', 'heal'];

const inspectionIntervalMs = 1000;

/** A remedy that has just been applied to a lab. */
interface AppliedRemedy {
  readonly lab: string;
  readonly recipe: Pick<RecipeInfo, 'actions'> | undefined;
  readonly remedy: Remedy;
}

/**
 * Observes a lab after a repair, until it is healthy and the repair is no longer advised, or the time is over. Returns
 * the last view. It does not wait for health while the lab has another fault that needs a repair of its own.
 * @throws LabError 'cancelled', 'engine/*'
 */
export async function observeRecovery(
  cli: CliContext,
  applied: AppliedRemedy,
  timeoutSeconds: number,
): Promise<LabView> {
  const { lab } = applied;
  const deadline = performance.now() + timeoutSeconds * 1000;
  try {
    for (let isFirst = true; ; isFirst = false) {
      // The observers that found the fault keep their results until their next poll, so new ones are needed.
      const view = await cli.client.call('lab.inspect', { lab, usage: false, afresh: true }, cli.signal);
      const remainingMs = deadline - performance.now();
      if (remainingMs <= 0 || !isWorthWaiting(view, applied)) return view;
      if (isFirst) printNote(cli, `Waiting up to ${timeoutSeconds} s for ${lab} to recover.`);
      await sleep(Math.min(inspectionIntervalMs, remainingMs), undefined, { signal: cli.signal });
    }
  } catch (error) {
    if (!cli.signal.aborted) throw error;
    throw new LabError('cancelled', 'Cancelled; the repair has run, but its effect was not observed.', {
      fix: `See the state of the lab: \`quorate inspect ${lab}\``,
    });
  }
}

function isWorthWaiting(view: LabView, { recipe, remedy }: AppliedRemedy): boolean {
  const advised = listRepairs(view, recipe?.actions ?? []);
  // A lab can need one more node after an addition, and listing the snapshots changes nothing.
  const canStayAdvised = remedy.do === 'add-member' || remedy.do === 'snapshots';
  if (!canStayAdvised && advised.some((one) => getRemedyKey(one) === getRemedyKey(remedy))) return true;
  return explainUnhealthy(view) !== null && !advised.some((one) => lastingFaultRemedies.includes(one.do));
}
