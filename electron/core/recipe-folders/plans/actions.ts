import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import { beyondCut, leaveSteps } from '../../recipes/across-cuts.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { forceParameter } from '../../recipes/losses.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../recipes/recipe.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import {
  effectOf,
  mainDatabase,
  startServicesId,
  type FileAction,
  type FileDatabase,
  type RecipeFile,
} from '../format/recipe-file.ts';
import { withComeback } from './come-back.ts';
import { digestOf } from './copies.ts';
import { FileSteps } from './file-steps.ts';
import { actionGuard, startGuard } from './guarded.ts';
import { mainIn, membersIn, withMember, type Members } from './members.ts';
import { canStartLose } from './on-disk.ts';
import { refuseOlderCopy } from './refusals.ts';
import { crashWatch, roleStep } from './waits.ts';
import { lacksHold, stopClientsFirst } from './hold-writes.ts';

/**
 * Builds the actions of a recipe folder: those that its `recipe.yaml` declares, and one that starts the services of a
 * node.
 */
export function actionsOf(file: RecipeFile): readonly RecipeAction[] {
  return [
    ...file.actions.map((action) => toRecipeAction(file, action)),
    ...(file.services.length === 0 ? [] : [startServicesAction(file)]),
  ];
}

function toRecipeAction(file: RecipeFile, action: FileAction): RecipeAction {
  const { id, title, help, group, whichNode, settings, needs, loses, repairs } = action;
  const isGuarded =
    effectOf(file, action) !== 'none' || repairs === 'quorum' || (repairs === 'server' && canStartLose(file));
  const canForce = isGuarded && settings.every(({ key }) => key !== forceParameter.key);
  const cannotHoldWrites = repairs === 'old primary' && lacksHold(file);
  return {
    info: {
      id,
      title,
      help,
      group,
      on: action.on,
      parameters: canForce ? [...settings, forceParameter] : settings,
      ...(whichNode === null ? {} : { whichNode }),
      ...(loses === null ? {} : { loses }),
      ...(cannotHoldWrites && { warns: true }),
      ...(repairs === null ? {} : { repairs }),
      ...(file.databases.some(({ promote }) => promote === id) ? { promotes: { ends: [], also: help } } : {}),
    },
    ...(needs === null ? {} : { needs }),
    ...(action.onlyReads ? { onlyReads: true } : {}),
    ...(cannotHoldWrites && { caution: ({ node }) => stopClientsFirst(node ?? '') }),
    plan: (request) => planFileAction(file, action, request),
  };
}

/**
 * Plans a declared action: its guard against data loss, its own steps, and for a change of role a wait for the new
 * role.
 */
function planFileAction(file: RecipeFile, action: FileAction, request: ActionRequest): readonly Step[] {
  const node = request.node ?? '';
  const promoted = file.databases.find(({ promote }) => promote === action.id);
  const guard = actionGuard(file, action, request);
  if (promoted !== undefined)
    return [...guard, ...promotionSteps(file, action, request, promoted), roleStep(promoted, node, 'leader')];
  if (action.repairs === 'quorum') refuseOlderCopy(action, request);
  const start = action.repairs === 'server' ? startGuard(file, action.id, request) : [];
  if (action.repairs !== 'old primary') return [...guard, ...start, ...actionSteps(file, action, request)];
  // An old primary that is down can be compared only once it has been started, and only with a digest. Without one, run
  // the guard first, so that the node is not started only to be refused.
  const isComparable = digestOf(file) !== undefined;
  const steps = withComeback(file, request, (awake) => ({
    guard: isComparable ? actionGuard(file, action, awake) : [],
    steps: actionSteps(file, action, awake),
  }));
  return [...(isComparable ? [] : guard), ...steps, roleStep(mainDatabase(file), node, 'follower')];
}

/** Plans a promotion. As in the built-in recipes, it leaves the servers beyond a network partition as they are. */
function promotionSteps(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  { id }: FileDatabase,
): readonly Step[] {
  const view = viewOf(request);
  const node = request.node ?? '';
  const unreachable = beyondCut(view, node);
  const database = view.databases.find((one) => one.id === id);
  const active = database === undefined ? [] : tallyOf(database).leaders.filter((one) => unreachable.includes(one));
  return [...leaveSteps(node, unreachable, active), ...actionSteps(file, action, request, { without: unreachable })];
}

/**
 * Converts the steps that an action declares to plan steps for the lab's current state.
 * @param leader the node to use as the leader, instead of the observed one
 * @param without the nodes that `others`, `all` and `peer` leave out
 * @throws LabError 'input/invalid' if a node that the action needs is not running
 */
