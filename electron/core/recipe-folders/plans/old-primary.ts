import { hasElections } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { planIsolatedRestart } from '../../recipes/isolated-restart.ts';
import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import type { GuardStep } from '../../recipes/guard/guard.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { findReplica, respondsWithRole } from '../../recipes/manual-promotion.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import { getMainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { findMainDatabaseView } from './members.ts';
import { withWritesHeld } from './hold-writes.ts';

/**
 * Plans an action with `repairs: old primary`, which makes a former primary follow the new one. Usually the plan is the
 * guard and the action's steps, with the node's writes blocked meanwhile. With manual failover, a node that is down
 * gets an isolated start instead, so that no client can write to it:
 * 1. Start the node and its server, disconnected from the network.
 * 2. Run the guard and the action's steps.
 * 3. Wait until the node is no longer a primary, and reconnect it.
 * @param planAction returns the action's own steps, and the guard that precedes them
 */
export function planOldPrimaryRejoin(
  recipeFile: RecipeFile,
  request: ActionRequest,
  planAction: (request: ActionRequest) => { readonly guard: readonly GuardStep[]; readonly steps: readonly Step[] },
): readonly Step[] {
  const view = requireView(request);
  const node = request.node ?? '';
  const { promote, service } = getMainDatabase(recipeFile);
  const hasManualFailover = promote !== null;
  const isServiceStopped =
    service !== null && findReplica(findMainDatabaseView(recipeFile, view), node)?.kind === 'stopped';
  // Has the steps that start the node while it is disconnected, and that reconnect it. Also null if the node is not
  // down, or cannot return as a primary.
  const isolatedStart = hasManualFailover
    ? planIsolatedRestart({ ...request, node }, [findMainDatabaseView(recipeFile, view)], {
        isServerDown: isServiceStopped,
      })
    : null;
  const requestAfterStart = isolatedStart === null ? request : { ...request, view: predictViewAfterStart(view, node) };
  const { guard, steps } = planAction(requestAfterStart);
  if (isolatedStart === null) return withWritesHeld(recipeFile, requestAfterStart, [...guard, ...steps]);
  const buildWaitStep = (id: string, title: string, isMet: (latestView: LabView) => boolean): StepOf<'wait'> => ({
    kind: 'wait',
    id,
    title,
    timeout: 60_000,
    unmet: (latestView) => {
      const replica = findReplica(findMainDatabaseView(recipeFile, latestView), node);
      return isMet(latestView) ? null : `${node}: ${replica?.status ?? replica?.role ?? 'no response yet'}`;
    },
    exportedCommands: [],
  });
  // The role of a node that was never seen running is known only once it has started. If it turns out to follow the
  // primary, it has no writes of its own, so the guard is skipped.
  let isFollower = false;
  // Sets `isFollower` from the view in which the server first responds. The returned role is shown as the step's
  // result.
  const recordRole = (latestView: LabView) => {
    const mainDatabase = findMainDatabaseView(recipeFile, latestView);
    const replica = findReplica(mainDatabase, node);
    isFollower =
      mainDatabase !== undefined &&
      replica?.leads === false &&
      getTally(mainDatabase).leaders.includes(replica.sync?.node ?? '');
    return replica?.role ?? '';
  };
  const skipIfFollower = (step: GuardStep): GuardStep => ({
    ...step,
    run: async (operator, task) => (isFollower ? `${node} was not a primary.` : step.run(operator, task)),
  });
  return [
    ...isolatedStart.wake,
    ...(isServiceStopped
      ? [
          commandsStep('service', `Start ${service}`, [[nodeCommand(node, 'systemctl', 'start', service)]], {
            undo: [nodeCommand(node, 'systemctl', 'stop', service)],
            undoesWithoutAsking: true,
          }),
        ]
      : []),
    {
      ...buildWaitStep('awake', `Wait until the server of ${node} responds`, (latestView) =>
        respondsWithRole(findMainDatabaseView(recipeFile, latestView), node),
      ),
      describeResult: recordRole,
    },
    ...withWritesHeld(recipeFile, requestAfterStart, [...guard.map(skipIfFollower), ...steps]),
    buildWaitStep(
      'demoted',
      `Wait until ${node} accepts no writes`,
      (latestView) => findReplica(findMainDatabaseView(recipeFile, latestView), node)?.leads === false,
    ),
    isolatedStart.reconnectStep,
  ];
}

/**
 * Predicts the lab's view once the node is running but cut, for planning the steps after its start. In databases
 * without elections, it assumes the worst case: that the node's server is a primary.
 */
function predictViewAfterStart(view: LabView, node: string): LabView {
  const cutPrimaryFields = { kind: 'active', answers: true, leads: true, cut: true } as const;
  return {
    ...view,
    nodes: view.nodes.map((one) => (one.name === node ? { ...one, state: 'running', cut: true } : one)),
    databases: view.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((one) =>
        one.node === node && !hasElections(database) ? { ...one, ...cutPrimaryFields } : one,
      ),
    })),
  };
}
