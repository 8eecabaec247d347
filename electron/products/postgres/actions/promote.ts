import { LabError } from '../../../../shared/errors.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { isCutFrom, type Replica } from '../../../../shared/model/database.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import { quoted } from '../../../../shared/verdict/remedy.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep } from '../../../core/recipes/commands.ts';
import { wasPrimary } from '../../../core/recipes/guard/promotion.ts';
import { forceParameter } from '../../../core/recipes/losses.ts';
import type { NodeActionRequest } from '../../../core/recipes/lab.ts';
import { nodeAction } from '../../../core/recipes/recipe.ts';
import {
  asPostgres,
  dataFolder,
  follow,
  killServer,
  promoteServer,
  restartServer,
  rewindTo,
  sql,
  startServer,
} from '../commands.ts';
import { steps } from '../deploy.ts';
import { missingStandby, status } from '../health-step.ts';
import { hostOf } from '../server-state.ts';
import { replicaOn, responds } from '../../../core/recipes/promote-by-hand.ts';
import { refuseBlocked, respondingDatabase } from './guards.ts';
import { compareAgainStep, compareStep, unblockStep, type Promotion } from './promote-checks.ts';
import { stopStep } from './standby-steps.ts';
import { beyondCut, leaveSteps, refuseAlone } from '../../../core/recipes/across-cuts.ts';

