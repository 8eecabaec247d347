import { LabError } from '../../../../shared/errors.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { Operator, Step } from '../../../core/steps/step.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { runGuard, buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import { getActionConsent, forceParameter } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import {
  psqlQueryCommand,
  asPostgres,
  awaitPostgresCommand,
  postgresDataFolder,
  restartPostgresImmediatelyCommand,
  psqlCommand,
} from '../commands.ts';
import { describeCommitLoss, readWalState, readStoppedWalState } from '../replicas/compare.ts';
import { postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import type { WalState } from '../replicas/history.ts';
import { queryWalState } from '../replicas/read-wal-state.ts';
import { describeStandbyProblem, replicationStatusCommand } from '../health-step.ts';
import { requirePostgresDatabase, getNodeHostAddress, requirePrimaryNode } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { requireRunningActionNode } from './guards.ts';
import { planBaseBackupReplacement, planRewindReplacement, findRewindObstacle } from './replace-data.ts';
import { checkReplicationLogin, ensureReplicationSlot, stopServersStep } from './standby-steps.ts';
import { refuseCutSource } from '../../../core/recipes/across-cuts.ts';
import { hasOnlyTestRows } from '../../../core/recipes/guard/test-rows.ts';
import { computeDataDigest, hasOnlyAnalyzed, mayHaveWrittenSinceFork } from '../user-data.ts';
import { findUnloggedLossOnPrimary } from '../unlogged.ts';
import { planIsolatedRestart } from '../../../core/recipes/isolated-restart.ts';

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
        ],
      },
      forceParameter,
    ],
    loses: 'With Force, the writes that exist only on this node. Without it, nothing.',
  },
  plan: planRejoin,
});

const standbySignalPath = `${postgresDataFolder}/standby.signal`;

/**
 * The steps that bring back an old primary which is stopped, paused or disconnected, without letting it accept writes.
 */
interface SafeReturn {
  readonly steps: readonly Step[];
  /** The state of the old primary's server after these steps. */
  readonly replicaKind: 'standby' | 'stopped';
}

/**
 * Plans a rejoin, which makes the node a standby of the current primary:
 * 1. An old primary that is stopped, paused or disconnected is brought back without accepting writes (the safe return).
 * 2. A comparison checks that the node has nothing that the primary lacks.
 * 3. Its server is stopped, and the comparison is repeated for its last writes.
 * 4. Its data is replaced, and it starts as a standby.
 */
