import { LabError } from '../../../../shared/errors.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ReplicaKind } from '../../../../shared/model/replica.ts';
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
  restartPostgresImmediatelyCommand,
  psqlCommand,
} from '../commands.ts';
import { describeCommitLoss, readWalState, readStoppedWalState } from '../replicas/compare.ts';
import { postgresReplicaComparer } from '../replicas/replica-comparer.ts';
import type { WalState } from '../replicas/history.ts';
import { queryWalState, type LiveWalState } from '../replicas/read-wal-state.ts';
import { describeStandbyProblem, replicationStatusCommand } from '../health-step.ts';
import { requirePostgresDatabase, requirePrimaryNode, locateServer } from '../server-state.ts';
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

const getStandbySignalPath = (actionRequest: NodeActionRequest) =>
  `${locateServer(actionRequest, actionRequest.node).dataFolder}/standby.signal`;

/**
 * The steps that bring back an old primary which is stopped, paused or disconnected, without letting it accept writes.
 */
interface SafeReturn {
  readonly steps: readonly Step[];
  /** The state of the old primary's server after these steps. */
  readonly replicaKind: 'standby' | 'stopped';
}

/** The facts about one rejoin, as they are known when it is planned. */
interface Rejoin {
  readonly actionRequest: NodeActionRequest;
  readonly database: DatabaseView;
  /** The node that is to become a standby. */
  readonly node: string;
  /** The node that it is to follow. */
  readonly primary: string;
  /** Null if the node need not be brought back. */
  readonly safeReturn: SafeReturn | null;
  /** The state of the node's replica now, e.g. `active` (a primary), `standby`, `stopped` or `none` (no data). */
  readonly initialKind: ReplicaKind | undefined;
  /** That state after the safe return. Without a safe return, it is `initialKind`. */
  readonly kindAfterReturn: ReplicaKind | undefined;
  /** Whether the node's server does not respond, or does not know its role. */
  readonly isUnresponsive: boolean;
  /** Whether the user chose to copy everything with `pg_basebackup`, instead of running `pg_rewind`. */
  readonly usesBaseBackup: boolean;
}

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
  const { stepsBeforeStop, stepsAfterStop } = usesBaseBackup
    ? planBaseBackupReplacement(server, primaryServer)
    : planRewindReplacement(server, primaryServer, { isStopped, copyCommand: quoteCopyCommand(rejoin) });
  const lossCheck = new LossCheck(rejoin);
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
    checkReplicationSettingsStep(node, primary),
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
  };
}