/** The action that makes a standby the primary. The lab has no failover manager, so nothing does this automatically. */
export const promoteAction = nodeAction({
  info: {
    id: 'promote',
    title: 'Promote NODE',
    help: 'Makes a standby the primary, on a new timeline, and lets the other servers follow it. Refused if another running node has commits that it lacks. A running primary is stopped first, or killed if it hangs, and started again if the promotion fails. Servers beyond a partition are left as they are, so a primary there causes split brain.',
    group: 'Roles',
    whichNode: 'The standby to promote.',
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
 * servers follow it.
 */
function planPromotion(actionRequest: NodeActionRequest): readonly Step[] {
  const promotion = classifyParticipants(actionRequest);
  const {
    node,
    old: oldPrimaries,
    standbys,
    following,
    silent: unresponsive,
    far: partitioned,
    farStandbys: partitionedStandbys,
    demoted,
    database,
  } = promotion;
  const host = hostOf(actionRequest, node);
  const rewound = oldPrimaries.filter((one) => following.includes(one));
  // Do not wait for standbys whose replay is paused, because they only connect to the new primary once it is resumed.
  const replayPaused = following.filter((one) => replicaOn(database, one)?.sync?.paused === true);
  const awaited = following.filter((one) => !replayPaused.includes(one));
  return [
    ...leaveSteps(
      node,
      partitioned,
      quorumOf(database).leaders.filter((one) => partitioned.includes(one)),
    ),
    ...(demoted.length + standbys.length + unresponsive.length + partitionedStandbys.length === 0
      ? []
      : [compareStep(promotion)]),
    ...fenceSteps(promotion),
    commandsStep('promote', `Promote ${node}`, [[promoteServer(node)]], {
      timeout: 70_000,
      // The restart ends a promotion that is still in progress. After it, `standby.signal` shows for certain which role
      // the server has.
      undo: [restartServer(node)],
      undoAtOnce: true,
      noWayBack: { hadNoEffect: asPostgres(node, 'test', '-e', `${dataFolder}/standby.signal`), mustFinish: true },
    }),
    ...steps(
      commandsStep('follow', `Let ${listed([...standbys, ...rewound].toSorted())} follow ${node}`, [
        ...standbys.map((one) => [follow(one, host)]),
        ...rewound.map((one) => [rewindTo(one, host), startServer(one)]),
      ]),
    ),
    ...(following.length === 0 ? [] : [unblockStep(promotion)]),
    {
      kind: 'wait',
      id: 'settled',
      title: awaited.length === 0 ? `Wait until ${node} accepts writes` : `Wait until the others follow ${node}`,
      node,
      timeout: 60_000,
      unmet: (view) => findUnmetCondition(view, node, awaited),
      tells: (view) =>
        [
          describeResult(view, node, partitioned),
          ...replayPaused.map((one) => `${one} follows when its replay is resumed.`),
        ].join(' '),
      script: [status(node)],
    },
  ];
}

/** Returns the steps that fence the old primaries, so that no other server accepts writes, now or when it resumes. */
function fenceSteps(promotion: Promotion): readonly Step[] {
  const { old: oldPrimaries, hung, paused } = promotion;
  const kill = commandsStep(
    'fence',
    `Kill the primary on ${listed(hung)}, which does not respond`,
    hung.map((one) => [killServer(one)]),
    {
      undo: hung.map(restartServer),
      undoAtOnce: true,
      nothingToUndo: () => false,
    },
  );
  const killPausedNodes: Step = {
    kind: 'power-cut',
    id: 'power-cut',
    title: `Kill ${listed(paused)}, the paused primary`,
    timeout: 30_000,
    nodes: paused,
  };
  return [
    ...steps(
      stopStep(`Stop the primary on ${listed(oldPrimaries)}`, oldPrimaries, (one) =>
        dropUnresponsiveStandbys(promotion, one),
      ),
      kill,
    ),
    ...(oldPrimaries.length + hung.length === 0 ? [] : [compareAgainStep(promotion)]),
    ...(paused.length === 0 ? [] : [killPausedNodes]),
  ];
}

/**
 * Classifies the other nodes for the promotion of `node`.
 * @throws LabError 'input/invalid' | 'node/not-running' with field `node` if this server cannot become the primary
 */
function classifyParticipants(actionRequest: NodeActionRequest): Promotion {
  const { node } = actionRequest;
  const database = respondingDatabase(actionRequest, node);
  const candidate = replicaOn(database, node);
  if (candidate?.leads === true)
    throw new LabError('input/invalid', `${node} is already a primary.`, {
      field: 'node',
      fix: 'If another node does not follow it, make that node a standby.',
    });
  refuseBlocked(candidate);
  const others = actionRequest.settings['others'] === true ? database.replicas.filter((one) => one.node !== node) : [];
  if (others.length > 0) refuseAlone(actionRequest.request.name, database, node);
  const beyondPartition = beyondCut(actionRequest.view, node);
  const sameSide = others.filter((one) => !beyondPartition.includes(one.node));
  const partitioned = others.filter(
    (one) => beyondPartition.includes(one.node) && one.kind !== 'none' && one.kind !== 'gone',
  );
  const responding = sameSide.filter((one) => responds(database, one.node));
  const connected = responding.filter(({ cut }) => cut !== true);
  if (candidate?.cut === true && connected.length > 0)
    throw new LabError('input/invalid', `${node} is disconnected, so neither clients nor standbys would reach it.`, {
      field: 'node',
      fix: `Reconnect ${node} first.`,
    });
  const isRunning = (name: string) =>
    actionRequest.found.nodes.some((one) => one.node === name && one.state === 'running');
  const names = (replicas: typeof sameSide) => replicas.map((one) => one.node);
  const oldPrimaries = names(responding.filter(({ leads }) => leads === true));
  const unresponsive = sameSide.filter(
    (one) => !responding.includes(one) && one.kind !== 'none' && isRunning(one.node),
  );
  // The role of a node that was paused before the initial poll is unknown. It counts as the primary if a standby names
  // it as its source.
  const isPrimary = ({ node: name, leads }: Replica) =>
    leads ?? (oldPrimaries.length === 0 && database.replicas.some(({ sync }) => sync?.node === name));
  return {
    asked: actionRequest,
    database,
    node,
    old: oldPrimaries,
    standbys: names(responding.filter(({ leads }) => leads === false)),
    following: names(connected.filter((one) => !isCutFrom(one, node))),
    far: names(partitioned),
    farStandbys: names(
      partitioned.filter((one) => one.answers && one.leads === false && !inSync(database).includes(one)),
    ),
    silent: names(unresponsive),
    hung: names(unresponsive.filter((one) => one.kind === 'unknown' && isPrimary(one))),
    paused: names(sameSide.filter((one) => one.kind === 'frozen' && isPrimary(one))),
    demoted: names(
      sameSide.filter((one) => {
        if (responding.includes(one)) return one.leads === true;
        // A stopped primary is not demoted here if a newer primary responds: it keeps its tables until `rejoin`
        // compares it. The promotion kills all other primaries.
        const isStopped = one.kind === 'gone' || one.kind === 'stopped';
        return isStopped ? oldPrimaries.length === 0 && wasPrimary(database, one) : isPrimary(one);
      }),
    ),
  };
}

/**
 * Returns the command that terminates a primary's connections to standbys that cannot confirm. Otherwise its shutdown
 * would wait a minute for each of them (`wal_sender_timeout`).
 */
function dropUnresponsiveStandbys({ asked: actionRequest, database }: Promotion, primary: string) {
  const isCut = replicaOn(database, primary)?.cut === true;
  const hosts = database.replicas
    .filter(
      (one) => one.node !== primary && (isCut || !one.answers || one.cut || one.impaired || isCutFrom(one, primary)),
    )
    .map(({ node }) => `'${hostOf(actionRequest, node)}'`);
  const statement = `SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE client_addr IN (${hosts.join(', ')})`;
  return hosts.length === 0 ? [] : [sql(primary, statement)];
}

function findUnmetCondition({ databases }: LabView, node: string, others: readonly string[]): string | null {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database === undefined || !quorumOf(database).leaders.includes(node)) return `${node} is still a standby`;
  for (const other of others) {
    const missing = missingStandby(database, other);
    if (missing !== null) return `${other}: ${missing}`;
  }
  return null;
}

/**
 * Describes the result of the promotion, with a warning about a split brain, or about unresponsive servers, which come
 * back in their old role.
 */
function describeResult({ name, databases }: LabView, node: string, partitioned: readonly string[]): string {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  const timeline = database === undefined ? null : (replicaOn(database, node)?.term ?? null);
  const summary = `${node} is the primary${timeline === null ? '' : ` on timeline ${timeline}`}.`;
  const otherPrimaries = database === undefined ? [] : quorumOf(database).leaders.filter((one) => one !== node);
  const splitBrainNote = `${listed(otherPrimaries)} is beyond the cut and still a primary, which is split brain: what it acknowledges never reaches ${node}.`;
  if (otherPrimaries.some((one) => partitioned.includes(one)))
    return `${summary} ${splitBrainNote} After ${quoted(name, { do: 'heal' })}, make it a standby.`;
  if (otherPrimaries.length > 0)
    return `${summary} ${listed(otherPrimaries)} still accepts writes, which is split brain.`;
  const unresponsive = (database?.replicas ?? [])
    .filter((one) => one.node !== node && !one.answers)
    .map((one) => one.node);
  return unresponsive.length === 0
    ? summary
    : `${summary} ${listed(unresponsive)} ${plural(unresponsive.length, 'does', 'do')} not respond. When the old primary is back, make it a standby.`;
}
