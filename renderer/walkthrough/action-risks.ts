import type { LabView } from '../../shared/model/lab.ts';
import type { PromotionBehaviour } from '../../shared/model/recipe.ts';
import { listNodesBeyondCut } from '../../shared/verdict/beyond-cut.ts';
import { forecastPromotion } from '../../shared/verdict/promotion-forecast.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { bringsNodeBack } from '../../shared/verdict/second-primary.ts';
import type { LabAction } from '../../shared/walkthrough/walkthrough.ts';
import { resolveNode } from '../../shared/verdict/roles.ts';
import { LabError } from '../../shared/errors.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';

/**
 * Replaces a role such as `leader` in a walkthrough's action with the node that has the role now, for the confirmation.
 * Returns null if no single node has the role. An action that names no node, or an unknown one, is returned unchanged.
 */
export function resolveActionNode(action: LabAction, view: LabView | null): LabAction | null {
  if (view === null || !('node' in action) || action.node === null) return action;
  try {
    return { ...action, node: resolveNode(view, action.node).node };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return error.code === 'input/unknown' ? action : null;
  }
}

/**
 * If a walkthrough's action brings nodes back (by starting, restarting, resuming or reconnecting them), returns it as a
 * remedy, so that it can be checked for a second primary. Null for any other action.
 */
export function findComebackRemedy(
  action: LabAction,
  view: LabView | null,
): Extract<Remedy, { nodes: unknown }> | null {
  if (action.verb !== 'node' || !bringsNodeBack(action.action)) return null;
  // An action without a node applies to all nodes.
  const nodes = action.node === null ? (view?.nodes.map(({ name }) => name) ?? []) : [action.node];
  return { do: action.action, nodes };
}

/**
 * Builds the confirmation for a walkthrough's promotion, with a forecast of its effects. Returns null for any other
 * action.
 */
export function buildPromotionQuestion(
  view: LabView,
  action: LabAction,
  promotionBehaviour: PromotionBehaviour | undefined,
  actionTitle: string,
): ConfirmationQuestion | null {
  if (action.verb !== 'do' || action.node == null || promotionBehaviour === undefined) return null;
  const { node, settings } = action;
  const forecast = forecastPromotion(view.databases, {
    node,
    promotes: promotionBehaviour,
    settings,
    nodesBeyondPartition: listNodesBeyondCut(view, node),
  });
  if (forecast === null) return null;
  const { lead: summary, splitBrainWarning, effects } = forecast;
  return {
    title: `${actionTitle}?`,
    lead: [summary, ...(splitBrainWarning === null ? [] : [splitBrainWarning]), ...effects].join(' '),
    cancelTitle: words.common.cancel,
    // `risk` marks the confirmation as dangerous. It offers no safer alternative.
    ...(splitBrainWarning === null
      ? { confirmTitle: actionTitle }
      : { confirmTitle: words.confirmations.proceedAnyway(actionTitle), risk: { alternativeTitle: null } }),
  };
}
