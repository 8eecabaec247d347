import { LabError } from '../../../../../shared/errors.ts';
import { nodeLimits, type LabRequest, type RequestInput } from '../../../../../shared/model/request.ts';
import type { CommandBlock, LabAction } from '../../../../../shared/walkthrough/walkthrough.ts';
import { readRequestedAction } from '../../../../core/requests/read-actions.ts';
import { isRecipePath, readRequest } from '../../../../core/requests/request.ts';
import { listNumberedNodeNames, reportUnknownNodeOrRole, isAuxiliaryName, isRoleName } from '../node-names.ts';
import type { ReportProblem } from '../problems.ts';
import { listLinkActionTargets } from './fault-actions.ts';
import { parseQuorateAction } from './quorate-action.ts';
import type { ParseContext } from '../parse-context.ts';
import { listShellVariables } from '../../variables.ts';
import { findNeededRecipe } from '../../needed-recipe.ts';

/**
 * Parses a `quorate` command of a walkthrough into an action, and validates it against the lab as it is at that point.
 * Added and removed nodes are recorded in `context` for the later commands. Returns null if the command cannot be
 * parsed.
 */
export function parseQuorateCommand(
  { text, fails }: Pick<CommandBlock, 'text' | 'fails'>,
  context: ParseContext,
  add: ReportProblem,
): LabAction | null {
  const action = parseQuorateAction(text);
  if (typeof action === 'string') {
    add(action);
    return null;
  }
  const { recipe, nodes, removed } = context;
  for (const name of listShellVariables(text))
    if (context.saved.has(name)) add(`Commands of Quorate cannot use saved outputs such as $${name}.`);
  if (action.verb === 'deploy') return readDeploy(action.input, context, add);
  if (recipe?.canResize === false && action.verb.endsWith('-member'))
    add(`Nodes cannot be added to or removed from ${recipe.title}.`);
  if (action.verb === 'add-member') {
    const added = listNumberedNodeNames(nodeLimits.max).find((name) => !nodes.includes(name) || removed.has(name));
    if (added !== undefined) {
      // A removed node is still in `nodes`, so it only has to lose its mark.
      const wasRemoved = removed.delete(added);
      if (!wasRemoved) nodes.push(added);
    }
  } else if (action.verb === 'replace-member' && removed.has(action.node)) {
    removed.delete(action.node);
  } else if (action.verb === 'do') {
    if (recipe !== null) refuseUnknownAction(action, context, recipe, add);
  } else
    for (const word of listTargets(action))
      if (!isAuxiliaryName(word, context)) reportUnknownNodeOrRole(word, context, add);
  if (action.verb === 'remove-member' && !fails) removed.add(action.node);
  return action;
}

/** Returns the nodes and roles that an action names. */
function listTargets(action: LabAction): readonly string[] {
  if (action.verb === 'capture') return action.request.nodes;
  if (action.verb === 'link' || action.verb === 'partition') return listLinkActionTargets(action);
  if (action.verb === 'drill') return [action.asked.target];
  return 'node' in action && action.node !== null ? [action.node] : [];
}

/**
 * Validates a `quorate deploy`, and switches the context to the new lab, which the rest of the walkthrough is about.
 */
function readDeploy(input: RequestInput, context: ParseContext, add: ReportProblem): LabAction | null {
  try {
    const { recipe, recipeVersion, nodes, settings } = readRequest(input, { recipes: context.recipes, taken: [] });
    const recipeReference = isRecipePath(input.recipe) ? { recipe, recipeVersion } : { recipe };
    const info = findNeededRecipe(context.recipes, recipeReference);
    if (info !== undefined) context.replaceLab(info, nodes);
    const givenSettings = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? '']);
    return {
      verb: 'deploy',
      needs: { ...recipeReference, nodes, settings: Object.fromEntries(givenSettings) as LabRequest['settings'] },
    };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    add(error.message, error.fix);
    return null;
  }
}

function refuseUnknownAction(
  { id, node, settings }: Extract<LabAction, { verb: 'do' }>,
  { nodes }: ParseContext,
  recipe: NonNullable<ParseContext['recipe']>,
  add: ReportProblem,
): void {
  try {
    const validTargets = node !== null && isRoleName(node, { recipe }) ? [...nodes, node] : nodes;
    readRequestedAction(recipe, validTargets, { action: id, settings, ...(node === null ? {} : { node }) });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    add(error.message, error.fix);
  }
}