/** Returns the command that repeats this rejoin with a full copy, which is advised if `pg_rewind` cannot do it. */
function quoteCopyCommand({ actionRequest, node }: Rejoin): string {
  const settings = { how: 'copy', ...(actionRequest.settings['force'] === true ? { force: true } : {}) };
  return quoteRemedy(actionRequest.request.name, { do: 'action', action: 'rejoin', node, settings });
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

/** What a {@link LossCheck} has found, as input for the guard. */
interface LossFindings {
  /** Describes the node's extra commits, or is null if it has none. */
  readonly extraCommitsText: string | null;
  /** Whether the guard also looks for unlogged tables, which a primary loses when it is demoted. */
  readonly checksUnloggedTables: boolean;
  /** Whether the command that a refusal suggests must copy everything. */
  readonly needsFullCopy: boolean;
  /** Whether the safe return has left the server running as a standby, which a refusal mentions. */
  readonly hasReturnedAsStandby: boolean;
}

/**
 * Checks that a rejoin loses no data, unless the user forces it. *Extra commits* are those that the node has and the
 * primary lacks. They are *harmless* if they change no user data, e.g. those of test clients. One rejoin can run the
 * check several times, and later checks build on the earlier ones. Each returns the result text of its step.
 */
class LossCheck {
  /**
   * The description of the extra commits that were found harmless. It includes their number, so it stops matching after
   * any further commit.
   */
  #harmlessCommitsText: string | null = null;
  /** The state of the node's write-ahead log (WAL) when the node last had nothing to lose. */
  #lastSafeState: WalState | null = null;

  constructor(private readonly rejoin: Rejoin) {}

  /**
   * Checks the node before the rejoin stops its server. Also fails if `pg_rewind` is chosen but could not repair it.
   * @param replicaState null if the node's data cannot be read
   * @param currentKind the state of the node's replica at the time of this check
   */
  async runBeforeStop(
    operator: Operator,
    replicaState: WalState | null,
    currentKind: ReplicaKind | undefined,
  ): Promise<string> {
    const { node, primary, safeReturn, isUnresponsive, usesBaseBackup } = this.rejoin;
    const primaryState = await queryWalState(operator, primary);
    const extraCommitsText = await describeCommitLoss(operator, node, replicaState, primaryState);
    if (extraCommitsText !== null && (await this.#areExtraCommitsHarmless(operator, replicaState, primaryState)))
      this.#harmlessCommitsText = extraCommitsText;
    if (this.#hasNothingToLose(extraCommitsText)) this.#lastSafeState = replicaState;
    const rewindObstacle = usesBaseBackup ? null : await findRewindObstacle(operator, replicaState, primaryState);
    // The role of an unresponsive server is unknown, unless a safe return has settled it.
    const mayStillBePrimary = currentKind === 'active' || (isUnresponsive && safeReturn === null);
    const resultText = await this.#runGuard(operator, {
      extraCommitsText,
      checksUnloggedTables: mayStillBePrimary,
      needsFullCopy: usesBaseBackup || rewindObstacle !== null,
      hasReturnedAsStandby: safeReturn !== null && currentKind === 'standby',
    });
    if (rewindObstacle !== null)
      throw new LabError('input/invalid', `pg_rewind cannot repair ${node}: ${rewindObstacle}.`, {
        fix: quoteCopyCommand(this.rejoin),
      });
    return resultText;
  }

  /** Checks the node again after its server has stopped, for the commits that it made since the previous check. */
  async runAfterStop(operator: Operator, replicaState: WalState | null): Promise<string> {
    const { node, primary, usesBaseBackup } = this.rejoin;
    const primaryState = await queryWalState(operator, primary);
    const extraCommitsText = await describeCommitLoss(operator, node, replicaState, primaryState);
    if (this.#hasNothingToLose(extraCommitsText)) this.#lastSafeState = replicaState;
    // Autovacuum may have committed an ANALYZE since the previous check, which is harmless too.
    else if (await hasOnlyAnalyzed(operator, this.#lastSafeState, replicaState))
      this.#harmlessCommitsText = extraCommitsText;
    return this.#runGuard(operator, {
      extraCommitsText,
      checksUnloggedTables: false,
      needsFullCopy: usesBaseBackup,
      hasReturnedAsStandby: false,
    });
  }

  #hasNothingToLose(extraCommitsText: string | null): boolean {
    return extraCommitsText === null || extraCommitsText === this.#harmlessCommitsText;
  }

  /**
   * Whether the node has changed no user table since its history forked from the primary's, and both have the same data
   * apart from the rows of test clients. That takes queries, so it is false for a stopped server.
   */
  async #areExtraCommitsHarmless(
    operator: Operator,
    replicaState: WalState | null,
    primaryState: LiveWalState,
  ): Promise<boolean> {
    const { node, primary, kindAfterReturn } = this.rejoin;
    if (kindAfterReturn === 'stopped') return false;
    if (await mayHaveWrittenSinceFork(operator, replicaState, primaryState)) return false;
    const pair = { source: node, survivor: primary };
    return (await hasOnlyTestRows(computeDataDigest, operator, pair, /* digestBeforeFault */ null)) === true;
  }

  /** Runs the guard, which throws if data would be lost without `force`. Returns the result text of the step. */
  async #runGuard(operator: Operator, findings: LossFindings): Promise<string> {
    const { actionRequest, database, node, primary, isUnresponsive } = this.rejoin;
    const { extraCommitsText, checksUnloggedTables, needsFullCopy, hasReturnedAsStandby } = findings;
    const demotion = { kind: 'demote', database, node } as const;
    const readOnlyNote = hasReturnedAsStandby ? `${node} runs again, and can only be read. ` : '';
    const acceptedLosses = await runGuard(operator, {
      changes: [
        { kind: 'replace', database, source: node, survivor: primary },
        ...(checksUnloggedTables ? [demotion] : []),
      ],
      comparer: {
        ...postgresReplicaComparer,
        // The commits have been compared already, so the guard only gets the result.
        findMissingWrites: () => Promise.resolve(this.#hasNothingToLose(extraCommitsText) ? null : extraCommitsText),
      },
      consent: getActionConsent('rejoin', actionRequest, needsFullCopy ? { how: 'copy' } : {}),
      // A refusal advises a dump, unless it concerns unlogged tables on a server that `pg_dump` cannot reach.
      advice: (losingChanges) =>
        isUnresponsive && losingChanges.includes(demotion)
          ? null
          : `${readOnlyNote}Save them first, e.g. with \`pg_dump\` on ${node}.`,
    });
    const whatPrimaryHas =
      extraCommitsText === null ? `every commit of ${node}` : `all data of ${node}, apart from rows of test clients`;
    return acceptedLosses ?? `${primary} has ${whatPrimaryHas}.`;
  }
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
    await operator.run(psqlCommand(node, 'ALTER SYSTEM RESET primary_conninfo', 'SELECT pg_reload_conf()'));
    return `${node} can only be read.`;
  });
}