function planRejoin(actionRequest: NodeActionRequest): readonly Step[] {
  const database = requirePostgresDatabase(actionRequest);
  const safeReturn = planSafeReturn(actionRequest, database);
  const node = safeReturn === null ? requireRunningActionNode(actionRequest) : actionRequest.node;
  const primary = requirePrimaryToFollow(database, node);
  refuseCutSource(actionRequest.request.name, database, node, primary);
  const primaryHost = getNodeHostAddress(actionRequest, primary);
  // A replica's kind is `active` (a primary), `standby`, `stopped`, or `none` (no data), among others.
  const initialKind = findReplica(database, node)?.kind;
  const kindAfterReturn = safeReturn?.replicaKind ?? initialKind;
  if (kindAfterReturn === 'none')
    throw new LabError('input/invalid', `${node} has no replica of the database.`, {
      field: 'node',
      fix: 'Finish the lab.',
    });
  const isStopped = kindAfterReturn === 'stopped';
  const usesBaseBackup = actionRequest.settings['how'] === 'copy';
  // The command for a rejoin with a full copy, which is advised if `pg_rewind` cannot repair the node.
  const copySettings = { how: 'copy', ...(actionRequest.settings['force'] === true ? { force: true } : {}) };
  const copyCommand = quoteRemedy(actionRequest.request.name, {
    do: 'action',
    action: 'rejoin',
    node,
    settings: copySettings,
  });
  const { stepsBeforeStop, stepsAfterStop } = usesBaseBackup
    ? planBaseBackupReplacement(node, primaryHost)
    : planRewindReplacement(node, primaryHost, { isStopped, copyCommand });

  const isUnresponsive = !respondsWithRole(database, node);
  const demotion = { kind: 'demote', database, node } as const;
  // The node's extra commits are those that the primary lacks. This holds their description once they have been found
  // harmless, i.e. they change no user data. The description includes the number of commits, so it stops matching after
  // any further commit.
  let harmlessCommitsText: string | null = null;
  // The state of the node's replica when it last had nothing to lose.
  let lastSafeState: WalState | null = null;

  // Compares the node with the primary, and returns the step's result text:
  // 1. Finds the node's extra commits, and checks whether they are harmless.
  // 2. Runs the guard, which fails without `force` if other commits or unlogged tables would be lost.
  // 3. Before the stop, and unless everything is to be copied, fails if `pg_rewind` could not repair the node.
  async function compareWithPrimary(
    operator: Operator,
    replicaState: WalState | null,
    moment: 'before-stop' | 'after-stop',
    kindAtCheck = kindAfterReturn,
  ): Promise<string> {
    const isBeforeStop = moment === 'before-stop';
    const primaryState = await queryWalState(operator, primary);
    const extraCommitsText = await describeCommitLoss(operator, node, replicaState, primaryState);
    const pair = { source: node, survivor: primary };
    const mayBeHarmless =
      extraCommitsText !== null &&
      isBeforeStop &&
      !isStopped &&
      !(await mayHaveWrittenSinceFork(operator, replicaState, primaryState));
    if (
      mayBeHarmless &&
      (await hasOnlyTestRows(computeDataDigest, operator, pair, /* digestBeforeFault */ null)) === true
    )
      harmlessCommitsText = extraCommitsText;
    const hasNothingToLose = extraCommitsText === null || extraCommitsText === harmlessCommitsText;
    if (hasNothingToLose) lastSafeState = replicaState;
    // Autovacuum may have committed an ANALYZE since the previous check, which is no loss either.
    else if (!isBeforeStop && (await hasOnlyAnalyzed(operator, lastSafeState, replicaState)))
      harmlessCommitsText = extraCommitsText;
    const mayStillBePrimary = kindAtCheck === 'active' || (isUnresponsive && safeReturn === null);
    const rewindObstacle =
      isBeforeStop && !usesBaseBackup ? await findRewindObstacle(operator, replicaState, primaryState) : null;
    const readOnlyNote =
      safeReturn !== null && kindAtCheck === 'standby' ? `${node} runs again, and can only be read. ` : '';
    const acceptedLosses = await runGuard(operator, {
      changes: [
        { kind: 'replace', database, source: node, survivor: primary },
        // A demotion empties the unlogged tables, so the guard looks for those too.
        ...(isBeforeStop && mayStillBePrimary ? [demotion] : []),
      ],
      comparer: {
        ...postgresReplicaComparer,
        findMissingWrites: () => Promise.resolve(extraCommitsText === harmlessCommitsText ? null : extraCommitsText),
      },
      consent: getActionConsent(
        'rejoin',
        actionRequest,
        usesBaseBackup || rewindObstacle !== null ? { how: 'copy' } : {},
      ),
      // A refusal advises a dump, unless it concerns unlogged tables on a server that `pg_dump` cannot reach.
      advice: (losingChanges) =>
        isUnresponsive && losingChanges.includes(demotion)
          ? null
          : `${readOnlyNote}Save them first, e.g. with \`pg_dump\` on ${node}.`,
    });
    if (rewindObstacle !== null)
      throw new LabError('input/invalid', `pg_rewind cannot repair ${node}: ${rewindObstacle}.`, { fix: copyCommand });
    const whatPrimaryHas =
      extraCommitsText === null ? `every commit of ${node}` : `all data of ${node}, apart from rows of test clients`;
    return acceptedLosses ?? `${primary} has ${whatPrimaryHas}.`;
  }

  return [
    // Compare a running old primary before it is brought back, because its restart empties the unlogged tables.
    ...(safeReturn !== null && initialKind === 'active'
      ? [
          procedureStep('compare-apart', `Check what only ${node} has`, async (operator) =>
            compareWithPrimary(operator, await queryWalState(operator, node), 'before-stop', initialKind),
          ),
        ]
      : []),
    // The restart also threatens the unlogged tables of an unresponsive old primary. Those are found by their files.
    ...(safeReturn !== null && isUnresponsive
      ? buildGuardSteps(
          'unlogged',
          {
            changes: [demotion],
            comparer: postgresReplicaComparer,
            consent: getActionConsent('rejoin', actionRequest, usesBaseBackup ? { how: 'copy' } : {}),
          },
          `Check that ${node} has no unlogged tables`,
        )
      : []),
    ...(safeReturn?.steps ?? []),
    procedureStep('compare', `Check what only ${node} has`, async (operator) => {
      await checkReplicationLogin(operator, node, primary, primaryHost);
      const replicaState =
        safeReturn?.replicaKind === 'standby' ? queryWalState(operator, node) : readWalState(operator, database, node);
      return compareWithPrimary(operator, await replicaState, 'before-stop');
    }),
    ...stepsBeforeStop,
    ...(isStopped ? [] : [stopServersStep(`Stop the server of ${node}`, [node])]),
    // Compare again after the stop, because a primary accepts writes until then.
    ...(isStopped || kindAfterReturn === 'standby'
      ? []
      : [
          procedureStep('compare-again', `Check the last writes of ${node}`, async (operator) =>
            compareWithPrimary(operator, await readStoppedWalState(operator, node), 'after-stop'),
          ),
        ]),
    ...stepsAfterStop,
    checkReplicationSettingsStep(node, primary),
    waitForReplicationStep(database, node, primary),
  ];
}

