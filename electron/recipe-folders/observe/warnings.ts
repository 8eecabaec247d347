import { hasVotes, type DatabaseView, type Replica } from '../../../shared/model/database.ts';
import type { Warning } from '../../../shared/model/lab.ts';
import type { WarningCodes } from '../../../shared/model/warning-codes.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import { followingOf } from '../../../shared/verdict/activity.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoted, type Advice } from '../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../observe/lasting.ts';
import { disagreement, foreignWarning, remedies } from '../../observe/quorum-remedies.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { startServicesId } from '../plans/actions.ts';
import type { NodeReport } from './database-view.ts';

/** The warnings that only labs of recipe folders have. */
export const folderWarnings: WarningCodes = {
  'node/unfinished': 'A node has not run all steps of its recipe. Finishing the lab completes it.',
  'replica/learner': 'A member copies the data, but has no vote.',
  'status/failed': "The recipe's status script fails, hangs, or prints an invalid line. The server's role is unknown.",
  'status/outage': 'The status script reports that clients cannot write.',
  'status/warning': 'The status script reports another problem.',
};

/** Milliseconds that a problem must last. Nodes are asked at different times, a supervisor restarts a server, and a follower connects again. */
const delays = { role: 1200, server: 2000, connection: 6000 } as const;

export interface WarningFacts {
  readonly lab: string;
  readonly file: RecipeFile;
  readonly view: DatabaseView;
  readonly reports: readonly NodeReport[];
}

export const nodeWarnings = (lab: string, unfinished: ReadonlySet<string>): readonly Warning[] =>
  [...unfinished].map((node) => ({
    code: 'node/unfinished',
    message: `${node} has not run all steps of the recipe.`,
    ...advise(lab, 'Complete it', { do: 'finish' }),
    node,
    unfinished: true,
  }));

/** All warnings about one database. */
export function databaseWarnings(facts: WarningFacts, lastsAny: Lasts): readonly Warning[] {
  const { view, reports } = facts;
  const lasts: Lasts = (key, ms) => lastsAny(`${view.id} ${key}`, ms);
  return [
    ...(hasVotes(view) ? [...voteWarnings(facts, lasts), ...disagreement(view, lasts)] : roleWarnings(facts, lasts)),
    ...reportedWarnings(facts),
    ...reports.flatMap((report) => serverWarnings(facts, report, lasts)),
  ].map((warning) => ({ ...warning, database: view.id }));
}

/** What it means that a database has no quorum. */
function withoutQuorumWords({ file, view }: WarningFacts): string {
  if (view.withoutQuorum === undefined) return 'Writes fail.';
  const alwaysFreezes = file.databases.some(({ id, withoutQuorum }) => id === view.id && withoutQuorum !== null);
  return `${alwaysFreezes ? '' : 'In failsafe mode, writes go on while every node responds. '}Nothing can be promoted.`;
}

