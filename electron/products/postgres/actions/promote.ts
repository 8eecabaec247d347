import { LabError } from '../../../../shared/errors.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { isCutFrom, type Replica } from '../../../../shared/model/replica.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { wasPrimary } from '../../../core/recipes/guard/promotion.ts';
import { forceParameter } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import {
  asPostgres,
  killPostgresCommand,
  promotePostgresCommand,
  restartPostgresImmediatelyCommand,
  rewindCommand,
  psqlCommand,
  type PostgresServer,
} from '../commands.ts';
import { followPrimaryCommand, listStandbysToRepoint, restartAsStandbyCommands } from '../standby-settings.ts';
import { withoutEmptySteps } from '../deploy.ts';
import { describeStandbyProblem, replicationStatusCommand } from '../health-step.ts';
import { getNodeHostAddress, locateServer } from '../server-state.ts';
import { findReplica, respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import { assertStandbyNotBlocked, requireRespondingServer } from './guards.ts';
import {
  recheckCandidateStep,
  checkCandidateStep,
  unblockFollowersStep,
  type PromotionParticipants,
} from './promote-checks.ts';
import { stopServersStep } from './standby-steps.ts';
import {
  listNodesBeyondCut,
  unreachableNodesSteps,
  refuseIsolatedCandidate,
} from '../../../core/recipes/across-cuts.ts';

/** The action that makes a standby the primary. The lab has no failover manager, so nothing does this automatically. */
export const promoteAction = nodeAction({
  info: {
    id: 'promote',
    title: 'Promote NODE',
    help: 'Makes a standby the primary, on a new timeline, and lets the other servers follow it. Refused if another running node has commits that it lacks. A running primary is stopped first, or killed if it hangs, and started again if the promotion fails. Servers beyond a partition are left as they are, so a primary there causes split brain.',
    group: 'Roles',
    whichNode: 'The standby to promote.',
    // For the forecast of a promotion: it ends the role of an old primary in any of these states; see `fenceSteps`.
    promotes: { ends: ['responding', 'hung', 'paused'] },
    parameters: [
      {
        key: 'others',
        title: 'Let the others follow it',
        help: 'Otherwise they are left as they are: a running primary stays primary, which causes split brain.',
        type: 'boolean',
        default: true,
      },
      forceParameter,
    ],
    loses:
      'If the old primary is down or beyond a partition, the writes that it had not yet replicated. They stay on its node, but clients no longer see them.',
  },
  plan: planPromotion,
});

/**
 * Plans a promotion: compares the replicas, fences the old primaries, promotes the candidate, and lets the other
 * servers follow it. {@link classifyParticipants} decides which node gets which treatment.
 */
function planPromotion(actionRequest: NodeActionRequest): readonly Step[] {
  const promotion = classifyParticipants(actionRequest);
  const { candidate, futureFollowers, partitionedNodes, database } = promotion;
  const newPrimary = locateServer(actionRequest, candidate);
  const partitionedPrimaries = getQuorum(database).leaders.filter((one) => partitionedNodes.includes(one));
  return [
    ...unreachableNodesSteps(candidate, partitionedNodes, partitionedPrimaries),
    ...(hasReplicasToCompare(promotion) ? [checkCandidateStep(promotion)] : []),
    ...fenceSteps(promotion),
    promoteStep(newPrimary),
    ...withoutEmptySteps(followStep(promotion, newPrimary)),
    // Rewinds each standby whose WAL has diverged.
    ...(futureFollowers.length === 0 ? [] : [unblockFollowersStep(promotion)]),
    waitUntilSettledStep(promotion),
  ];
}

/** Whether any other replica could have commits that the candidate lacks. */
function hasReplicasToCompare(promotion: PromotionParticipants): boolean {
  const { demotedPrimaries, standbys, unresponsiveNodes, partitionedStandbys } = promotion;
  return demotedPrimaries.length + standbys.length + unresponsiveNodes.length + partitionedStandbys.length > 0;
}

/** Returns the step that promotes the candidate. Once it has taken effect, the run cannot be rolled back. */
function promoteStep({ node: candidate, dataFolder }: PostgresServer): Step {
  return commandsStep('promote', `Promote ${candidate}`, [[promotePostgresCommand(candidate)]], {
    timeout: 70_000,
    // The rollback restarts the server, which ends a promotion that is still in progress. If `standby.signal` still
    // exists after that, the promotion had no effect. Otherwise it cannot be rolled back, and the run must finish.
    undo: [restartPostgresImmediatelyCommand(candidate)],
    undoesWithoutAsking: true,
    irreversible: {
      noEffectCheck: asPostgres(candidate, 'test', '-e', `${dataFolder}/standby.signal`),
      defersCancellation: true,
    },
  });
}

/**
 * Returns the step that points the standbys at the new primary. The old primaries that can reach it are rewound
 * (`pg_rewind`) and started as standbys.
 */
function followStep(promotion: PromotionParticipants, newPrimary: PostgresServer): Step {
  const { actionRequest, candidate, oldPrimaries, standbys, futureFollowers, database } = promotion;
  const primariesToRewind = oldPrimaries.filter((one) => futureFollowers.includes(one));
  return commandsStep(
    'follow',
    `Let ${formatList([...standbys, ...primariesToRewind].toSorted())} follow ${candidate}`,
    [
      ...listStandbysToRepoint(database, standbys).map((one) => [
        followPrimaryCommand(one, newPrimary, futureFollowers.includes(one)),
      ]),
      ...primariesToRewind
        .map((one) => locateServer(actionRequest, one))
        .map((one) => restartAsStandbyCommands(one, newPrimary, rewindCommand(one, newPrimary))),
    ],
  );
}

/** Returns the last step, which waits until the candidate is a primary and its followers replicate. */
function waitUntilSettledStep({ candidate, futureFollowers, partitionedNodes, database }: PromotionParticipants): Step {
  // Do not wait for standbys whose replay is paused, because they only connect to the new primary once it is resumed.
  const replayPausedFollowers = futureFollowers.filter((one) => findReplica(database, one)?.sync?.paused === true);
  const awaitedFollowers = futureFollowers.filter((one) => !replayPausedFollowers.includes(one));
  return {
    kind: 'wait',
    id: 'settled',
    title:
      awaitedFollowers.length === 0
        ? `Wait until ${candidate} accepts writes`
        : `Wait until the others follow ${candidate}`,
    node: candidate,
    timeout: 60_000,
    unmet: (view) => findUnmetCondition(view, candidate, awaitedFollowers),
    describeResult: (view) =>
      [
        describePromotionResult(view, candidate, partitionedNodes),
        ...replayPausedFollowers.map((one) => `${one} follows when its replay is resumed.`),
      ].join(' '),
    exportedCommands: [replicationStatusCommand(candidate)],
  };
}

/**
 * Returns the steps that fence the old primaries, so that no other server accepts writes, now or when it resumes. A
 * responding primary is stopped, and a hung one is killed. If a primary's node is paused, that whole node is killed.
 */
function fenceSteps(promotion: PromotionParticipants): readonly Step[] {
  const { oldPrimaries, hungPrimaries, pausedPrimaries } = promotion;
  const killHungServersStep = commandsStep(
    'fence',
    `Kill the primary on ${formatList(hungPrimaries)}, which does not respond`,
    hungPrimaries.map((one) => [killPostgresCommand(one)]),
    {
      undo: hungPrimaries.map(restartPostgresImmediatelyCommand),
      undoesWithoutAsking: true,
      // Report every failure of the rollback to the user.
      isUndoFailureHarmless: () => false,
    },
  );
  const killPausedNodesStep: Step = {
    kind: 'power-cut',
    id: 'power-cut',
    title: `Kill ${formatList(pausedPrimaries)}, the paused primary`,
    timeout: 30_000,
    nodes: pausedPrimaries,
  };
  return [
    ...withoutEmptySteps(
      stopServersStep(`Stop the primary on ${formatList(oldPrimaries)}`, oldPrimaries, (one) =>
        dropUnresponsiveStandbysCommands(promotion, one),
      ),
      killHungServersStep,
    ),
    // These primaries accepted writes until now, so the candidate is compared with them once more.
    ...(oldPrimaries.length + hungPrimaries.length === 0 ? [] : [recheckCandidateStep(promotion)]),
    ...(pausedPrimaries.length === 0 ? [] : [killPausedNodesStep]),
  ];
}

const hasData = ({ kind }: Replica) => kind !== 'none';
const isNodeDown = ({ kind }: Replica) => kind === 'gone';
const isNodePaused = ({ kind }: Replica) => kind === 'frozen';
const isServerHung = ({ kind }: Replica) => kind === 'unknown';

/**
 * Checks that the requested node, the *candidate*, can be promoted, and sorts the other nodes into groups:
 * - Nodes beyond a partition are left as they are. No route leads to them, not even through other nodes.
 * - On the candidate's side, a server that responds is an old primary or a standby.
 * - A primary there that does not respond is hung, paused or stopped.
 * Even on the candidate's side, a server may be unable to replicate from it: if its node is disconnected from the
 * network (`cut`), or if the direct link between the two is cut (`isCutFrom`).
 * @throws LabError 'input/invalid' | 'node/not-running' with field `node` if this server cannot become the primary
 */
function classifyParticipants(actionRequest: NodeActionRequest): PromotionParticipants {
  const { node } = actionRequest;
  const database = requireRespondingServer(actionRequest, node);
  const candidate = findReplica(database, node);
  if (candidate?.leads === true)
    throw new LabError('input/invalid', `${node} is already a primary.`, {
      field: 'node',
      fix: 'If another node does not follow it, make that node a standby.',
    });
  // A blocked standby cannot replay more WAL, because a setting such as `max_connections` is too low.
  assertStandbyNotBlocked(candidate);
  // If the user does not let the others follow, all groups stay empty, and only the candidate changes.
  const includesOtherNodes = actionRequest.settings['others'] === true;
  const otherReplicas = includesOtherNodes ? database.replicas.filter((one) => one.node !== node) : [];
  if (otherReplicas.length > 0) refuseIsolatedCandidate(actionRequest.request.name, database, node);
  const beyondPartition = listNodesBeyondCut(actionRequest.view, node);
  const replicasOnSameSide = otherReplicas.filter((one) => !beyondPartition.includes(one.node));
  const partitioned = otherReplicas.filter(
    (one) => beyondPartition.includes(one.node) && hasData(one) && !isNodeDown(one),
  );
  const responding = replicasOnSameSide.filter((one) => respondsWithRole(database, one.node));
  const connected = responding.filter(({ cut }) => cut !== true);
  if (candidate?.cut === true && connected.length > 0)
    throw new LabError('input/invalid', `${node} is disconnected, so neither clients nor standbys would reach it.`, {
      field: 'node',
      fix: `Reconnect ${node} first.`,
    });
  const isRunning = (name: string) =>
    actionRequest.resources.nodes.some((one) => one.node === name && one.state === 'running');
  const toNodeNames = (replicas: typeof replicasOnSameSide) => replicas.map((one) => one.node);
  const oldPrimaries = toNodeNames(responding.filter(({ leads }) => leads === true));
  const unresponsive = replicasOnSameSide.filter(
    (one) => !responding.includes(one) && hasData(one) && isRunning(one.node),
  );
  // The role of a node that was paused before the initial poll is unknown. Such a node counts as the primary if no
  // primary responds and a standby replicates from it.
  const isPrimary = ({ node: name, leads }: Replica) =>
    leads ?? (oldPrimaries.length === 0 && database.replicas.some(({ sync }) => sync?.node === name));
  // Whether a primary loses its role. A stopped one only does if no other primary responds. Otherwise its data stays as
  // it is, until the action `rejoin` compares it.
  const isDemoted = (replica: Replica) => {
    if (responding.includes(replica)) return replica.leads === true;
    const isStopped = isNodeDown(replica) || replica.kind === 'stopped';
    return isStopped ? oldPrimaries.length === 0 && wasPrimary(database, replica) : isPrimary(replica);
  };
  return {
    actionRequest,
    database,
    candidate: node,
    oldPrimaries,
    standbys: toNodeNames(responding.filter(({ leads }) => leads === false)),
    // The old primaries and standbys that can reach the candidate.
    futureFollowers: toNodeNames(connected.filter((one) => !isCutFrom(one, node))),
    partitionedNodes: toNodeNames(partitioned),
    // The standbys beyond the partition that have lost their primary too. One of them may be ahead of the candidate.
    partitionedStandbys: toNodeNames(
      partitioned.filter(
        (one) => one.answers && one.leads === false && !listReplicatingStandbys(database).includes(one),
      ),
    ),
    unresponsiveNodes: toNodeNames(unresponsive),
    hungPrimaries: toNodeNames(unresponsive.filter((one) => isServerHung(one) && isPrimary(one))),
    pausedPrimaries: toNodeNames(replicasOnSameSide.filter((one) => isNodePaused(one) && isPrimary(one))),
    // All primaries whose writes the candidate must have, whether they respond or not.
    demotedPrimaries: toNodeNames(replicasOnSameSide.filter(isDemoted)),
  };
}

/**
 * Returns the command that terminates a primary's connections to the standbys that cannot confirm its writes. Otherwise
 * the primary's shutdown would wait a minute for each of them (`wal_sender_timeout`).
 */
function dropUnresponsiveStandbysCommands({ actionRequest, database }: PromotionParticipants, primary: string) {
  const isPrimaryCut = findReplica(database, primary)?.cut === true;
  // A standby confirms nothing if it is unresponsive, cannot replicate (`impaired`), or has no route to the primary.
  const cannotConfirm = (standby: Replica) =>
    isPrimaryCut || !standby.answers || standby.cut || standby.impaired || isCutFrom(standby, primary);
  const quotedHosts = database.replicas
    .filter((replica) => replica.node !== primary && cannotConfirm(replica))
    .map(({ node }) => `'${getNodeHostAddress(actionRequest, node)}'`);
  const statement = `SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE client_addr IN (${quotedHosts.join(', ')})`;
  return quotedHosts.length === 0 ? [] : [psqlCommand(primary, statement)];
}

/**
 * Describes what the promotion is still waiting for, or returns null once `node` is a primary and the `followers`
 * replicate.
 */
function findUnmetCondition({ databases }: LabView, node: string, followers: readonly string[]): string | null {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database === undefined || !getQuorum(database).leaders.includes(node)) return `${node} is still a standby`;
  for (const follower of followers) {
    const unmet = describeStandbyProblem(database, follower);
    if (unmet !== null) return `${follower}: ${unmet}`;
  }
  return null;
}