export function actionSteps(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  { leader, without = [] }: { readonly leader?: string; readonly without?: readonly string[] } = {},
): readonly StepOf<'commands'>[] {
  const view = viewOf(request);
  const allMembers = membersIn(file, view);
  const reachableMembers = { ...allMembers, usable: allMembers.usable.filter((one) => !without.includes(one)) };
  const node = request.node ?? reachableMembers.usable[0] ?? view.nodes.find(({ state }) => state === 'running')?.name;
  if (node === undefined) throw new LabError('input/invalid', 'No node is running.', { field: 'lab' });
  const isDown = view.nodes.every(({ name, state }) => name !== node || state !== 'running');
  if (isDown && action.steps.some((step) => step.on === 'node')) refuseNotRunning(view, node);
  const members: Members = {
    ...(isDown ? reachableMembers : withMember(reachableMembers, node)),
    leader: leader ?? (action.repairs === 'old primary' ? getOtherPrimary(file, view, node) : reachableMembers.leader),
  };
  const { id, steps } = action;
  const handsOver = effectOf(file, action).startsWith('promotes');
  return new FileSteps(request).of({
    id,
    steps,
    nodes: [node],
    members,
    settings: request.settings,
    isAway: isDown,
    handsOver,
  });
}

/**
 * Returns the primary that an old primary is to follow. It cannot be taken from the lab's leader, since a split brain
 * has no single one.
 * @throws LabError 'input/invalid' unless exactly one other node accepts writes
 */
function getOtherPrimary(file: RecipeFile, view: LabView, node: string): string {
  const main = mainIn(file, view);
  const [primary, secondPrimary] = (main === undefined ? [] : tallyOf(main).leaders).filter((one) => one !== node);
  if (primary !== undefined && secondPrimary === undefined) return primary;
  const why = primary === undefined ? 'no other node takes writes' : `both ${primary} and ${secondPrimary} take writes`;
  throw new LabError('input/invalid', `${node} cannot follow, because ${why}.`, { field: 'node' });
}

function refuseNotRunning({ name, nodes }: LabView, node: string): never {
  const isPaused = nodes.some((one) => one.name === node && one.state === 'paused');
  throw new LabError('input/invalid', `${node} is not running.`, {
    field: 'node',
    fix: quoted(name, { do: isPaused ? 'resume' : 'start', nodes: [node] }),
  });
}

/** The action that starts the stopped services of a node, and restarts those whose server is unresponsive. */
function startServicesAction(file: RecipeFile): RecipeAction {
  const listDatabasesInState = (view: LabView | null, node: string, kind: 'stopped' | 'unknown') =>
    file.databases.filter(
      ({ id }) =>
        replicaOn(
          view?.databases.find((one) => one.id === id),
          node,
        )?.kind === kind,
    );
  return nodeAction({
    info: {
      id: startServicesId,
      title: 'Start the services',
      help: 'Starts the stopped services of this node, and restarts one whose server does not respond.',
      group: 'Services',
      parameters: canStartLose(file) ? [forceParameter] : [],
      ...(file.actions.some(({ repairs }) => repairs === 'server') ? {} : { repairs: 'server' }),
    },
    hasNothingToDo: ({ view, node }) =>
      listDatabasesInState(view, node, 'stopped').length + listDatabasesInState(view, node, 'unknown').length === 0,
    plan: (request): readonly Step[] => {
      const { node } = request;
      const view = viewOf(request);
      if (view.nodes.every(({ name, state }) => name !== node || state !== 'running')) refuseNotRunning(view, node);
      const [stopped, unresponsive] = [
        listDatabasesInState(view, node, 'stopped'),
        listDatabasesInState(view, node, 'unknown'),
      ];
      const commands = [
        ...unresponsive.flatMap(({ service }) => (service === null ? [] : [on(node, 'systemctl', 'restart', service)])),
        ...stopped.flatMap(({ service }) =>
          service === null ? [] : [on(node, 'systemctl', 'enable', '--now', service)],
        ),
        on(node, 'systemctl', 'default'),
      ];
      const ids = [...stopped, ...unresponsive].map(({ id }) => id);
      const refuseCrashing = crashWatch([node], ['node/removed', 'replica/lost']);
      const unmet = (current: LabView) => {
        refuseCrashing(current);
        const down = current.databases.find((one) => ids.includes(one.id) && replicaOn(one, node)?.answers !== true);
        return down === undefined ? null : `${down.short}: ${replicaOn(down, node)?.status ?? 'no response yet'}`;
      };
      return [
        ...startGuard(file, startServicesId, request),
        commandsStep('start', `Start the services of ${node}`, [commands]),
        { kind: 'wait', id: 'responds', title: 'Wait until its servers respond', timeout: 60_000, unmet, script: [] },
      ];
    },
  });
}
