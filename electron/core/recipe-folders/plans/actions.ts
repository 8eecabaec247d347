import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { listNodesBeyondCut, unreachableNodesSteps } from '../../recipes/across-cuts.ts';
import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { forceParameter } from '../../recipes/losses.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { nodeAction, type RecipeAction } from '../../recipes/recipe.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import {
  getActionEffect,
  getMainDatabase,
  startServicesId,
  type FileAction,
  type FileDatabase,
  type RecipeFile,
} from '../format/recipe-file.ts';
import { planOldPrimaryRejoin } from './old-primary.ts';
import { createCanaryDigester } from './replica-comparer.ts';
import { FileStepPlanner } from './file-steps.ts';
import { buildActionGuard, buildStartGuard } from './guards.ts';
import { findMainDatabaseView, getStepMembers, withMember, type StepMembers } from './members.ts';
import { canStartLoseWrites } from './on-disk.ts';
import { refuseStaleBootstrap } from './refusals.ts';
import { createCrashCheck, waitForRoleStep } from './waits.ts';
import { isWriteHoldMissing, formatStopClientsCaution } from './hold-writes.ts';

/**
 * Builds the actions of a recipe folder: those that its `recipe.yaml` declares, and one that starts the services of a
 * node.
 * A declared action can have a special purpose, which decides how it is guarded and what it waits for:
 * - A database names it under `promote`: it is the manual promotion.
 * - `repairs: server`: it starts a stopped server.
 * - `repairs: old primary`: it makes an old primary follow the new one, which replaces its data.
 * - `repairs: quorum`: it forms the cluster again from the data of one node.
 */
export function buildFolderActions(file: RecipeFile): readonly RecipeAction[] {
  return [
    ...file.actions.map((action) => toRecipeAction(file, action)),
    ...(file.services.length === 0 ? [] : [startServicesAction(file)]),
  ];
}

/**
 * Converts an action declared in `recipe.yaml` to a `RecipeAction`. An action that can lose writes gets the setting
 * `force`. The repair of an old primary needs it, and shows a caution (`warns`), if the recipe cannot block that
 * primary's writes meanwhile.
 */
function toRecipeAction(file: RecipeFile, action: FileAction): RecipeAction {
  const { id, title, help, group, whichNode, settings, needs, loses, repairs } = action;
  const canForce = canActionLoseWrites(file, action) && settings.every(({ key }) => key !== forceParameter.key);
  const cannotHoldWrites = repairs === 'old primary' && isWriteHoldMissing(file);
  const isManualPromotion = file.databases.some(({ promote }) => promote === id);
  // For the forecast of a promotion. `ends` would list the states in which the action demotes or kills an old primary.
  // Quorate does not know what the recipe's steps do, so the forecast only adds the action's help text.
  const promotionEffects = { ends: [], also: help };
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
      ...(action.effect === 'replaces node' && repairs === null && { erases: true }),
      ...(cannotHoldWrites && { warns: true, cannotHoldWrites }),
      ...(repairs === null ? {} : { repairs }),
      ...(isManualPromotion ? { promotes: promotionEffects } : {}),
    },
    ...(needs === null ? {} : { requiredDatabaseId: needs }),
    ...(action.effect === 'promotes any' && action.on === 'lab' && loses === null && { handsOver: true }),
    ...(action.onlyReads ? { isReadOnly: true } : {}),
    ...(cannotHoldWrites && { caution: ({ node }) => formatStopClientsCaution(node ?? '') }),
    plan: (request) => planFileAction(file, action, request),
  };
}

/** Whether an action can lose writes, so that it may be refused without `force`. */
function canActionLoseWrites(file: RecipeFile, action: FileAction): boolean {
  // The effect is `none` only if the action is known to promote no replica and to replace no data.
  const mayPromoteOrReplace = getActionEffect(file, action) !== 'none';
  // Starting a server loses writes in some recipes, e.g. if a primary can come back empty.
  return (
    mayPromoteOrReplace || action.repairs === 'quorum' || (action.repairs === 'server' && canStartLoseWrites(file))
  );
}

/**
 * Plans a declared action: its guard against data loss, followed by its own steps. The repair of a quorum or of a
 * server has a second check. Two kinds of action change a role, and end with a wait for the new role: a promotion, and
 * the repair of an old primary.
 */
