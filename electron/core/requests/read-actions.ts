import { actionField, LabError, toWireError } from '../../../shared/errors.ts';
import { listLabFileActions, memberActions, pickRequestedZone } from '../../../shared/model/member-actions.ts';
import type { ActionInfo, RecipeInfo } from '../../../shared/model/recipe.ts';
import {
  nodeLimits,
  getNodeLimits,
  type LabRequest,
  type NextAction,
  type RequestInput,
  type Setting,
} from '../../../shared/model/request.ts';
import { findRole } from '../../../shared/model/role-words.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { validateSettings, truncateUserInput } from './read-settings.ts';
import type { Recipe, RecipeAction } from '../recipes/recipe.ts';
import { requireZoneName } from './read-zones.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';

/** An action as the user requested it. Missing settings get their defaults. */
export interface ActionInput {
  readonly action: string;
  readonly node?: string | undefined;
  readonly settings?: Readonly<Record<string, Setting>> | undefined;
  /** The values of the markers in `settings`. */
  readonly secrets?: SecretValues | undefined;
}

/** A validated action with all its settings. `node` is null for actions on the whole lab. */
export interface ValidatedAction {
  readonly info: ActionInfo;
  readonly node: string | null;
  readonly settings: Readonly<Record<string, Setting>>;
}

/** The names of the fields in the caller's input, for error messages. */
interface FieldNames {
  readonly action: string;
  readonly node: string;
  readonly settings: string;
}

const rpcCallFields: FieldNames = { action: actionField, node: 'node', settings: 'settings' };

/**
 * Validates a requested action against a recipe.
 * @param nodes the nodes that the lab has, or will have when the action runs
 * @param fieldNames by default those of the RPC call
 * @throws LabError 'input/unknown' | 'input/invalid' with the field of the action, the node or a setting
 */
export function validateRequestedAction(
  recipe: RecipeInfo,
  nodes: readonly string[],
  input: ActionInput,
  fieldNames: FieldNames = rpcCallFields,
): ValidatedAction {
  const actionInfo = recipe.actions.find(({ id }) => id === input.action);
  if (actionInfo === undefined) throw createUnknownActionError(recipe, input.action, fieldNames.action);
  const settings = validateSettings(input.settings ?? {}, actionInfo.parameters, 'action', fieldNames.settings);
  if (actionInfo.on === 'lab') {
    if (input.node === undefined) return { info: actionInfo, node: null, settings };
    throw new LabError('input/invalid', `"${actionInfo.id}" applies to the whole lab, not to a node.`, {
      field: fieldNames.node,
    });
  }
  const fix = `Available nodes: ${nodes.join(', ')}.`;
  if (input.node === undefined) {
    // A lab file has no position for a missing key, so the error points to the action.
    const isFromLabFile = fieldNames !== rpcCallFields;
    const field = isFromLabFile ? fieldNames.action : fieldNames.node;
    throw new LabError('input/invalid', `"${actionInfo.id}" needs a node.`, { field, fix });
  }
  if (!nodes.includes(input.node))
    throw new LabError('input/unknown', `There is no node "${truncateUserInput(input.node)}".`, {
      field: fieldNames.node,
      fix,
    });
  return { info: actionInfo, node: input.node, settings };
}

function createUnknownActionError(recipe: RecipeInfo, requested: string, field: string): LabError {
  const actionIds = recipe.actions.map(({ id }) => id);
  const suggestion = didYouMean(requested, actionIds);
  const available = actionIds.length === 0 ? 'It has no actions.' : `Available actions: ${actionIds.join(', ')}.`;
  return new LabError('input/unknown', `${recipe.title} has no action "${truncateUserInput(requested)}".`, {
    field,
    fix: suggestion === null ? available : `Did you mean ${suggestion}? ${available}`,
  });
}

/** The parts of a recipe that are needed to validate a request or a walkthrough before there is a lab. */
export interface RecipeRules extends Pick<
  Recipe,
  'info' | 'version' | 'check' | 'config' | 'data' | 'deriveSettingsFromFile' | 'programPattern' | 'sql'
> {
  readonly actions?: readonly Pick<RecipeAction, 'info' | 'check'>[];
}

/**
 * Validates the follow-up actions of a lab file (`then`) in order. In a follow-up, `do` names the action, `on` the
 * node, and `with` holds the settings. Follow-ups can add and remove members, so each is checked against the nodes that
 * the lab will have at that point.
 *
 * Errors are added to `errors`, with fields such as `then.0.do`, `then.0.on` or `then.0.with.value`.
 */
