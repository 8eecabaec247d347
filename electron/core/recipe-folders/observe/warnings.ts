import { hasVotes } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { WarningCodes } from '../../../../shared/model/warning-codes.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { disagreementWarnings, describeMissingVoterRepairs } from '../../observers/quorum-warnings.ts';
import { warningDelaysMs, listServerWarnings, type DatabaseWarningFacts } from './server-warnings.ts';
import { listIgnoredFields } from './status-line.ts';

/** The warning codes that only labs of recipe folders have, each with its description for the manual. */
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

/** Builds a warning for each node that has not run all the setup steps of its recipe. */
export const listUnfinishedNodeWarnings = (lab: string, unfinished: ReadonlySet<string>): readonly Warning[] =>
  [...unfinished].map((node) => ({
    code: 'node/unfinished',
    message: `${node} has not run all steps of the recipe.`,
    ...advise(lab, 'Complete it', { do: 'finish' }),
    node,
    unfinished: true,
  }));

/**
 * Lists all warnings about one database of a recipe folder's lab: about its quorum or primary, what its status scripts
 * report, and each of its servers.
 * @param facts the database's `view`, each node's last status line (`reports`), and the means to diagnose a node's
 *   problem
 * @param hasPersistedInLab whether the problem with a key has existed for a number of milliseconds. Keys get the
 *   database's id as a prefix here
 */
export function listFolderDatabaseWarnings(
  facts: DatabaseWarningFacts,
  hasPersistedInLab: HasPersisted,
): readonly Warning[] {
  const { view, reports } = facts;
  const hasPersisted: HasPersisted = (key, ms) => hasPersistedInLab(`${view.id} ${key}`, ms);
  return [
    ...(hasVotes(view)
      ? [...listQuorumWarnings(facts, hasPersisted), ...disagreementWarnings(view, hasPersisted)]
      : listPrimaryWarnings(facts, hasPersisted)),
    ...listReportedWarnings(facts),
    ...reports.flatMap((report) => listServerWarnings(facts, report, hasPersisted)),
    ...listIgnoredFieldWarnings(facts),
  ].map((warning) => ({ ...warning, database: view.id }));
}

/**
 * Describes the consequence of a database having no quorum. `view.withoutQuorum` is set if writes continue and only
 * promotions stop. Either the recipe declares that behaviour, or the failover manager is in its failsafe mode.
 */
function describeQuorumLoss({ file, view }: DatabaseWarningFacts): string {
  if (view.withoutQuorum === undefined) return 'Writes fail.';
  const isDeclaredByRecipe = file.databases.some(({ id, withoutQuorum }) => id === view.id && withoutQuorum !== null);
  return `${isDeclaredByRecipe ? '' : 'In failsafe mode, writes go on while every node responds. '}Nothing can be promoted.`;
}

/**
 * Lists the warnings about the voters of a `majority` database: the quorum is lost, a member has no container,
 * the number of voters is even, or a server needs the votes of all voters.
 */
function listQuorumWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { lab, view, reports } = facts;
  const quorum = getQuorum(view);
  const { state, voters, answering, needed, members } = quorum;
  const { short } = view;
  const warnings: Warning[] = [];
  if (state === 'lost' && hasPersisted('lost', warningDelaysMs.role)) {
    const votingPhrase =
      view.traits.leaderless === true
        ? `${plural(answering, 'is', 'are')} in a group`
        : plural(answering, 'votes', 'vote');
    warnings.push({
      code: 'database/no-quorum',
      message: `${short} has no quorum. ${answering} of ${voters} ${votingPhrase}, ${needed} are needed. ${describeQuorumLoss(facts)}`,
      ...quorumAdvice(facts, describeMissingVoterRepairs(view, quorum)),
    });
  }
  for (const node of new Set(members))
    if (!reports.some(({ name }) => name === node) && hasPersisted(`gone ${node}`, warningDelaysMs.server))
      warnings.push({
        code: 'member/no-container',
        message: `${short} counts ${node} as a member, but its container is gone.`,
        ...(state === 'lost' ? { fix: 'It can be replaced once there is a quorum.' } : replaceOrRemove(lab, node)),
        node,
        unfinished: true,
      });
  // A node that is still being set up (`isMarked` is false) need not be a member yet.
  const areAllNodesMembers = reports.every(({ name, isMarked }) => isMarked === false || members.includes(name));
  const hasEvenVoters = voters > 0 && voters % 2 === 0;
  const needsPlainMajority = needed === voters / 2 + 1;
  if (state !== 'unknown' && areAllNodesMembers && hasEvenVoters && needsPlainMajority)
    warnings.push({
      code: 'database/even-voters',
      message: `${short} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
    });
  const nodesNeedingAllVotes = reports
    .filter(({ answers, report }) => answers && report?.needed === voters)
    .map(({ name }) => name);
  if (areAllNodesMembers && voters > 2 && nodesNeedingAllVotes[0] !== undefined)
    warnings.push({
      code: 'lab/at-risk',
      message: `${short} on ${formatList(nodesNeedingAllVotes)} needs all ${voters} votes.`,
      fix: 'Lower the quorum there, or add a node.',
      ...(nodesNeedingAllVotes.length === 1 ? { node: nodesNeedingAllVotes[0] } : {}),
    });
  return warnings;
}

/**
 * Builds the advice for a lost quorum. The recipe's repair action, if there is one, is offered for the running node
 * with the highest log index. If the index of any replica is unknown, the advice adds a caution, and first suggests
 * bringing the voters back.
 * @param returnAdvice how to bring the missing voters back; can be empty
 */
function quorumAdvice({ lab, file, view }: DatabaseWarningFacts, returnAdvice: string): Advice {
  const action = file.actions.find(({ repairs }) => repairs === 'quorum');
  const replicas = view.replicas.filter(({ kind }) => kind !== 'none');
  const runningReplicas = replicas.filter(({ kind }) => !['gone', 'frozen', 'unknown'].includes(kind));
  const [newestReplica] = runningReplicas.toSorted((a, b) => (b.index ?? -1) - (a.index ?? -1));
  if (action === undefined || newestReplica === undefined) return returnAdvice === '' ? {} : { fix: returnAdvice };
  const remedy = { do: 'action', action: action.id, node: newestReplica.node } as const;
  const nodesWithoutIndex = replicas.filter(({ index }) => index === null).map(({ node }) => node);
  if (nodesWithoutIndex.length === 0)
    return advise(lab, `No copy is newer than that on ${newestReplica.node}. ${action.title}`, remedy);
  const caution = `The position of ${formatList(nodesWithoutIndex)} is not known. Writes that ${newestReplica.node} lacks would be lost.`;
  const prefix = returnAdvice === '' ? '' : `${returnAdvice}. Otherwise: `;
  return advise(lab, `${prefix}${action.title}`, {
    ...remedy,
    caution,
  });
}

/** Warns if the status script prints fields that have no meaning for the kind of database. */
function listIgnoredFieldWarnings({ file, view, reports }: DatabaseWarningFacts): readonly Warning[] {
  const database = file.databases.find(({ id }) => id === view.id);
  const fields = new Set(
    reports.flatMap(({ report }) => (database && report ? listIgnoredFields(database, report) : [])),
  );
  if (database === undefined || fields.size === 0) return [];
  const kind = database.leaderless ? 'leaderless' : database.kind;
  const message = `The status script of ${view.short} prints ${formatList([...fields])}, which a ${kind} database ignores.`;
  return [{ code: 'status/ignored', message, fix: 'Remove that from the recipe, or change its kind.' }];
}

/** Lists the warnings about a `primary` database that has several primaries, or no reachable one. */
function listPrimaryWarnings(
  { lab, file, view, reports }: DatabaseWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { state, leaders } = getQuorum(view);
  const { short, promotedBy, replicas } = view;
  const rolePhrases = getRolePhrases(view);
  if (state === 'split' && hasPersisted('split', warningDelaysMs.role)) {
    const demoteActionId = file.actions.find(({ repairs }) => repairs === 'old primary')?.id;
    // A failover manager may already have chosen a side. The losing primary then names the demoting action in its
    // status line, and the action is offered only for that node. Otherwise it is offered for each primary.
    const losers = leaders.filter((node) =>
      reports.some(({ name, report }) => name === node && report?.repair === demoteActionId),
    );
    const nodesToDemote = losers.length > 0 ? losers : leaders;
    const commands =
      demoteActionId === undefined
        ? []
        : nodesToDemote.map((node) => quoteRemedy(lab, actionRemedy(demoteActionId, node)));
    return [
      {
        code: 'database/split',
        message: `${short} is split: ${formatList(leaders)} take writes.`,
        fix: `Only the writes of one can be kept.${commands.length === 0 ? '' : ` Give up those of a node: ${commands.join(' or ')}`}`,
      },
    ];
  }
  if (state !== 'no-leader' || !hasPersisted('none', warningDelaysMs.role)) return [];
  const promoteActionId = file.databases.find(({ id }) => id === view.id)?.promote ?? null;
  const standbys = replicas.filter(({ kind, answers, cut }) => kind === 'standby' && answers && cut !== true);
  const [candidate] = standbys.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  let advice: Advice = {};
  if (promoteActionId !== null && candidate !== undefined)
    advice = advise(
      lab,
      `Bring ${rolePhrases.theActive} back, or promote a ${rolePhrases.backup}`,
      actionRemedy(promoteActionId, candidate.node),
    );
  else if (promotedBy !== undefined) advice = { fix: `${promotedBy} has not promoted a ${rolePhrases.backup} yet.` };
  const message =
    leaders[0] === undefined
      ? `${short} has no ${rolePhrases.missing}, so writes fail.`
      : `${leaders[0]} is ${rolePhrases.theActive} of ${short}, but is cut off, so writes from other nodes fail.`;
  return [
    {
      code: 'database/no-active',
      message,
      ...advice,
      // Without `leaderlessSince`, no primary has been seen yet, so the lab may still be being set up.
      ...(view.leaderlessSince === undefined ? { unfinished: true } : {}),
    },
  ];
}

/**
 * Turns the `outage` and `warning` fields of status lines into warnings. The same sentence from several nodes becomes
 * one warning. Its advice has three possible sources: a known cause that matches the sentence, a known cause in the
 * node's log, and the `repair` that the status line names.
 */
function listReportedWarnings(facts: DatabaseWarningFacts): readonly Warning[] {
  const { reports, causeMatcher } = facts;
  return (['outage', 'warning'] as const).flatMap((field) => {
    const reportsWithField = reports.filter(({ answers, report }) => answers && report?.[field] !== undefined);
    return [...new Set(reportsWithField.map(({ report }) => report?.[field]))].map((sentence): Warning => {
      const reportsWithSentence = reportsWithField.filter(({ report }) => report?.[field] === sentence);
      const node = reportsWithSentence[0]?.name ?? '';
      const adviceFromLog = causeMatcher.findKnownAdvice(facts.collectSymptom(node));
      const adviceFromSentence = causeMatcher.findAdviceForText(sentence ?? '', node);
      // Prefer the advice from the log, which includes a quote, unless the reported sentence points to a different
      // cause.
      const knownAdvice =
        adviceFromSentence === null || adviceFromSentence.fix === adviceFromLog?.fix
          ? adviceFromLog
          : adviceFromSentence;
      const repairAdvice = causeMatcher.findRepairAdvice(reportsWithSentence[0]?.report?.repair, node);
      // A cause that matches the sentence takes priority over the repair that the status line names.
      return {
        code: `status/${field}`,
        message: `${formatList(reportsWithSentence.map(({ name }) => name))}: ${sentence}.`,
        ...(adviceFromSentence === null ? (repairAdvice ?? knownAdvice) : knownAdvice),
        ...(reportsWithSentence.length === 1 ? { node } : {}),
      };
    });
  });
}

/** Advises on a member whose container is gone: replace it, or remove it from the cluster. */
function replaceOrRemove(lab: string, node: string): Advice {
  const replace = { do: 'replace-member', node } as const;
  const remove = { do: 'remove-member', node } as const;
  return {
    fix: `Replace it: ${quoteRemedy(lab, replace)}. Or go on without it: ${quoteRemedy(lab, remove)}`,
    remedies: [replace, remove],
  };
}