function planFileAction(file: RecipeFile, action: FileAction, request: ActionRequest): readonly Step[] {
  const node = request.node ?? '';
  const promotedDatabase = file.databases.find(({ promote }) => promote === action.id);
  const guard = buildActionGuard(file, action, request);
  if (promotedDatabase !== undefined)
    return [
      ...guard,
      ...promotionSteps(file, action, request, promotedDatabase),
      waitForRoleStep(promotedDatabase, node, 'leader'),
    ];
  if (action.repairs === 'old primary') return planOldPrimaryRepair(file, action, request, guard);
  // All other nodes adopt this node's data, so refuse if it may not have the newest.
  if (action.repairs === 'quorum') refuseStaleBootstrap(action, request);
  // `guard` does not cover the start of a server, e.g. of a primary that has lost its data.
  const startGuard = action.repairs === 'server' ? buildStartGuard(file, action.id, request) : [];
  return [...guard, ...startGuard, ...planDeclaredSteps(file, action, request)];
}

/**
 * Plans making an old primary follow the new one. An old primary that is down is started first. When the guard runs
 * depends on whether the recipe has a `digest` script, with which the data of the two primaries can be compared:
 * - With the script, it runs after the start, because the comparison needs the server.
 * - Without it, it runs before the start, so that the node is not started only to be refused.
 * @param guardBeforeStart the guard for the lab as it is now
 */
function planOldPrimaryRepair(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  guardBeforeStart: readonly Step[],
): readonly Step[] {
  const node = request.node ?? '';
  const isComparable = createCanaryDigester(file) !== undefined;
  // The callback gets a request whose view is the one predicted for when the old primary runs.
  const steps = planOldPrimaryRejoin(file, request, (runningRequest) => ({
    guard: isComparable ? buildActionGuard(file, action, runningRequest) : [],
    steps: planDeclaredSteps(file, action, runningRequest),
  }));
  return [
    ...(isComparable ? [] : guardBeforeStart),
    ...steps,
    waitForRoleStep(getMainDatabase(file), node, 'follower'),
  ];
}

/** Plans a promotion. As in the built-in recipes, it leaves the servers beyond a network partition as they are. */
function promotionSteps(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  { id }: FileDatabase,
): readonly Step[] {
  const view = requireView(request);
  const node = request.node ?? '';
  const unreachableNodes = listNodesBeyondCut(view, node);
  const database = view.databases.find((one) => one.id === id);
  const unreachablePrimaries =
    database === undefined ? [] : getTally(database).leaders.filter((one) => unreachableNodes.includes(one));
  return [
    ...unreachableNodesSteps(node, unreachableNodes, unreachablePrimaries),
    ...planDeclaredSteps(file, action, request, { excludedNodes: unreachableNodes }),
  ];
}

/**
 * Converts the steps that an action declares to plan steps for the lab's current state. Each step says with `on` where
 * it runs, e.g. on the action's node or on the other *usable* members: those that are running and connected. An action
 * on the whole lab has no node of its own, so the first usable member acts as its node, or else any running node.
 * @param leader the node to use as the leader, instead of the observed one
 * @param excludedNodes the nodes that steps with `on: others`, `on: all` or `on: peer` leave out
 * @throws LabError 'input/invalid' if a node that the action needs is not running
 */
export function planDeclaredSteps(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  { leader, excludedNodes = [] }: { readonly leader?: string; readonly excludedNodes?: readonly string[] } = {},
): readonly StepOf<'commands'>[] {
  const view = requireView(request);
  const allMembers = getStepMembers(file, view);
  const reachableMembers = {
    ...allMembers,
    usableNodes: allMembers.usableNodes.filter((one) => !excludedNodes.includes(one)),
  };
  const node =
    request.node ?? reachableMembers.usableNodes[0] ?? view.nodes.find(({ state }) => state === 'running')?.name;
  if (node === undefined) throw new LabError('input/invalid', 'No node is running.', { field: 'lab' });
  const isDown = !isNodeRunningIn(view, node);
  if (isDown && action.steps.some((step) => step.on === 'node')) refuseNotRunning(view, node);
  // If the action's node runs, the steps treat it as a usable member, even if the cluster does not list it.
  const members: StepMembers = {
    ...(isDown ? reachableMembers : withMember(reachableMembers, node)),
    leader: leader ?? (action.repairs === 'old primary' ? getOtherPrimary(file, view, node) : reachableMembers.leader),
  };
  const { id, steps } = action;
  // A promotion is planned as a switchover: it may have stopped the writes, so a cancellation waits for its end.
  const isPromotion = getActionEffect(file, action).startsWith('promotes');
  return new FileStepPlanner(file, request).plan({
    idPrefix: id,
    steps,
    nodes: [node],
    members,
    settings: request.settings,
    isNodeDown: isDown,
    isSwitchover: isPromotion,
  });
}

