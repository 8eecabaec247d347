import { LabError } from '../../../../shared/errors.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Step } from '../../../core/steps/step.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { runGuard, buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import { getActionConsent, forceParameter } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import {
  psqlQueryCommand,
  asPostgres,
  awaitPostgresCommand,
  restartPostgresImmediatelyCommand,
  psqlCommand,
} from '../commands.ts';
import { readWalState, readStoppedWalState } from '../replicas/compare.ts';
import { postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import { queryWalState } from '../replicas/read-wal-state.ts';
import { describeStandbyProblem, replicationStatusCommand } from '../health-step.ts';
import { requirePostgresDatabase, requirePrimaryNode, locateServer } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { requireRunningActionNode } from './guards.ts';
import { planAutomaticReplacement, planBaseBackupReplacement, planRewindReplacement } from './replace-data.ts';
import { checkReplicationLogin, stopServersStep } from './standby-steps.ts';
import { keepSettingsCommand } from '../standby-settings.ts';
import { refuseCutSource } from '../../../core/recipes/across-cuts.ts';
import { findUnloggedLossOnPrimary } from '../unlogged.ts';
import { planIsolatedRestart } from '../../../core/recipes/isolated-restart.ts';
import { type SafeReturn, type Rejoin, quoteCopyCommand } from './rejoin-context.ts';
import { LossCheck } from './rejoin-loss-check.ts';

/** The action that brings an old primary back as a standby, or repairs a standby that does not replicate. */
export const rejoinAction = nodeAction({
  info: {
    id: 'rejoin',
    title: 'Make NODE a standby',
    help: 'Lets a server follow the current primary, even if it was a primary itself. An old primary that is stopped, paused or disconnected is brought back without taking writes. Refused if it has commits that the primary lacks. `pg_rewind` replaces only what has changed since the two diverged. If that is not possible, copy everything.',
    group: 'Roles',
    whichNode: 'The old primary, or a standby that does not replicate.',
    repairs: 'old primary',
    parameters: [
      {
        key: 'how',
        title: 'Data',
        help: 'Copying everything also works if the data is damaged or too old. It takes longer, and needs disk space for both copies.',
        type: 'choice',
        default: 'rewind',
        choices: [
          { value: 'rewind', title: 'Replace what is different (pg_rewind)' },
          { value: 'copy', title: 'Copy everything (pg_basebackup)' },
          { value: 'auto', title: 'Copy everything only if pg_rewind cannot work' },
        ],
      },
      forceParameter,
    ],
    loses: 'With Force, the writes that exist only on this node. Without it, nothing.',
  },
  plan: planRejoin,
});

const getStandbySignalPath = (actionRequest: NodeActionRequest) =>
  `${locateServer(actionRequest, actionRequest.node).dataFolder}/standby.signal`;

/**
 * Plans a rejoin, which makes the node a standby of the current primary:
 * 1. An old primary that is stopped, paused or disconnected is brought back without accepting writes (the safe return).
 * 2. A {@link LossCheck} makes sure that the node has nothing that the primary lacks.
 * 3. The node's server is stopped. If it may have accepted writes until then, the check is repeated.
 * 4. The node's data is replaced, and it starts as a standby.
 */
function planRejoin(actionRequest: NodeActionRequest): readonly Step[] {
  const rejoin = prepareRejoin(actionRequest);
  const { database, node, primary, safeReturn, kindAfterReturn, usesBaseBackup } = rejoin;
  const server = locateServer(actionRequest, node);
  const primaryServer = locateServer(actionRequest, primary);
  const isStopped = kindAfterReturn === 'stopped';
  const mayAcceptWritesUntilStop = !isStopped && kindAfterReturn !== 'standby';
  const lossCheck = new LossCheck(rejoin);
  const planReplacement = () => {
    if (usesBaseBackup) return planBaseBackupReplacement(server, primaryServer);
    if (rejoin.mayCopyInstead) return planAutomaticReplacement(server, primaryServer, () => lossCheck.rewindObstacle);
    return planRewindReplacement(server, primaryServer, { isStopped, copyCommand: quoteCopyCommand(rejoin) });
  };
  const { stepsBeforeStop, stepsAfterStop } = planReplacement();
  const compareStep = procedureStep('compare', `Check what only ${node} has`, async (operator) => {
    await checkReplicationLogin(operator, node, primaryServer);
    // `readWalState` goes by `database`, which predates the safe return and may show the server as unresponsive.
    const replicaState =
      safeReturn?.replicaKind === 'standby' ? queryWalState(operator, node) : readWalState(operator, database, node);
    return lossCheck.runBeforeStop(operator, await replicaState, kindAfterReturn);
  });
  const compareAgainStep = procedureStep('compare-again', `Check the last writes of ${node}`, async (operator) =>
    lossCheck.runAfterStop(operator, await readStoppedWalState(operator, node)),
  );
  return [
    ...(safeReturn === null ? [] : [...planChecksBeforeReturn(rejoin, lossCheck), ...safeReturn.steps]),
    compareStep,
    ...stepsBeforeStop,
    ...(isStopped ? [] : [stopServersStep(`Stop the server of ${node}`, [node])]),
    ...(mayAcceptWritesUntilStop ? [compareAgainStep] : []),
    ...stepsAfterStop,
    reportApplyDelayStep(node),
    waitForReplicationStep(database, node, primary),
  ];
}

/** Collects the facts about a rejoin. @throws LabError if the node cannot rejoin */
function prepareRejoin(actionRequest: NodeActionRequest): Rejoin {
  const database = requirePostgresDatabase(actionRequest);
  const safeReturn = planSafeReturn(actionRequest, database);
  const node = safeReturn === null ? requireRunningActionNode(actionRequest) : actionRequest.node;
  const primary = requirePrimaryToFollow(database, node);
  // The node could not replicate over a cut link.
  refuseCutSource(actionRequest.request.name, database, node, primary);
  const initialKind = findReplica(database, node)?.kind;
  const kindAfterReturn = safeReturn?.replicaKind ?? initialKind;
  if (kindAfterReturn === 'none')
    throw new LabError('input/invalid', `${node} has no replica of the database.`, {
      field: 'node',
      fix: 'Finish the lab.',
    });
  return {
    actionRequest,
    database,
    node,
    primary,
    safeReturn,
    initialKind,
    kindAfterReturn,
    isUnresponsive: !respondsWithRole(database, node),
    usesBaseBackup: actionRequest.settings['how'] === 'copy',
    mayCopyInstead: actionRequest.settings['how'] === 'auto',
  };
}

/**
 * Plans the checks that precede a safe return. The return restarts the old primary as a standby, which empties its
 * unlogged tables: they are never replicated, so no other node has their rows.
 */
function planChecksBeforeReturn(rejoin: Rejoin, lossCheck: LossCheck): readonly Step[] {
  const { actionRequest, database, node, initialKind, isUnresponsive, usesBaseBackup } = rejoin;
  const steps: Step[] = [];
  // A primary that still runs can be queried, so it gets the whole check.
  if (initialKind === 'active')
    steps.push(
      procedureStep('compare-apart', `Check what only ${node} has`, async (operator) =>
        lossCheck.runBeforeStop(operator, await queryWalState(operator, node), initialKind),
      ),
    );
  // On an unresponsive one, the guard finds unlogged tables by their files.
  if (isUnresponsive)
    steps.push(
      ...buildGuardSteps(
        'unlogged',
        {
          changes: [{ kind: 'demote', database, node }],
          comparer: postgresReplicaComparer,
          consent: getActionConsent('rejoin', actionRequest, usesBaseBackup ? { how: 'copy' } : {}),
        },
        `Check that ${node} has no unlogged tables`,
      ),
    );
  return steps;
}

function reportApplyDelayStep(node: string): Step {
  return procedureStep('delay', `Check whether ${node} applies changes late`, async (operator) => {
    const delay = await operator.run(psqlQueryCommand(node, 'SHOW recovery_min_apply_delay'));
    return delay === '0' ? '' : `${node} applies changes ${delay} late (recovery_min_apply_delay).`;
  });
}

function waitForReplicationStep(database: DatabaseView, node: string, primary: string): Step {
  return {
    kind: 'wait',
    id: 'settled',
    title: `Wait until ${node} replicates`,
    node,
    timeout: 60_000,
    unmet: (view) => {
      const observed = view.databases.find(({ id }) => id === database.id);
      return observed === undefined ? 'PostgreSQL is not observed' : describeStandbyProblem(observed, node);
    },
    exportedCommands: [replicationStatusCommand(primary)],
  };
}

/**
 * Returns the primary that `node` is to follow. If `node` is one of two primaries in a split brain, that is the other
 * one.
 * @throws LabError 'input/invalid' with field `node`
 */
export function requirePrimaryToFollow(database: DatabaseView, node: string): string {
  const { leaders } = getQuorum(database);
  const [otherPrimary, ...furtherPrimaries] = leaders.filter((leader) => leader !== node);
  if (otherPrimary !== undefined && furtherPrimaries.length === 0) return otherPrimary;
  const isOnlyPrimary = leaders.length === 1 && leaders[0] === node;
  if (isOnlyPrimary)
    throw new LabError('input/invalid', `${node} is the only primary.`, {
      field: 'node',
      fix: 'Promote a standby instead. This node then follows it.',
    });
  return requirePrimaryNode(database);
}

/**
 * Plans the return of an old primary that is stopped, paused or disconnected, or returns null for any other node. These
 * steps erase none of its commits.
 */
function planSafeReturn(actionRequest: NodeActionRequest, database: DatabaseView): SafeReturn | null {
  const { node } = actionRequest;
  // The node gets an empty `standby.signal`, so that PostgreSQL starts as a standby. The file is writable for all,
  // because the engine creates it as root and pg_rewind writes it again as postgres.
  const isolatedRestart = planIsolatedRestart(actionRequest, [database], {
    file: { path: getStandbySignalPath(actionRequest), mode: 0o666, edit: () => '' },
  });
  if (isolatedRestart === null) return null;
  // The `wake` steps leave the node running but disconnected. `startsServers` is true if they start the node for that,
  // and false if it was running already.
  const { wake, reconnectStep, startsServers } = isolatedRestart;
  const staysStopped = !startsServers && findReplica(database, node)?.kind === 'stopped';
  if (staysStopped) return { steps: [...wake, reconnectStep], replicaKind: 'stopped' };
  const blockWritesStep = buildBlockWritesStep(actionRequest, database, startsServers);
  return { steps: [...wake, blockWritesStep, reconnectStep], replicaKind: 'standby' };
}

/**
 * Builds the step that makes sure that a disconnected old primary runs as a standby. A server that is still a primary
 * gets `standby.signal` and a restart, which empties its unlogged tables.
 * @param wasJustStarted whether the steps before this one have started the node
 */
function buildBlockWritesStep(actionRequest: NodeActionRequest, database: DatabaseView, wasJustStarted: boolean): Step {
  const { node } = actionRequest;
  return procedureStep('hold', `Refuse writes on ${node}`, async (operator) => {
    if (wasJustStarted) await operator.run(awaitPostgresCommand(node));
    const canQuery = wasJustStarted || respondsWithRole(database, node);
    const isStandby = canQuery && (await operator.run(psqlQueryCommand(node, 'SELECT pg_is_in_recovery()'))) === 't';
    if (!isStandby) {
      // A server that was down could not be queried for its unlogged tables until now.
      if (wasJustStarted)
        await runGuard(operator, {
          changes: [{ kind: 'demote', database, node }],
          comparer: {
            ...postgresReplicaComparer,
            findUnreplicatedData: () => findUnloggedLossOnPrimary(operator, node),
          },
          consent: getActionConsent('rejoin', actionRequest),
        });
      await operator.run(asPostgres(node, 'touch', getStandbySignalPath(actionRequest)));
      await operator.run(restartPostgresImmediatelyCommand(node));
    }
    // Forget any server that this one replicated from earlier. After the reconnect, that server could otherwise send it
    // a timeline with which it could not start again.
    await operator.run(keepSettingsCommand(locateServer(actionRequest, node)));
    await operator.run(psqlCommand(node, 'ALTER SYSTEM RESET primary_conninfo', 'SELECT pg_reload_conf()'));
    return `${node} can only be read.`;
  });
}
