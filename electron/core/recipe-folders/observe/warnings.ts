import { hasElections } from '../../../../shared/model/database.ts';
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
export const listUnfinishedNodeWarnings = (lab: string, unfinishedNodes: ReadonlySet<string>): readonly Warning[] =>
  [...unfinishedNodes].map((node) => ({
    code: 'node/unfinished',
    message: `${node} has not run all steps of the recipe.`,
    ...advise(lab, 'Complete it', { do: 'finish' }),
    node,
    unfinished: true,
  }));

/**
 * Lists all warnings about one database of a recipe folder's lab: about its quorum or primary, about what its status
 * scripts report, and about each of its servers.
 */
export function listFolderDatabaseWarnings(
  facts: DatabaseWarningFacts,
  hasPersistedInLab: HasPersisted,
): readonly Warning[] {
  const { database, reports } = facts;
  // Prefix the keys of problems, so that they differ from those of the lab's other databases.
  const hasPersisted: HasPersisted = (key, ms) => hasPersistedInLab(`${database.id} ${key}`, ms);
  return [
    ...(hasElections(database)
      ? [...listQuorumWarnings(facts, hasPersisted), ...disagreementWarnings(database, hasPersisted)]
      : listPrimaryWarnings(facts, hasPersisted)),
    ...listReportedWarnings(facts),
    ...reports.flatMap((report) => listServerWarnings(facts, report, hasPersisted)),
    ...listIgnoredFieldWarnings(facts),
  ].map((warning) => ({ ...warning, database: database.id }));
}

/** Describes the consequence of a lost quorum. */
function describeQuorumLoss({ recipeFile, database }: DatabaseWarningFacts): string {
  const keepsAcceptingWrites = database.withoutQuorum !== undefined;
  if (!keepsAcceptingWrites) return 'Writes fail.';
  // If the recipe does not declare that writes continue, the reason is the failover manager's failsafe mode.
  const isDeclaredByRecipe = recipeFile.databases.some(
    ({ id, withoutQuorum }) => id === database.id && withoutQuorum !== null,
  );
  return `${isDeclaredByRecipe ? '' : 'In failsafe mode, writes go on while every node responds. '}Nothing can be promoted.`;
}

/**
 * Lists the warnings about the voters of a `majority` database: the quorum is lost, a member has no container, the
 * number of voters is even, or a server needs the votes of all voters.
 */
function listQuorumWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { lab, database, reports } = facts;
  const quorum = getQuorum(database);
  const { state, voters: voterCount, answering: respondingVoters, needed: neededVotes, members } = quorum;
  const { short: shortTitle } = database;
  const warnings: Warning[] = [];
  if (state === 'lost' && hasPersisted('lost', warningDelaysMs.role)) {
    const votingPhrase =
      database.traits.leaderless === true
        ? `${plural(respondingVoters, 'is', 'are')} in a group`
        : plural(respondingVoters, 'votes', 'vote');
    warnings.push({
      code: 'database/no-quorum',
      message: `${shortTitle} has no quorum. ${respondingVoters} of ${voterCount} ${votingPhrase}, ${neededVotes} are needed. ${describeQuorumLoss(facts)}`,
      ...buildQuorumAdvice(facts, describeMissingVoterRepairs(database, quorum)),
    });
  }
  for (const node of new Set(members))
    if (!reports.some(({ name }) => name === node) && hasPersisted(`gone ${node}`, warningDelaysMs.server))
      warnings.push({
        code: 'member/no-container',
        message: `${shortTitle} counts ${node} as a member, but its container is gone.`,
        ...(state === 'lost'
          ? { fix: 'It can be replaced once there is a quorum.' }
          : adviseReplaceOrRemove(lab, node)),
        node,
        unfinished: true,
      });
  // A node that is still being set up need not be a member yet.
  const areAllNodesMembers = reports.every(
    ({ name, hasFinishedSetup }) => hasFinishedSetup === false || members.includes(name),
  );
  const hasEvenVoters = voterCount > 0 && voterCount % 2 === 0;
  const needsPlainMajority = neededVotes === voterCount / 2 + 1;
  if (state !== 'unknown' && areAllNodesMembers && hasEvenVoters && needsPlainMajority)
    warnings.push({
      code: 'database/even-voters',
      message: `${shortTitle} has ${voterCount} voters and can lose ${voterCount / 2 - 1}, the same as with ${voterCount - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
    });
  const nodesNeedingAllVotes = reports
    .filter(({ answers, report: statusLine }) => answers && statusLine?.needed === voterCount)
    .map(({ name }) => name);
  if (areAllNodesMembers && voterCount > 2 && nodesNeedingAllVotes[0] !== undefined)
    warnings.push({
      code: 'lab/at-risk',
      message: `${shortTitle} on ${formatList(nodesNeedingAllVotes)} needs all ${voterCount} votes.`,
      fix: 'Lower the quorum there, or add a node.',
      ...(nodesNeedingAllVotes.length === 1 ? { node: nodesNeedingAllVotes[0] } : {}),
    });
  return warnings;
}

/**
 * Builds the advice for a lost quorum. The recipe's repair action, if there is one, is offered for the running node
 * with the highest log index. If the index of any replica is unknown, the advice adds a caution, and first suggests
 * bringing the voters back.
 * @param bringBackText the advice on how to bring the missing voters back; can be empty
 */
function buildQuorumAdvice({ lab, recipeFile, database }: DatabaseWarningFacts, bringBackText: string): Advice {
  const action = recipeFile.actions.find(({ repairs }) => repairs === 'quorum');
  const replicas = database.replicas.filter(({ kind }) => kind !== 'none');
  const runningReplicas = replicas.filter(({ kind }) => !['gone', 'frozen', 'unknown'].includes(kind));
  const [newestReplica] = runningReplicas.toSorted((a, b) => (b.index ?? -1) - (a.index ?? -1));
  if (action === undefined || newestReplica === undefined) return bringBackText === '' ? {} : { fix: bringBackText };
  const remedy = { do: 'action', action: action.id, node: newestReplica.node } as const;
  const nodesWithoutIndex = replicas.filter(({ index }) => index === null).map(({ node }) => node);
  if (nodesWithoutIndex.length === 0)
    return advise(lab, `No copy is newer than that on ${newestReplica.node}. ${action.title}`, remedy);
  const caution = `The position of ${formatList(nodesWithoutIndex)} is not known. Writes that ${newestReplica.node} lacks would be lost.`;
  const prefix = bringBackText === '' ? '' : `${bringBackText}. Otherwise: `;
  return advise(lab, `${prefix}${action.title}`, {
    ...remedy,
    caution,
  });
}

/** Warns if the status script prints fields that have no meaning for the kind of database. */
function listIgnoredFieldWarnings({ recipeFile, database, reports }: DatabaseWarningFacts): readonly Warning[] {
  const declaration = recipeFile.databases.find(({ id }) => id === database.id);
  const fields = new Set(
    reports.flatMap(({ report: statusLine }) =>
      declaration && statusLine ? listIgnoredFields(declaration, statusLine) : [],
    ),
  );
  if (declaration === undefined || fields.size === 0) return [];
  const kind = declaration.leaderless ? 'leaderless' : declaration.kind;
  const message = `The status script of ${database.short} prints ${formatList([...fields])}, which a ${kind} database ignores.`;
  return [{ code: 'status/ignored', message, fix: 'Remove that from the recipe, or change its kind.' }];
}

/** Lists the warnings about a `primary` database that has several primaries, or no reachable one. */
function listPrimaryWarnings(
  { lab, recipeFile, database, reports }: DatabaseWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { state, leaders: primaries } = getQuorum(database);
  const { short: shortTitle, promotedBy: failoverManager, replicas } = database;
  const rolePhrases = getRolePhrases(database);
  if (state === 'split' && hasPersisted('split', warningDelaysMs.role)) {
    const demoteActionId = recipeFile.actions.find(({ repairs }) => repairs === 'old primary')?.id;
    // A failover manager may already have chosen a side. The losing primary then names the demoting action in its
    // status line, and the action is offered only for that node. Otherwise it is offered for each primary.
    const losingPrimaries = primaries.filter((node) =>
      reports.some(({ name, report: statusLine }) => name === node && statusLine?.repair === demoteActionId),
    );
    const nodesToDemote = losingPrimaries.length > 0 ? losingPrimaries : primaries;
    const commands =
      demoteActionId === undefined
        ? []
        : nodesToDemote.map((node) => quoteRemedy(lab, actionRemedy(demoteActionId, node)));
    return [
      {
        code: 'database/split',
        message: `${shortTitle} is split: ${formatList(primaries)} accept writes.`,
        fix: `Only the writes of one can be kept.${commands.length === 0 ? '' : ` Give up those of a node: ${commands.join(' or ')}`}`,
      },
    ];
  }
  if (state !== 'no-leader' || !hasPersisted('none', warningDelaysMs.role)) return [];
  const promoteActionId = recipeFile.databases.find(({ id }) => id === database.id)?.promote ?? null;
  const reachableStandbys = replicas.filter(({ kind, answers, cut }) => kind === 'standby' && answers && cut !== true);
  const [newestStandby] = reachableStandbys.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  let advice: Advice = {};
  if (promoteActionId !== null && newestStandby !== undefined)
    advice = advise(
      lab,
      `Bring ${rolePhrases.thePrimary} back, or promote a ${rolePhrases.backupNoun}`,
      actionRemedy(promoteActionId, newestStandby.node),
    );
  else if (failoverManager !== undefined)
    advice = { fix: `${failoverManager} has not promoted a ${rolePhrases.backupNoun} yet.` };
  const message =
    primaries[0] === undefined
      ? `${shortTitle} has no ${rolePhrases.activeNoun}, so writes fail.`
      : `${primaries[0]} is ${rolePhrases.thePrimary} of ${shortTitle}, but is cut off, so writes from other nodes fail.`;
  return [
    {
      code: 'database/no-active',
      message,
      ...advice,
      // If no primary has ever been seen, the lab may still be being set up.
      ...(database.leaderlessSince === undefined ? { unfinished: true } : {}),
    },
  ];
}

/**
 * Turns the `outage` and `warning` fields of status lines into warnings. The same sentence from several nodes becomes
 * one warning.
 */
function listReportedWarnings(facts: DatabaseWarningFacts): readonly Warning[] {
  const { reports, causeMatcher } = facts;
  return (['outage', 'warning'] as const).flatMap((field) => {
    const reportsWithField = reports.filter(({ answers, report }) => answers && report?.[field] !== undefined);
    return [...new Set(reportsWithField.map(({ report }) => report?.[field]))].map((sentence): Warning => {
      const reportsWithSentence = reportsWithField.filter(({ report }) => report?.[field] === sentence);
      const [firstReport] = reportsWithSentence;
      const node = firstReport?.name ?? '';
      const adviceFromLog = causeMatcher.findKnownAdvice(facts.collectSymptom(node));
      const adviceFromSentence = causeMatcher.findAdviceForText(sentence ?? '', node);
      const adviceFromRepairField = causeMatcher.findRepairAdvice(firstReport?.report?.repair, node);
      return {
        code: `status/${field}`,
        message: `${formatList(reportsWithSentence.map(({ name }) => name))}: ${sentence}.`,
        ...chooseAdvice(adviceFromSentence, adviceFromRepairField, adviceFromLog),
        ...(reportsWithSentence.length === 1 ? { node } : {}),
      };
    });
  });
}

/**
 * Chooses the first available advice: that of a known cause that matches the reported sentence, that of the `repair` in
 * the status line, or that of a known cause in the node's log.
 */
function chooseAdvice(
  fromSentence: Advice | null,
  fromRepairField: Advice | null,
  fromLog: Advice | null,
): Advice | null {
  if (fromSentence === null) return fromRepairField ?? fromLog;
  // If both have the same fix, prefer the advice from the log, which includes a quote.
  return fromSentence.fix === fromLog?.fix ? fromLog : fromSentence;
}

/** Advises on a member whose container is gone: replace it, or remove it from the cluster. */
function adviseReplaceOrRemove(lab: string, node: string): Advice {
  const replace = { do: 'replace-member', node } as const;
  const remove = { do: 'remove-member', node } as const;
  return {
    fix: `Replace it: ${quoteRemedy(lab, replace)}. Or go on without it: ${quoteRemedy(lab, remove)}`,
    remedies: [replace, remove],
  };
}