/**
 * Describes the result of the promotion, with a warning about a split brain, or about unresponsive servers, which come
 * back in their old role.
 */
function describePromotionResult({ name, databases }: LabView, node: string, partitioned: readonly string[]): string {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  const timeline = database === undefined ? null : (findReplica(database, node)?.term ?? null);
  const summary = `${node} is the primary${timeline === null ? '' : ` on timeline ${timeline}`}.`;
  const otherPrimaries = database === undefined ? [] : getQuorum(database).leaders.filter((one) => one !== node);
  const agree = (one: string, many: string) => plural(otherPrimaries.length, one, many);
  const splitBrainNote = `${formatList(otherPrimaries)} ${agree('is', 'are')} beyond the cut and still ${agree('a primary', 'primaries')}, which is split brain: what ${agree('it acknowledges', 'they acknowledge')} never reaches ${node}.`;
  if (otherPrimaries.some((one) => partitioned.includes(one)))
    return `${summary} ${splitBrainNote} After ${quoteRemedy(name, { do: 'heal' })}, make ${agree('it a standby', 'them standbys')}.`;
  if (otherPrimaries.length > 0)
    return `${summary} ${formatList(otherPrimaries)} still ${agree('accepts', 'accept')} writes, which is split brain.`;
  const unresponsive = (database?.replicas ?? [])
    .filter((one) => one.node !== node && !one.answers)
    .map((one) => one.node);
  return unresponsive.length === 0
    ? summary
    : `${summary} ${formatList(unresponsive)} ${plural(unresponsive.length, 'does', 'do')} not respond. When the old primary is back, make it a standby.`;
}