/**
 * Returns the primary that an old primary is to follow. The lab's leader is of no use here, because a lab in a split
 * brain has no single leader.
 * @throws LabError 'input/invalid' unless exactly one other node accepts writes
 */
function getOtherPrimary(file: RecipeFile, view: LabView, node: string): string {
  const mainDatabase = findMainDatabaseView(file, view);
  const [primary, secondPrimary] = (mainDatabase === undefined ? [] : getTally(mainDatabase).leaders).filter(
    (one) => one !== node,
  );
  if (primary !== undefined && secondPrimary === undefined) return primary;
  const reason =
    primary === undefined ? 'no other node accepts writes' : `both ${primary} and ${secondPrimary} accept writes`;
  throw new LabError('input/invalid', `${node} cannot follow, because ${reason}.`, { field: 'node' });
}

const isNodeRunningIn = (view: LabView, node: string): boolean =>
  view.nodes.some(({ name, state }) => name === node && state === 'running');

function refuseNotRunning({ name, nodes }: LabView, node: string): never {
  const isPaused = nodes.some((one) => one.name === node && one.state === 'paused');
  throw new LabError('input/invalid', `${node} is not running.`, {
    field: 'node',
    fix: quoteRemedy(name, { do: isPaused ? 'resume' : 'start', nodes: [node] }),
  });
}

/** The action that starts the stopped services of a node, and restarts those whose server is unresponsive. */
function startServicesAction(file: RecipeFile): RecipeAction {
  const listDatabasesInState = (view: LabView | null, node: string, kind: 'stopped' | 'unknown') =>
    file.databases.filter(({ id }) => {
      const databaseView = view?.databases.find((database) => database.id === id);
      return findReplica(databaseView, node)?.kind === kind;
    });
  const listStopped = (view: LabView | null, node: string) => listDatabasesInState(view, node, 'stopped');
  // A replica has the kind `unknown` if its server did not respond in time.
  const listUnresponsive = (view: LabView | null, node: string) => listDatabasesInState(view, node, 'unknown');
  return nodeAction({
    info: {
      id: startServicesId,
      title: 'Start the services',
      help: 'Starts the stopped services of this node, and restarts one whose server does not respond.',
      group: 'Services',
      parameters: canStartLoseWrites(file) ? [forceParameter] : [],
      // This is the repair for a stopped server, unless the recipe declares its own.
      ...(file.actions.some(({ repairs }) => repairs === 'server') ? {} : { repairs: 'server' }),
    },
    hasNothingToDo: ({ view, node }) => listStopped(view, node).length + listUnresponsive(view, node).length === 0,
    plan: (request): readonly Step[] => {
      const { node } = request;
      const view = requireView(request);
      if (!isNodeRunningIn(view, node)) refuseNotRunning(view, node);
      const stoppedDatabases = listStopped(view, node);
      const unresponsiveDatabases = listUnresponsive(view, node);
      const commands = [
        ...unresponsiveDatabases.flatMap(({ service }) =>
          service === null ? [] : [nodeCommand(node, 'systemctl', 'restart', service)],
        ),
        ...stoppedDatabases.flatMap(({ service }) =>
          service === null ? [] : [nodeCommand(node, 'systemctl', 'enable', '--now', service)],
        ),
        // Starts all other services that are enabled.
        nodeCommand(node, 'systemctl', 'default'),
      ];
      const startedDatabaseIds = [...stoppedDatabases, ...unresponsiveDatabases].map(({ id }) => id);
      // Fails the wait at once if the server keeps crashing, or if the node gets one of these warnings.
      const throwIfCrashing = createCrashCheck([node], ['node/removed', 'replica/lost']);
      const unmet = (latestView: LabView) => {
        throwIfCrashing(latestView);
        const downDatabase = latestView.databases.find(
          (one) => startedDatabaseIds.includes(one.id) && findReplica(one, node)?.answers !== true,
        );
        return downDatabase === undefined
          ? null
          : `${downDatabase.short}: ${findReplica(downDatabase, node)?.status ?? 'no response yet'}`;
      };
      return [
        ...buildStartGuard(file, startServicesId, request),
        commandsStep('start', `Start the services of ${node}`, [commands]),
        // `exportedCommands` is empty, so an exported shell script has no commands for this wait.
        {
          kind: 'wait',
          id: 'responds',
          title: 'Wait until its servers respond',
          timeout: 60_000,
          unmet,
          exportedCommands: [],
        },
      ];
    },
  });
}