export function validateFollowUps(
  inputs: NonNullable<RequestInput['then']>,
  recipe: RecipeRules,
  request: LabRequest,
  errors: ErrorCollector,
): readonly NextAction[] {
  const recipeInfo = { ...recipe.info, actions: listLabFileActions(recipe.info) };
  let nodes = listNodeNames(request.nodes);
  const validateFollowUp = (followUp: (typeof inputs)[number], index: number): NextAction => {
    const fieldPath = `then.${index}`;
    const fieldNames = { action: `${fieldPath}.do`, node: `${fieldPath}.on`, settings: `${fieldPath}.with` };
    const action = { action: followUp.do, node: followUp.on, settings: followUp.with };
    // `on` may name a role such as `leader`. A removal may not, because the remaining nodes must be known from the file
    // alone.
    const isTargetRole =
      followUp.do !== memberActions.remove.id && findRole(followUp.on ?? '', recipeInfo.databases) !== undefined;
    const validTargets = isTargetRole ? [...nodes, followUp.on ?? ''] : nodes;
    const { info: actionInfo, node, settings } = validateRequestedAction(recipeInfo, validTargets, action, fieldNames);
    const { max } = getNodeLimits(recipeInfo);
    if (actionInfo.id === memberActions.add.id && nodes.length >= max) {
      const message = `The lab already has ${max} nodes at that point, which is the maximum.`;
      throw new LabError('input/invalid', message, { field: fieldNames.action });
    }
    nodes = listNodesAfter(nodes, actionInfo.id, node, fieldNames.action);
    if (actionInfo.id === memberActions.add.id) {
      const { zone } = pickRequestedZone(settings);
      if (zone !== undefined) requireZoneName(zone, recipeInfo, `${fieldNames.settings}.zone`);
      return { do: actionInfo.id, with: pickRequestedZone(settings) };
    }
    const checkSettings = recipe.actions?.find((candidate) => candidate.info.id === actionInfo.id)?.check;
    try {
      checkSettings?.({ request, settings });
    } catch (error) {
      throw withLabFileField(error, fieldNames);
    }
    return { do: actionInfo.id, ...(node === null ? {} : { on: node }), with: settings };
  };
  // On an error, `errors.attempt` records it and returns its second argument, so that the later actions are validated
  // too.
  return inputs.map((followUp, index) =>
    errors.attempt(() => validateFollowUp(followUp, index), { do: followUp.do, with: {} }),
  );
}

const listNodeNames = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, index) => `node-${index + 1}`);

/**
 * Returns the names of the lab's nodes after an action.
 * @throws LabError 'input/invalid' if it would remove the last node
 */
function listNodesAfter(
  nodes: readonly string[],
  action: string,
  node: string | null,
  field: string,
): readonly string[] {
  if (action === memberActions.remove.id) {
    if (nodes.length > 1) return nodes.filter((candidate) => candidate !== node);
    throw new LabError('input/invalid', `${node} is the only node left at that point.`, { field });
  }
  if (action !== memberActions.add.id) return nodes;
  // A new node gets the lowest free number. Filtering all possible names keeps the list in numerical order.
  const addedNode = findFreeName(nodes);
  return listNodeNames(nodeLimits.max).filter((candidate) => candidate === addedNode || nodes.includes(candidate));
}

const findFreeName = (nodes: readonly string[]) =>
  listNodeNames(nodeLimits.max).find((candidate) => !nodes.includes(candidate));

/**
 * Returns the name of the node that an `add-member` action of a lab file adds. The name depends only on the file, so
 * that later actions can refer to the node, and repeating the action after a crash does not add a second one.
 * @param index the index of the action in `then`
 */
export function getAddedNodeName({ nodes, then = [] }: Pick<LabRequest, 'nodes' | 'then'>, index: number): string {
  const nodesBeforeAction = then
    .slice(0, index)
    .reduce(
      (current, followUp) => listNodesAfter(current, followUp.do, followUp.on ?? null, 'then'),
      listNodeNames(nodes),
    );
  const node = findFreeName(nodesBeforeAction);
  if (node === undefined) throw new LabError('internal', `No node is left for action ${index}.`);
  return node;
}

/** Returns the same error with its field renamed to the path in the lab file. */
function withLabFileField(error: unknown, fieldNames: FieldNames): unknown {
  if (!(error instanceof LabError) || error.field === undefined) return error;
  const [topLevelField, ...nestedPath] = error.field.split('.');
  let renamedField = error.field;
  if (topLevelField === actionField) renamedField = fieldNames.action;
  else if (topLevelField === 'node' || topLevelField === 'settings') renamedField = fieldNames[topLevelField];
  return new LabError(error.code, error.message, {
    ...toWireError(error),
    cause: error,
    field: [renamedField, ...nestedPath].join('.'),
  });
}
