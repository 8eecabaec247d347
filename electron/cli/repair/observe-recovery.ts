import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { explainUnhealthy } from '../../../shared/verdict/health.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import { printNote, type CliContext } from '../cli.ts';
import { watchUntilGoalReached } from '../labs/wait.ts';

/** The remedies for faults that waiting does not end: a node that is down or disconnected, or a faulty link or disk. */
const lastingFaultRemedies: readonly Remedy['do'][] = ['start', 'resume', 'reconnect', 'heal'];

/**
 * Observes a lab after a repair, until it is healthy or the time is over, and returns its view. It does not wait while
 * the lab has another fault that needs a repair of its own.
 * @throws LabError 'cancelled', 'engine/*'
 */
export async function observeRecovery(
  cli: CliContext,
  lab: string,
  recipe: Pick<RecipeInfo, 'actions'> | undefined,
  timeoutSeconds: number,
): Promise<LabView> {
  const inspectLab = () => cli.client.call('lab.inspect', { lab, usage: false }, cli.signal);
  try {
    const view = await inspectLab();
    const hasLastingFault = listRepairs(view, recipe?.actions ?? []).some((one) =>
      lastingFaultRemedies.includes(one.do),
    );
    if (explainUnhealthy(view) === null || hasLastingFault || timeoutSeconds === 0) return view;
    printNote(cli, `Waiting up to ${timeoutSeconds} s for ${lab} to be healthy.`);
    return (await waitUntilHealthy(cli, lab, timeoutSeconds)) ?? (await inspectLab());
  } catch (error) {
    if (!cli.signal.aborted) throw error;
    throw new LabError('cancelled', 'Cancelled; the repair has run, but its effect was not observed.', {
      fix: `See the state of the lab: \`quorate inspect ${lab}\``,
    });
  }
}

/** Returns the view of the healthy lab, or null at the timeout. */
async function waitUntilHealthy(cli: CliContext, lab: string, timeoutSeconds: number): Promise<LabView | null> {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), timeoutSeconds * 1000);
  const control = { signal: AbortSignal.any([cli.signal, deadline.signal]), checksOnlyOnce: false, onUnmet: () => {} };
  try {
    return await watchUntilGoalReached(cli, lab, { kind: 'healthy', text: 'healthy' }, control);
  } catch (error) {
    if (!deadline.signal.aborted) throw error;
    return null;
  } finally {
    clearTimeout(timer);
  }
}
