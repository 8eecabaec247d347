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

/** Makes a standby the primary by hand. Nothing does it automatically. */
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
  plan,
});

function plan(asked: NodeActionRequest): readonly Step[] {
  const promotion = promotionOf(asked);
  const { node, old, standbys, following, silent, far, farStandbys, demoted, database } = promotion;
  const host = hostOf(asked, node);
  const rewound = old.filter((one) => following.includes(one));
  // A standby only connects to its new primary when its replay goes on.
  const held = following.filter((one) => replicaOn(database, one)?.sync?.paused === true);
  const awaited = following.filter((one) => !held.includes(one));
  return [
    ...leaveSteps(
      node,
      far,
      quorumOf(database).leaders.filter((one) => far.includes(one)),
    ),
    ...(demoted.length + standbys.length + silent.length + farStandbys.length === 0 ? [] : [compareStep(promotion)]),
    ...fenceSteps(promotion),
    commandsStep('promote', `Promote ${node}`, [[promoteServer(node)]], {
      timeout: 70_000,
      // The restart ends a promotion that is still under way. After it, the file says for certain what the server is.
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
      unmet: (view) => unmet(view, node, awaited),
      tells: (view) =>
        [tell(view, node, far), ...held.map((one) => `${one} follows when its replay is resumed.`)].join(' '),
      script: [status(node)],
    },
  ];
}

/** Makes sure that no other server takes writes, now or when it wakes up. */
function fenceSteps(promotion: Promotion): readonly Step[] {
  const { old, hung, paused } = promotion;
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
  const powerCut: Step = {
    kind: 'power-cut',
    id: 'power-cut',
    title: `Kill ${listed(paused)}, the paused primary`,
    timeout: 30_000,
    nodes: paused,
  };
  return [
    ...steps(
      stopStep(`Stop the primary on ${listed(old)}`, old, (one) => dropSilentStandbys(promotion, one)),
      kill,
    ),
    ...(old.length + hung.length === 0 ? [] : [compareAgainStep(promotion)]),
    ...(paused.length === 0 ? [] : [powerCut]),
  ];
}

/** @throws LabError 'input/invalid' | 'node/not-running' with field `node` if this server cannot become the primary */
function promotionOf(asked: NodeActionRequest): Promotion {
  const { node } = asked;
  const database = respondingDatabase(asked, node);
  const own = replicaOn(database, node);
  if (own?.leads === true)
    throw new LabError('input/invalid', `${node} is already a primary.`, {
      field: 'node',
      fix: 'If another node does not follow it, make that node a standby.',
    });
  refuseBlocked(own);
  const others = asked.settings['others'] === true ? database.replicas.filter((one) => one.node !== node) : [];
  if (others.length > 0) refuseAlone(asked.request.name, database, node);
  const beyond = beyondCut(asked.view, node);
  const all = others.filter((one) => !beyond.includes(one.node));
  const far = others.filter((one) => beyond.includes(one.node) && one.kind !== 'none' && one.kind !== 'gone');
  const responding = all.filter((one) => responds(database, one.node));
  const connected = responding.filter(({ cut }) => cut !== true);
  if (own?.cut === true && connected.length > 0)
    throw new LabError('input/invalid', `${node} is disconnected, so neither clients nor standbys would reach it.`, {
      field: 'node',
      fix: `Reconnect ${node} first.`,
    });
  const runs = (name: string) => asked.found.nodes.some((one) => one.node === name && one.state === 'running');
  const names = (replicas: typeof all) => replicas.map((one) => one.node);
  const old = names(responding.filter(({ leads }) => leads === true));
  const silent = all.filter((one) => !responding.includes(one) && one.kind !== 'none' && runs(one.node));
  // A node that was paused before Quorate looked cannot be asked, but its standbys still name it.
  const isPrimary = ({ node: name, leads }: Replica) =>
    leads ?? (old.length === 0 && database.replicas.some(({ sync }) => sync?.node === name));
  return {
    asked,
    database,
    node,
    old,
    standbys: names(responding.filter(({ leads }) => leads === false)),
    following: names(connected.filter((one) => !isCutFrom(one, node))),
    far: names(far),
    farStandbys: names(far.filter((one) => one.answers && one.leads === false && !inSync(database).includes(one))),
    silent: names(silent),
    hung: names(silent.filter((one) => one.kind === 'unknown' && isPrimary(one))),
    paused: names(all.filter((one) => one.kind === 'frozen' && isPrimary(one))),
    demoted: names(
      all.filter((one) => {
        if (responding.includes(one)) return one.leads === true;
        // One that has ended beside a newer primary keeps its tables until it is compared. A promotion kills the
        // others.
        const hasEnded = one.kind === 'gone' || one.kind === 'stopped';
        return hasEnded ? old.length === 0 && wasPrimary(database, one) : isPrimary(one);
      }),
    ),
  };
}

/**
 * A primary that stops waits a minute for each standby that is connected but does not confirm (`wal_sender_timeout`).
 */
function dropSilentStandbys({ asked, database }: Promotion, primary: string) {
  const isCut = replicaOn(database, primary)?.cut === true;
  const hosts = database.replicas
    .filter(
      (one) => one.node !== primary && (isCut || !one.answers || one.cut || one.impaired || isCutFrom(one, primary)),
    )
    .map(({ node }) => `'${hostOf(asked, node)}'`);
  const statement = `SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE client_addr IN (${hosts.join(', ')})`;
  return hosts.length === 0 ? [] : [sql(primary, statement)];
}

function unmet({ databases }: LabView, node: string, others: readonly string[]): string | null {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database === undefined || !quorumOf(database).leaders.includes(node)) return `${node} is still a standby`;
  for (const other of others) {
    const missing = missingStandby(database, other);
    if (missing !== null) return `${other}: ${missing}`;
  }
  return null;
}

/** The result in words. A server that did not respond comes back in its old role. */
function tell({ name, databases }: LabView, node: string, far: readonly string[]): string {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  const timeline = database === undefined ? null : (replicaOn(database, node)?.term ?? null);
  const done = `${node} is the primary${timeline === null ? '' : ` on timeline ${timeline}`}.`;
  const split = database === undefined ? [] : quorumOf(database).leaders.filter((one) => one !== node);
  const beyond = `${listed(split)} is beyond the cut and still a primary, which is split brain: what it acknowledges never reaches ${node}.`;
  if (split.some((one) => far.includes(one)))
    return `${done} ${beyond} After ${quoted(name, { do: 'heal' })}, make it a standby.`;
  if (split.length > 0) return `${done} ${listed(split)} still accepts writes, which is split brain.`;
  const silent = (database?.replicas ?? []).filter((one) => one.node !== node && !one.answers).map((one) => one.node);
  return silent.length === 0
    ? done
    : `${done} ${listed(silent)} ${plural(silent.length, 'does', 'do')} not respond. When the old primary is back, make it a standby.`;
}