/**
 * Returns the step that makes sure that the primary has the standby's replication slot, and reports any apply delay.
 */
function checkReplicationSettingsStep(node: string, primary: string): Step {
  return procedureStep('slot', `Check the settings that ${node} got from ${primary}`, async (operator) => {
    const slot = await ensureReplicationSlot(operator, node, primary);
    const delay = await operator.run(psqlQueryCommand(node, 'SHOW recovery_min_apply_delay'));
    return [
      ...(slot === null ? [] : [`${primary} has the slot ${slot}.`]),
      ...(delay === '0' ? [] : [`${node} applies changes ${delay} late (recovery_min_apply_delay).`]),
    ].join(' ');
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
  // The node gets an empty `standby.signal`, so that it starts as a standby. The file is writable for all, because the
  // engine creates it as root and pg_rewind writes it again as postgres.
  const isolatedRestart = planIsolatedRestart(actionRequest, [database], {
    file: { path: standbySignalPath, mode: 0o666, edit: () => '' },
  });
  // `startsServers` is true if the node is started, rather than resumed or left running. If it is not, a stopped server
  // stays stopped, and so accepts no writes.
  if (isolatedRestart === null) return null;
  if (!isolatedRestart.startsServers && findReplica(database, node)?.kind === 'stopped')
    return { steps: [...isolatedRestart.wake, isolatedRestart.reconnectStep], replicaKind: 'stopped' };
  // Makes sure that the server runs as a standby before it is reconnected. A server that is still a primary gets
  // `standby.signal` and a restart, which empties its unlogged tables.
  const blockWritesStep = procedureStep('hold', `Refuse writes on ${node}`, async (operator) => {
    if (isolatedRestart.startsServers) await operator.run(awaitPostgresCommand(node));
    const canQuery = isolatedRestart.startsServers || respondsWithRole(database, node);
    const isStandby = canQuery && (await operator.run(psqlQueryCommand(node, 'SELECT pg_is_in_recovery()'))) === 't';
    if (!isStandby) {
      if (isolatedRestart.startsServers)
        await runGuard(operator, {
          changes: [{ kind: 'demote', database, node }],
          comparer: {
            ...postgresReplicaComparer,
            findUnreplicatedData: () => findUnloggedLossOnPrimary(operator, node),
          },
          consent: getActionConsent('rejoin', actionRequest),
        });
      await operator.run(asPostgres(node, 'touch', standbySignalPath));
      await operator.run(restartPostgresImmediatelyCommand(node));
    }
    // Clear the connection to the previous primary. That primary could otherwise send this server a timeline with which
    // this server could not start again.
    await operator.run(psqlCommand(node, 'ALTER SYSTEM RESET primary_conninfo', 'SELECT pg_reload_conf()'));
    return `${node} can only be read.`;
  });
  return { steps: [...isolatedRestart.wake, blockWritesStep, isolatedRestart.reconnectStep], replicaKind: 'standby' };
}
