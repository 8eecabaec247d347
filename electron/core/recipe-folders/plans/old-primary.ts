import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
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
 * guard and the action's steps, with the node's writes blocked meanwhile.
 * Without a failover manager, an old primary that is down would start as a primary again. It therefore gets an
 * *isolated start*, so that no client can write to it:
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
  // A recipe only has `promote` if no failover manager promotes its followers.
  const hasManualFailover = promote !== null;
  // The kind `stopped` means that the node runs, but its server does not.
  const isServiceStopped =
    service !== null && findReplica(findMainDatabaseView(recipeFile, view), node)?.kind === 'stopped';
  // `isolatedStart.wake` disconnects and starts the node, and `reconnectStep` ends the isolation. `planIsolatedRestart`
  // returns null if the node is in service, or cannot return as a primary.
  const isolatedStart = hasManualFailover
    ? planIsolatedRestart({ ...request, node }, [findMainDatabaseView(recipeFile, view)], {
        isServerDown: isServiceStopped,
      })
    : null;
  if (isolatedStart === null) {
    const { guard, steps } = planAction(request);
    return withWritesHeld(recipeFile, request, [...guard, ...steps]);
  }

  const requestAfterStart = { ...request, view: predictViewAfterStart(view, node) };
  const { guard, steps } = planAction(requestAfterStart);
  const { waitForServerStep, guardUnlessFollower } = planRoleCheck(recipeFile, node, guard);
  return [
    ...isolatedStart.wake,
    ...(isServiceStopped ? [startServiceStep(node, service)] : []),
    waitForServerStep,
    ...withWritesHeld(recipeFile, requestAfterStart, [...guardUnlessFollower, ...steps]),
    waitForReplicaStep(recipeFile, node, {
      id: 'demoted',
      title: `Wait until ${node} accepts no writes`,
      isMet: (database) => findReplica(database, node)?.leads === false,
    }),
    isolatedStart.reconnectStep,
  ];
}

/**
 * Plans the wait until the node's server responds, and makes the guard depend on the role that it then reports. The
 * role of a node that was never seen running is unknown at planning time. If it turns out to follow the primary, it has
 * no writes of its own, so the guard is skipped.
 */
function planRoleCheck(
  recipeFile: RecipeFile,
  node: string,
  guard: readonly GuardStep[],
): { readonly waitForServerStep: StepOf<'wait'>; readonly guardUnlessFollower: readonly GuardStep[] } {
  // Set while the plan runs: at the end of the wait, and so before the guard.
  let isFollower = false;
  const waitForServerStep: StepOf<'wait'> = {
    ...waitForReplicaStep(recipeFile, node, {
      id: 'awake',
      title: `Wait until the server of ${node} responds`,
      isMet: (database) => respondsWithRole(database, node),
    }),
    // Called with the view that ends the wait.
    describeResult: (view) => {
      const database = findMainDatabaseView(recipeFile, view);
      isFollower = database !== undefined && followsPrimary(database, node);
      return findReplica(database, node)?.role ?? '';
    },
  };
  const guardUnlessFollower = guard.map((step): GuardStep => ({
    ...step,
    run: async (operator, task) => (isFollower ? `${node} was not a primary.` : step.run(operator, task)),
  }));
  return { waitForServerStep, guardUnlessFollower };
}

/** Whether the node's server is a follower, and the node from which it replicates (`sync.node`) is a primary. */
function followsPrimary(database: DatabaseView, node: string): boolean {
  const replica = findReplica(database, node);
  return replica?.leads === false && getTally(database).leaders.includes(replica.sync?.node ?? '');
}

/** Starts a service. If the run fails, the service is stopped again, so that no second primary is left running. */
const startServiceStep = (node: string, service: string): Step =>
  commandsStep('service', `Start ${service}`, [[nodeCommand(node, 'systemctl', 'start', service)]], {
    undo: [nodeCommand(node, 'systemctl', 'stop', service)],
    undoesWithoutAsking: true,
  });

interface ReplicaWait {
  readonly id: string;
  readonly title: string;
  readonly isMet: (mainDatabase: DatabaseView | undefined) => boolean;
}

/** Waits for a state of the recipe's main database, and meanwhile shows the status of the node's replica. */
function waitForReplicaStep(recipeFile: RecipeFile, node: string, { id, title, isMet }: ReplicaWait): StepOf<'wait'> {
  return {
    kind: 'wait',
    id,
    title,
    timeout: 60_000,
    unmet: (view) => {
      const database = findMainDatabaseView(recipeFile, view);
      const replica = findReplica(database, node);
      return isMet(database) ? null : `${node}: ${replica?.status ?? replica?.role ?? 'no response yet'}`;
    },
    exportedCommands: [],
  };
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
