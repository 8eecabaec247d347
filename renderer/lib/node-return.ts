import { hasVotes } from '../../shared/model/database.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { findRemedySecondPrimaryRisk, type SecondPrimaryRisk } from '../../shared/verdict/second-primary.ts';
import { fetchCurrentLabView } from './first-view.ts';
import type { ConfirmationQuestion } from './questions.svelte.ts';
import { formatRemedyTitle } from './remedy-title.ts';
import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

type NodeRemedy = Extract<Remedy, { nodes: unknown }>;

/**
 * The outcome of the split-brain check before nodes are brought back. `go`: proceed, and `wasUserAsked` says whether
 * the user had to confirm. `instead`: the user chose the safe alternative.
 */
export type NodeReturnDecision =
  | { readonly to: 'go'; readonly wasUserAsked: boolean }
  | { readonly to: 'cancel' }
  | { readonly to: 'instead'; readonly remedy: Remedy };

/**
 * Asks for confirmation before nodes are started, resumed, reconnected or restarted, if that would create a second
 * primary (split brain). Every such button goes through this function.
 * @param buttonTitle the title of the risky button, if it is not that of the remedy
 */
export async function confirmNodeReturn(
  shell: Shell,
  lab: string,
  remedy: NodeRemedy,
  buttonTitle?: string,
): Promise<NodeReturnDecision> {
  const recipe = shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? '');
  // A kill brings nothing back, and databases that elect their leader cannot get a second primary.
  if (remedy.do === 'kill' || recipe?.databases.every(hasVotes) === true) return { to: 'go', wasUserAsked: false };
  const view = await getCurrentView(shell, lab);
  if (view === undefined) return { to: 'cancel' };
  const actions = shell.stores.recipe(view.request.recipe)?.actions ?? [];
  const splitBrain = findRemedySecondPrimaryRisk(view, remedy, actions);
  // The remedy can carry its own caution. That happens if several primaries are down, where bringing back the older
  // primary alone is a risk.
  const caution = splitBrain?.caution ?? remedy.caution;
  if (caution === undefined) return { to: 'go', wasUserAsked: false };
  const safeRemedy = splitBrain?.safeRemedy ?? null;
  const question = buildQuestion(
    buttonTitle ?? formatRemedyTitle(remedy, actions),
    caution,
    safeRemedy && formatRemedyTitle(safeRemedy, actions),
  );
  const answer = await shell.questions.choose(question);
  if (answer === 'instead' && safeRemedy !== null) return { to: 'instead', remedy: safeRemedy };
  return answer === 'yes' ? { to: 'go', wasUserAsked: true } : { to: 'cancel' };
}

/**
 * Builds the confirmation. `cancelTitle` is the cancel button, `go` the risky button, and `instead` the safe
 * alternative.
 */
function buildQuestion(
  title: string,
  caution: SecondPrimaryRisk['caution'],
  safeAlternativeTitle: string | null,
): ConfirmationQuestion {
  const actionText = title.replace('…', '');
  return {
    title: `${actionText}?`,
    lead: caution,
    cancelTitle: words.common.cancel,
    confirmTitle: words.ask.anyway(actionText),
    risk: { alternativeTitle: safeAlternativeTitle },
  };
}

/**
 * Returns the view that the lab's screen shows, or else inspects the lab. Returns undefined after an error, which is
 * shown to the user.
 */
async function getCurrentView(shell: Shell, lab: string): Promise<LabView | undefined> {
  const { route } = shell.router;
  const shownView = route.page === 'lab' && route.lab === lab ? await fetchCurrentLabView(shell.client, lab) : null;
  const hasPendingQueries = shownView?.databases.some(({ replicas }) => replicas.some(({ asking }) => asking === true));
  // A view whose replicas are still being queried could miss a primary.
  if (shownView !== null && hasPendingQueries !== true) return shownView;
  return shell.attempt(shell.client.call('lab.inspect', { lab, usage: false, warnings: false }));
}