function voteWarnings(facts: WarningFacts, lasts: Lasts): readonly Warning[] {
  const { lab, view, reports } = facts;
  const quorum = quorumOf(view);
  const { state, voters, answering, needed, members } = quorum;
  const { short } = view;
  const warnings: Warning[] = [];
  if (state === 'lost' && lasts('lost', delays.role)) {
    const fix = remedies(view, quorum);
    warnings.push({
      code: 'database/no-quorum',
      message: `${short} has no quorum. ${answering} of ${voters} ${plural(answering, 'votes', 'vote')}, ${needed} are needed. ${withoutQuorumWords(facts)}`,
      ...(fix === '' ? {} : { fix }),
    });
  }
  for (const node of new Set(members))
    if (!reports.some(({ name }) => name === node) && lasts(`gone ${node}`, delays.server))
      warnings.push({
        code: 'member/no-container',
        message: `${short} counts ${node} as a member, but its container is gone.`,
        ...advise(lab, 'Remove it from the cluster', { do: 'remove-member', node }),
        node,
        unfinished: true,
      });
  if (state !== 'unknown' && voters > 0 && voters % 2 === 0 && needed === voters / 2 + 1)
    warnings.push({
      code: 'database/even-voters',
      message: `${short} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
    });
  return warnings;
}

function roleWarnings({ lab, file, view, reports }: WarningFacts, lasts: Lasts): readonly Warning[] {
  const { state, leaders } = quorumOf(view);
  const { short, promotedBy, replicas } = view;
  const words = copyWords(view);
  if (state === 'split' && lasts('split', delays.role)) {
    const follow = file.actions.find(({ repairs }) => repairs === 'old primary')?.id;
    // A manager may already have chosen a side, and then only lets the other one follow.
    const named = leaders.filter((node) =>
      reports.some(({ name, report }) => name === node && report?.repair === follow),
    );
    const ways =
      follow === undefined
        ? []
        : (named.length > 0 ? named : leaders).map((node) => quoted(lab, actionRemedy(follow, node)));
    return [
      {
        code: 'database/split',
        message: `${short} is split: ${listed(leaders)} take writes.`,
        fix: `Only the writes of one can be kept.${ways.length === 0 ? '' : ` Give up those of a node: ${ways.join(' or ')}`}`,
      },
    ];
  }
  if (state !== 'no-leader' || !lasts('none', delays.role)) return [];
  const promote = file.databases.find(({ id }) => id === view.id)?.promote ?? null;
  const standbys = replicas.filter(({ kind, answers, cut }) => kind === 'standby' && answers && cut !== true);
  const [heir] = standbys.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  const advice: Advice =
    promote !== null && heir !== undefined
      ? advise(lab, `Bring ${words.theActive} back, or promote a ${words.backup}`, actionRemedy(promote, heir.node))
      : promotedBy === undefined
        ? {}
        : { fix: `${promotedBy} has not promoted a ${words.backup} yet.` };
  const message =
    leaders[0] === undefined
      ? `${short} has no ${words.missing}, so writes fail.`
      : `${leaders[0]} is ${words.theActive} of ${short}, but is cut off, so writes from other nodes fail.`;
  return [
    {
      code: 'database/no-active',
      message,
      ...advice,
      ...(view.leaderlessSince === undefined ? { unfinished: true } : {}),
    },
  ];
}

/** The `outage` and `warning` of status lines. The same sentence from several nodes is one warning. */
function reportedWarnings({ lab, file, reports }: WarningFacts): readonly Warning[] {
  return (['outage', 'warning'] as const).flatMap((field) => {
    const telling = reports.filter(({ answers, report }) => answers && report?.[field] !== undefined);
    return [...new Set(telling.map(({ report }) => report?.[field]))].map((sentence): Warning => {
      const [first, ...others] = telling.filter(({ report }) => report?.[field] === sentence);
      const action = file.actions.find(({ id }) => id === first?.report?.repair);
      const node = first?.name ?? '';
      return {
        code: `status/${field}`,
        message: others.length === 0 ? `${node}: ${sentence}.` : `${sentence}.`,
        ...(action === undefined
          ? {}
          : advise(lab, action.title, actionRemedy(action.id, action.on === 'node' ? node : undefined))),
        ...(others.length === 0 ? { node } : {}),
      };
    });
  });
}

function serverWarnings(facts: WarningFacts, report: NodeReport, lasts: Lasts): readonly Warning[] {
  const { lab, file, view } = facts;
  const { name: node, failure, logged } = report;
  const replica = replicaOn(view, node);
  if (replica === undefined || report.state !== 'running') return [];
  const warn = (code: Warning['code'], message: string, more: Partial<Warning>): readonly Warning[] => [
    { code, message, ...more, node, ...(report.hasWorked || code === 'status/failed' ? {} : { unfinished: true }) },
  ];
  // A server that keeps crashing changes between these states, so they share one delay.
  if (!replica.answers && !report.asking && !lasts(`down ${node}`, delays.server)) return [];
  const start = file.actions.find(({ repairs }) => repairs === 'server')?.id ?? startServicesId;
  if (replica.foreign === true) {
    const { code, message, ...advice } = foreignWarning(lab, view, replica);
    const byHand = { fix: 'Save what you need from it. Then erase its data, and let it join again.' };
    return warn(code, message, file.join.length === 0 ? byHand : advice);
  }
  if (report.isMarked !== false && isRemoved(view, replica) && lasts(`removed ${node}`, delays.server))
    return warn(
      'node/removed',
      `${view.short} no longer counts ${node} as a member.`,
      advise(lab, 'Remove the node', { do: 'remove-member', node }),
    );
  if (failure !== null) {
    const run = { do: 'type', node, command: `node-status ${view.id}` } as const;
    // If it fails everywhere, the script is the likelier cause.
    const mayHang =
      file.services.length > 0 && (failure.isLate === true || view.replicas.some(({ answers }) => answers));
    const quote = failure.error === '' ? logged : { node, text: failure.error };
    return warn(
      'status/failed',
      `The state of ${view.short} on ${node} is unknown: its status script ${failure.problem}.`,
      {
        fix: `Either the server does not respond, or the script has a mistake. To run it: ${quoted(lab, run)}`,
        remedies: [run, ...(mayHang ? [actionRemedy(start, node)] : [])],
        ...(quote === null ? {} : { quote }),
      },
    );
  }
  if (replica.kind === 'stopped')
    return warn('replica/stopped', `${view.short} is stopped on ${node}.`, {
      ...(file.services.length === 0 ? {} : advise(lab, 'Start it', actionRemedy(start, node))),
      ...(logged === null ? {} : { quote: logged }),
    });
  if (hasVotes(view) && replica.answers && report.report?.role === 'learner' && lasts(`learner ${node}`, delays.server))
    return warn(
      'replica/learner',
      `${node} is a ${replica.role} of ${view.short}: it copies the data, but has no vote.`,
      {},
    );
  if (replica.impaired?.cause === 'behind')
    return warn('replica/behind', `${replica.impaired.message}. A failover to it would lose writes.`, {});
  const following = followingOf(replica, view);
  // Without a primary, no follower replicates, and that has its own warning.
  if (following?.state !== 'outOfSync' || quorumOf(view).leader === null || !lasts(`sync ${node}`, delays.connection))
    return [];
  const message = `The ${copyWords(view).backup} on ${node} does not replicate: ${following.why}.`;
  return warn('replica/not-in-sync', message, { peers: [] });
}

/** Whether the leader does not list a node that has a copy. */
function isRemoved(view: DatabaseView, { node, kind }: Replica): boolean {
  const servers = replicaOn(view, quorumOf(view).leader ?? '')?.servers ?? [];
  return (
    kind !== 'none' &&
    kind !== 'joining' &&
    servers.length > 0 &&
    servers.every((server) => server.node !== node && server.node !== null)
  );
}
