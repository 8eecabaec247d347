import { actionField, LabError, toWireError } from '../../../shared/errors.ts';
import { actionsToFollow, memberActions } from '../../../shared/model/member-actions.ts';
import type { ActionInfo, RecipeInfo } from '../../../shared/model/recipe.ts';
import {
  nodeLimits,
  nodeLimitsOf,
  type LabRequest,
  type NextAction,
  type RequestInput,
  type Setting,
} from '../../../shared/model/request.ts';
import { roleOf } from '../../../shared/model/role-words.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { readSettings, shorten } from './read-settings.ts';
import type { Recipe, RecipeAction } from '../recipes/recipe.ts';

/** A requested action. Missing settings get their defaults. */
export interface ActionInput {
  readonly action: string;
  readonly node?: string | undefined;
  readonly settings?: Readonly<Record<string, Setting>> | undefined;
}

/** A validated action with all its settings. `node` is null for actions of the whole lab. */
export interface RequestedAction {
  readonly info: ActionInfo;
  readonly node: string | null;
  readonly settings: Readonly<Record<string, Setting>>;
}

/** Names of the fields in the caller's input, for error messages. */
interface Fields {
  readonly action: string;
  readonly node: string;
  readonly settings: string;
}

const callFields: Fields = { action: actionField, node: 'node', settings: 'settings' };

/**
 * Validates a requested action.
 * @param nodes nodes that the lab has, or will have when the action runs
 * @throws LabError 'input/unknown' | 'input/invalid' with the field `actionField`, `node` or `settings.KEY`, or its
 * name in `fields`
 */
export function readRequestedAction(
  recipe: RecipeInfo,
  nodes: readonly string[],
  asked: ActionInput,
  fields: Fields = callFields,
): RequestedAction {
  const info = recipe.actions.find(({ id }) => id === asked.action);
  if (info === undefined) throw unknownAction(recipe, asked.action, fields.action);
  const settings = readSettings(asked.settings ?? {}, info.parameters, 'action', fields.settings);
  if (info.on === 'lab') {
    if (asked.node === undefined) return { info, node: null, settings };
    throw new LabError('input/invalid', `"${info.id}" applies to the whole lab, not to a node.`, {
      field: fields.node,
    });
  }
  const fix = `Available nodes: ${nodes.join(', ')}.`;
  if (asked.node === undefined) {
    // In a lab file the missing node has no position, so the error points to the action.
    const field = fields === callFields ? fields.node : fields.action;
    throw new LabError('input/invalid', `"${info.id}" needs a node.`, { field, fix });
  }
  if (!nodes.includes(asked.node))
    throw new LabError('input/unknown', `There is no node "${shorten(asked.node)}".`, { field: fields.node, fix });
  return { info, node: asked.node, settings };
}

function unknownAction(recipe: RecipeInfo, asked: string, field: string): LabError {
  const known = recipe.actions.map(({ id }) => id);
  const near = didYouMean(asked, known);
  const all = known.length === 0 ? 'It has no actions.' : `Available actions: ${known.join(', ')}.`;
  return new LabError('input/unknown', `${recipe.title} has no action "${shorten(asked)}".`, {
    field,
    fix: near === null ? all : `Did you mean ${near}? ${all}`,
  });
}

/** The parts of a recipe that are needed to validate a request or a walkthrough before there is a lab. */
export interface RecipeRules extends Pick<Recipe, 'info' | 'version' | 'check' | 'settingsFrom' | 'programs' | 'sql'> {
  readonly actions?: readonly Pick<RecipeAction, 'info' | 'check'>[];
}

/**
 * Validates the actions that run after a deploy, each against the nodes that the lab will have at that point. Adds the
 * errors to these, with fields such as `then.0.do`, `then.0.on`, `then.0.with.value`.
 */
export function readFollowUps(
  asked: NonNullable<RequestInput['then']>,
  recipe: RecipeRules,
  request: LabRequest,
  errors: AllErrors,
): readonly NextAction[] {
  const info = { ...recipe.info, actions: actionsToFollow(recipe.info) };
  let nodes = named(request.nodes);
  const read = (next: (typeof asked)[number], index: number): NextAction => {
    const at = `then.${index}`;
    const fields = { action: `${at}.do`, node: `${at}.on`, settings: `${at}.with` };
    const action = { action: next.do, node: next.on, settings: next.with };
    // Which nodes are left after a removal has to follow from the file alone.
    const takesRole = next.do !== memberActions.remove.id && roleOf(next.on ?? '', info.databases) !== undefined;
    const known = takesRole ? [...nodes, next.on ?? ''] : nodes;
    const { info: found, node, settings } = readRequestedAction(info, known, action, fields);
    const { max } = nodeLimitsOf(info);
    if (found.id === memberActions.add.id && nodes.length >= max) {
      const message = `The lab already has ${max} nodes at that point, which is the maximum.`;
      throw new LabError('input/invalid', message, { field: fields.action });
    }
    nodes = nodesAfter(nodes, found.id, node, fields.action);
    const check = recipe.actions?.find((one) => one.info.id === found.id)?.check;
    try {
      check?.({ request, settings });
    } catch (error) {
      throw withFieldOf(error, fields);
    }
    return { do: found.id, ...(node === null ? {} : { on: node }), with: settings };
  };
  return asked.map((next, index) => errors.of(() => read(next, index), { do: next.do, with: {} }));
}

const named = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `node-${index + 1}`);

/**
 * Names of the nodes after an action.
 * @throws LabError 'input/invalid' if it would remove the last node
 */
function nodesAfter(nodes: readonly string[], action: string, node: string | null, field: string): readonly string[] {
  if (action === memberActions.remove.id) {
    if (nodes.length > 1) return nodes.filter((one) => one !== node);
    throw new LabError('input/invalid', `${node} is the only node left at that point.`, { field });
  }
  if (action !== memberActions.add.id) return nodes;
  const free = freeName(nodes);
  return named(nodeLimits.max).filter((one) => one === free || nodes.includes(one));
}

const freeName = (nodes: readonly string[]) => named(nodeLimits.max).find((one) => !nodes.includes(one));

/**
 * The name of the node that an action of a lab file adds. It depends only on the file, so that later actions can
 * refer to the node, and repeating the action after a crash does not add a second one.
 * @param index index of the action in `then`
 */
export function nodeAddedBy({ nodes, then = [] }: Pick<LabRequest, 'nodes' | 'then'>, index: number): string {
  const before = then
    .slice(0, index)
    .reduce((there, next) => nodesAfter(there, next.do, next.on ?? null, 'then'), named(nodes));
  const node = freeName(before);
  if (node === undefined) throw new LabError('internal', `No node is left for action ${index}.`);
  return node;
}

/** The same error, with the field name of the lab file. */
function withFieldOf(error: unknown, fields: Fields): unknown {
  if (!(error instanceof LabError) || error.field === undefined) return error;
  const [first, ...rest] = error.field.split('.');
  const name = first === actionField ? 'action' : first === 'node' || first === 'settings' ? first : null;
  const known = name === null ? error.field : fields[name];
  return new LabError(error.code, error.message, {
    ...toWireError(error),
    cause: error,
    field: [known, ...rest].join('.'),
  });
}
