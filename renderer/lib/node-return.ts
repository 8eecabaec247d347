import { hasElections } from '../../shared/model/replication.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { findRemedySecondPrimaryRisk, type SecondPrimaryRisk } from '../../shared/verdict/second-primary.ts';
import { fetchCurrentLabView } from './first-view.ts';
import type { ConfirmationQuestion } from './questions.svelte.ts';
import { formatRemedyTitle } from '../../shared/text/remedy-title.ts';
import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

type NodeRemedy = Extract<Remedy, { nodes: unknown }>;

/**
 * The outcome of the split-brain check before nodes are brought back. With `instead`, the user chose the safe
 * alternative.
 */
export type NodeReturnDecision =
  | { readonly outcome: 'go'; readonly wasUserAsked: boolean }
  | { readonly outcome: 'cancel' }
  | { readonly outcome: 'instead'; readonly remedy: Remedy };

/**
 * Asks for confirmation before nodes are started, resumed, reconnected or restarted, if that would create a second
 * primary (split brain). Every such button goes through this function.
 * @param buttonTitle the title of the risky button, if it is not that of the remedy
 */
export async function confirmNodeReturn(
  shell: Shell,
  labName: string,
  remedy: NodeRemedy,
  buttonTitle?: string,
): Promise<NodeReturnDecision> {
  const recipe = shell.stores.recipe(shell.stores.lab(labName)?.recipe ?? '');
  // A kill brings nothing back, and databases that elect their leader cannot get a second primary.
  const doAllDatabasesElect = recipe?.databases.every(hasElections) === true;
  if (remedy.do === 'kill' || doAllDatabasesElect) return { outcome: 'go', wasUserAsked: false };
  const view = await getCurrentView(shell, labName);
  if (view === undefined) return { outcome: 'cancel' };
  const actions = shell.stores.recipe(view.request.recipe)?.actions ?? [];
  const splitBrainRisk = findRemedySecondPrimaryRisk(view, remedy, actions);
  // The remedy can carry its own caution. That happens if several primaries are down, because bringing back only the
  // older one is a risk.
  const caution = splitBrainRisk?.caution ?? remedy.caution;
  if (caution === undefined) return { outcome: 'go', wasUserAsked: false };
  const safeRemedy = splitBrainRisk?.safeRemedy ?? null;
  const question = buildRiskQuestion(
    buttonTitle ?? formatRemedyTitle(remedy, actions),
    caution,
    safeRemedy === null ? null : formatRemedyTitle(safeRemedy, actions),
  );
  const answer = await shell.questions.prompt(question);
  if (answer === 'instead' && safeRemedy !== null) return { outcome: 'instead', remedy: safeRemedy };
  return answer === 'yes' ? { outcome: 'go', wasUserAsked: true } : { outcome: 'cancel' };
}

/** Builds the question whether to run a repair despite its caution. */
export function buildRiskQuestion(
  buttonTitle: string,
  caution: SecondPrimaryRisk['caution'],
  safeAlternativeTitle: string | null = null,
): ConfirmationQuestion {
  const actionText = buttonTitle.replace('…', '');
  return {
    title: `${actionText}?`,
    lead: caution,
    cancelTitle: words.common.cancel,
    confirmTitle: words.confirmations.proceedAnyway(actionText),
    risk: { alternativeTitle: safeAlternativeTitle },
  };
}

/**
 * Returns the view that the lab's screen shows, or else inspects the lab. Returns undefined after an error, which is
 * shown to the user.
 */
async function getCurrentView(shell: Shell, labName: string): Promise<LabView | undefined> {
  const { route } = shell.router;
  const isLabOnScreen = route.page === 'lab' && route.lab === labName;
  const shownView = isLabOnScreen ? await fetchCurrentLabView(shell.client, labName) : null;
  const hasPendingQueries = shownView?.databases.some(({ replicas }) => replicas.some(({ asking }) => asking === true));
  // A view whose replicas are still being queried could miss a primary.
  if (shownView !== null && hasPendingQueries !== true) return shownView;
  return shell.awaitOrShowError(shell.client.call('lab.inspect', { lab: labName, usage: false, warnings: false }));
}
