import { hasVotes } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { WarningCodes } from '../../../../shared/model/warning-codes.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoted, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { Lasts } from '../../observers/lasting.ts';
import { disagreement, remedies } from '../../observers/quorum-remedies.ts';
import { delays, serverWarnings, type WarningFacts } from './server-warnings.ts';
import { ignoredFields } from './status-line.ts';

/** The warnings that only labs of recipe folders have. */
export const folderWarnings: WarningCodes = {
  'node/unfinished': 'A node has not run all steps of its recipe. Finishing the lab completes it.',
  'replica/learner': 'A member copies the data, but has no vote.',
  'replica/lost': 'A node that was a member has lost its data or its set-up.',
  'replica/outside': 'A server runs, but is not part of the group, or follows no leader.',
  'status/failed': "The recipe's status script fails, hangs, or prints an invalid line. The server's role is unknown.",
  'status/ignored': 'The status line has a field that its kind of database has no use for.',
  'status/outage': 'The status script reports that clients cannot write.',
  'status/refused': "A server responds to the status script with an error from the recipe's `causes`.",
  'status/warning': 'The status script reports another problem.',
};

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
    ...ignoredWarnings(facts),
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
    const counted =
      view.traits.leaderless === true
        ? `${plural(answering, 'is', 'are')} in a group`
        : plural(answering, 'votes', 'vote');
    warnings.push({
      code: 'database/no-quorum',
      message: `${short} has no quorum. ${answering} of ${voters} ${counted}, ${needed} are needed. ${withoutQuorumWords(facts)}`,
      ...quorumAdvice(facts, remedies(view, quorum)),
    });
  }
  for (const node of new Set(members))
    if (!reports.some(({ name }) => name === node) && lasts(`gone ${node}`, delays.server))
      warnings.push({
        code: 'member/no-container',
        message: `${short} counts ${node} as a member, but its container is gone.`,
        ...(state === 'lost' ? { fix: 'It can be replaced once there is a quorum.' } : replaceOrRemove(lab, node)),
        node,
        unfinished: true,
      });
  const isWhole = reports.every(({ name, isMarked }) => isMarked === false || members.includes(name));
  if (state !== 'unknown' && isWhole && voters > 0 && voters % 2 === 0 && needed === voters / 2 + 1)
    warnings.push({
      code: 'database/even-voters',
      message: `${short} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
    });
  const strict = reports.filter(({ answers, report }) => answers && report?.needed === voters).map(({ name }) => name);
  if (isWhole && voters > 2 && strict[0] !== undefined)
    warnings.push({
      code: 'lab/at-risk',
      message: `${short} on ${listed(strict)} needs all ${voters} votes.`,
      fix: 'Lower the quorum there, or add a node.',
      ...(strict.length === 1 ? { node: strict[0] } : {}),
    });
  return warnings;
}

/**
 * The recipe's repair of a lost quorum is for the newest copy.
 * @param returns how the missing voters come back; can be empty
 */
function quorumAdvice({ lab, file, view }: WarningFacts, returns: string): Advice {
  const action = file.actions.find(({ repairs }) => repairs === 'quorum');
  const copies = view.replicas.filter(({ kind }) => kind !== 'none');
  const running = copies.filter(({ kind }) => !['gone', 'frozen', 'unknown'].includes(kind));
  const [newest] = running.toSorted((a, b) => (b.index ?? -1) - (a.index ?? -1));
  if (action === undefined || newest === undefined) return returns === '' ? {} : { fix: returns };
  const remedy = { do: 'action', action: action.id, node: newest.node } as const;
  const unknown = copies.filter(({ index }) => index === null).map(({ node }) => node);
  if (unknown.length === 0) return advise(lab, `No copy is newer than that on ${newest.node}. ${action.title}`, remedy);
  const caution = `The position of ${listed(unknown)} is not known. Writes that ${newest.node} lacks would be lost.`;
  return advise(lab, `${returns === '' ? '' : `${returns}. Otherwise: `}${action.title}`, { ...remedy, caution });
}

function ignoredWarnings({ file, view, reports }: WarningFacts): readonly Warning[] {
  const database = file.databases.find(({ id }) => id === view.id);
  const fields = new Set(reports.flatMap(({ report }) => (database && report ? ignoredFields(database, report) : [])));
  if (database === undefined || fields.size === 0) return [];
  const kind = database.leaderless ? 'leaderless' : database.kind;
  const message = `The status script of ${view.short} prints ${listed([...fields])}, which a ${kind} database ignores.`;
  return [{ code: 'status/ignored', message, fix: 'Remove that from the recipe, or change its kind.' }];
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
function reportedWarnings(facts: WarningFacts): readonly Warning[] {
  const { reports, diagnosis } = facts;
  return (['outage', 'warning'] as const).flatMap((field) => {
    const telling = reports.filter(({ answers, report }) => answers && report?.[field] !== undefined);
    return [...new Set(telling.map(({ report }) => report?.[field]))].map((sentence): Warning => {
      const same = telling.filter(({ report }) => report?.[field] === sentence);
      const node = same[0]?.name ?? '';
      const logged = diagnosis.known(facts.symptom(node));
      const own = diagnosis.ofSentence(sentence ?? '', node);
      // A line about something else is not quoted.
      const known = own === null || own.fix === logged?.fix ? logged : own;
      const repair = diagnosis.repair(same[0]?.report?.repair, node);
      return {
        code: `status/${field}`,
        message: `${listed(same.map(({ name }) => name))}: ${sentence}.`,
        ...(own === null ? (repair ?? known) : known),
        ...(same.length === 1 ? { node } : {}),
      };
    });
  });
}

function replaceOrRemove(lab: string, node: string): Advice {
  const replace = { do: 'replace-member', node } as const;
  const remove = { do: 'remove-member', node } as const;
  return {
    fix: `Replace it: ${quoted(lab, replace)}. Or go on without it: ${quoted(lab, remove)}`,
    remedies: [replace, remove],
  };
}
