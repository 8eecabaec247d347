import { LabError } from '../../../../../shared/errors.ts';
import { nodeLimits, type LabRequest, type RequestInput } from '../../../../../shared/model/request.ts';
import type { CommandBlock, LabAction } from '../../../../../shared/walkthrough/walkthrough.ts';
import { validateRequestedAction } from '../../../../core/requests/read-actions.ts';
import { isRecipePath, readRequest } from '../../../../core/requests/request.ts';
import { listNumberedNodeNames, reportUnknownNodeOrRole, isAuxiliaryName, isRoleName } from '../node-names.ts';
import type { ReportProblem } from '../problems.ts';
import { listLinkActionTargets } from './fault-actions.ts';
import { parseQuorateAction } from './quorate-action.ts';
import type { ParseContext } from '../parse-context.ts';
import { listShellVariables } from '../../variables.ts';
import { findNeededRecipe } from '../../needed-recipe.ts';
import { listRequestedZones, requireZoneName } from '../../../../core/requests/read-zones.ts';
import { ErrorCollector } from '../../../../lib/error-collector.ts';

/**
 * Parses a `quorate` command of a walkthrough into an action, and validates it. No lab runs at this time, so `context`
 * holds the lab as the earlier commands would have left it, and this command updates it for the later ones. Returns
 * null if the command cannot be parsed.
 */
export function parseQuorateCommand(
  { text, fails: isMeantToFail }: Pick<CommandBlock, 'text' | 'fails'>,
  context: ParseContext,
  report: ReportProblem,
): LabAction | null {
  const action = parseQuorateAction(text);
  const isErrorMessage = typeof action === 'string';
  if (isErrorMessage) {
    report(action);
    return null;
  }
  for (const name of listShellVariables(text))
    if (context.savedVariables.has(name)) report(`Commands of Quorate cannot use saved outputs such as $${name}.`);
  if (action.verb === 'deploy') return applyDeploy(action.input, context, report);
  validateAction(action, context, report);
  recordMemberChange(action, isMeantToFail, context);
  return action;
}

/** Reports an action that the recipe does not offer, or that names a node or role which the lab does not have. */
function validateAction(action: LabAction, context: ParseContext, report: ReportProblem): void {
  const { recipe, removedNodes } = context;
  const changesMembers = action.verb.endsWith('-member');
  if (recipe?.canResize === false && changesMembers)
    report(`Nodes cannot be added to or removed from ${recipe.title}.`);
  if (action.verb === 'do') {
    if (recipe !== null) validateRecipeAction(action, context, recipe, report);
    return;
  }
  // `replace-member` may name a removed node, since it brings that node back.
  if (action.verb === 'replace-member' && removedNodes.has(action.node)) return;
  if (action.verb === 'add-member' && action.zone !== undefined) addZone(action.zone, context, report);
  const acceptsZones = !changesMembers && action.verb !== 'drill';
  for (const nodeOrRole of listTargets(action).filter((word) => !(acceptsZones && context.zones.has(word))))
    if (!isAuxiliaryName(nodeOrRole, context)) reportUnknownNodeOrRole(nodeOrRole, context, report);
}

/** Validates the zone of a new member, and lets later commands name it. */
function addZone(zone: string, { recipe, zones }: ParseContext, report: ReportProblem): void {
  const errors = new ErrorCollector();
  if (recipe !== null) errors.attempt(() => requireZoneName(zone, recipe, 'zone'), zone);
  for (const { message, fix } of errors.all) report(message, fix);
  zones.add(zone);
}

/**
 * Records the node that an action adds, replaces or removes. `nodes` lists every node that the lab has had so far, so a
 * removed node stays in it, and is also put into `removedNodes`.
 */
function recordMemberChange(action: LabAction, isMeantToFail: boolean, { nodes, removedNodes }: ParseContext): void {
  if (action.verb === 'remove-member' && !isMeantToFail) removedNodes.add(action.node);
  if (action.verb === 'replace-member') removedNodes.delete(action.node);
  if (action.verb !== 'add-member') return;
  // A new member gets the first free name, which can be that of a removed node.
  const addedNode = listNumberedNodeNames(nodeLimits.max).find(
    (name) => !nodes.includes(name) || removedNodes.has(name),
  );
  if (addedNode === undefined) return;
  const wasRemoved = removedNodes.delete(addedNode);
  if (!wasRemoved) nodes.push(addedNode);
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
function applyDeploy(input: RequestInput, context: ParseContext, report: ReportProblem): LabAction | null {
  try {
    const { recipe, recipeVersion, nodes, zones, settings } = readRequest(input, {
      recipes: context.recipes,
      takenNames: [],
    });
    // A recipe that is given by its path is identified by its version too.
    const recipeReference = isRecipePath(input.recipe) ? { recipe, recipeVersion } : { recipe };
    const recipeInfo = findNeededRecipe(context.recipes, recipeReference);
    if (recipeInfo !== undefined) context.replaceLab(recipeInfo, nodes);
    context.zones.clear();
    for (const zone of listRequestedZones({ zones })) context.zones.add(zone);
    // The action `needs` only the settings that the command names, with their parsed values, and not the defaults.
    const givenSettings = Object.keys(input.settings ?? {}).map((key) => [key, settings[key] ?? '']);
    return {
      verb: 'deploy',
      needs: {
        ...recipeReference,
        nodes,
        ...(zones && { zones }),
        settings: Object.fromEntries(givenSettings) as LabRequest['settings'],
      },
    };
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    report(error.message, error.fix);
    return null;
  }
}

/** Reports a `quorate do` whose action, node or settings the recipe does not accept. A role can stand for the node. */
function validateRecipeAction(
  { id, node, settings }: Extract<LabAction, { verb: 'do' }>,
  { nodes }: ParseContext,
  recipe: NonNullable<ParseContext['recipe']>,
  report: ReportProblem,
): void {
  try {
    const isRole = node !== null && isRoleName(node, { recipe });
    const validTargets = isRole ? [...nodes, node] : nodes;
    validateRequestedAction(recipe, validTargets, { action: id, settings, ...(node === null ? {} : { node }) });
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    report(error.message, error.fix);
  }
}
