import { hasElections } from '../../../../shared/model/replication.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { disagreementWarnings, describeMissingVoterRepairs } from '../../observers/quorum-warnings.ts';
import { warningDelaysMs, listServerWarnings, type DatabaseWarningFacts } from './server-warnings.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import { listReportedWarnings } from './reported-warnings.ts';
import { listIgnoredFields } from './status-line.ts';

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
 * @param facts its `reports` has one entry for each node of the lab, whose field `report` is that node's last status
 *   line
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
    ...listReportedWarnings(facts, hasPersisted),
    ...reports.flatMap((report) => listServerWarnings(facts, report, hasPersisted)),
    ...listIgnoredFieldWarnings(facts),
  ].map((warning) => ({ ...warning, database: database.id }));
}

/**
 * Describes the consequence of a lost quorum. Normally writes fail. But a database that only serves a failover manager
 * can have `withoutQuorum` in its view, which means that writes continue and only promotions stop.
 */
function describeQuorumLoss({ recipeFile, database }: DatabaseWarningFacts): string {
  const keepsAcceptingWrites = database.withoutQuorum !== undefined;
  if (!keepsAcceptingWrites) return 'Writes fail.';
  // The view has that field for one of two reasons: the recipe declares it, or the failover manager is in failsafe
  // mode, in which the primary keeps accepting writes as long as it reaches every node.
  const isDeclaredByRecipe = recipeFile.databases.some(
    ({ id, withoutQuorum }) => id === database.id && withoutQuorum !== null,
  );
  return `${isDeclaredByRecipe ? '' : 'In failsafe mode, writes go on while every node responds. '}Nothing can be promoted.`;
}

/**
 * Lists the warnings about the voters of a `majority` database: the quorum is lost, the number of voters is even,
 * or a server needs the votes of all voters.
 */
function listQuorumWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  return [
    ...listLostQuorumWarnings(facts, hasPersisted),
    // The number of voters is only judged once it is final.
    ...(areAllNodesMembers(facts) ? [...listEvenVoterWarnings(facts), ...listAllVotesNeededWarnings(facts)] : []),
  ];
}

/** Whether every node is a voter, apart from those that are still being set up. */
function areAllNodesMembers({ database, reports }: DatabaseWarningFacts): boolean {
  const { members } = getQuorum(database);
  return reports.every(({ name, hasFinishedSetup }) => hasFinishedSetup === false || members.includes(name));
}

function listLostQuorumWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { database } = facts;
  const quorum = getQuorum(database);
  const { state, voters, answering, needed } = quorum;
  if (state !== 'lost' || !hasPersisted('lost', warningDelaysMs.role)) return [];
  // E.g. `1 of 3 votes`, or `1 of 3 is in a group` if the database has no leader to vote for.
  const votingPhrase =
    database.traits.leaderless === true
      ? `${plural(answering, 'is', 'are')} in a group`
      : plural(answering, 'votes', 'vote');
  return [
    {
      code: 'database/no-quorum',
      message: `${database.short} has no quorum. ${answering} of ${voters} ${votingPhrase}, ${needed} are needed. ${describeQuorumLoss(facts)}`,
      ...buildQuorumAdvice(facts, describeMissingVoterRepairs(database, quorum)),
    },
  ];
}

function listEvenVoterWarnings({ database }: DatabaseWarningFacts): readonly Warning[] {
  const { state, voters, needed } = getQuorum(database);
  const hasEvenVoters = voters > 0 && voters % 2 === 0;
  // The message is only true for a plain majority, and a status line can set another quorum.
  const needsPlainMajority = needed === voters / 2 + 1;
  if (state === 'unknown' || !hasEvenVoters || !needsPlainMajority) return [];
  return [
    {
      code: 'database/even-voters',
      message: `${database.short} has ${voters} voters and can lose ${voters / 2 - 1}, the same as with ${voters - 1}. An even number adds no fault tolerance.`,
      fix: 'Add a node, or remove one.',
    },
  ];
}

/** Warns about servers whose configured quorum (`needed`) is all voters. With one or two voters, that is normal. */
function listAllVotesNeededWarnings({ database, reports }: DatabaseWarningFacts): readonly Warning[] {
  const { voters } = getQuorum(database);
  const nodes = reports
    .filter(
      ({ name, answers, report }) => answers && report?.needed === voters && !findReplica(database, name)?.foreign,
    )
    .map(({ name }) => name);
  if (voters <= 2 || nodes[0] === undefined) return [];
  return [
    {
      code: 'lab/at-risk',
      message: `${database.short} on ${formatList(nodes)} needs all ${voters} votes.`,
      fix: 'Lower the quorum there, or add a node.',
      ...(nodes.length === 1 ? { node: nodes[0] } : { subjects: nodes }),
    },
  ];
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
    return advise(lab, `No copy is newer than that on ${newestReplica.node}. Continue from it`, remedy);
  const caution = `The position of ${formatList(nodesWithoutIndex)} is not known. Writes that ${newestReplica.node} lacks would be lost.`;
  const prefix = bringBackText === '' ? '' : `${bringBackText}. Otherwise: `;
  return advise(lab, `${prefix}Continue from the copy on ${newestReplica.node}`, {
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

/** Lists the warnings about a `primary` database that has several primaries, or none that other nodes reach. */
function listPrimaryWarnings(facts: DatabaseWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { state } = getQuorum(facts.database);
  if (state === 'split' && hasPersisted('split', warningDelaysMs.role)) return [buildSplitWarning(facts)];
  if (state === 'no-leader' && hasPersisted('none', warningDelaysMs.role)) return [buildNoPrimaryWarning(facts)];
  return [];
}

/** Builds the warning about a split brain. It offers the recipe's action that demotes a primary, if there is one. */
function buildSplitWarning({ lab, recipeFile, database, reports }: DatabaseWarningFacts): Warning {
  const primaries = getQuorum(database).leaders;
  const demoteActionId = recipeFile.actions.find(({ repairs }) => repairs === 'old primary')?.id;
  // A failover manager may already have chosen a side. The losing primary then names the demoting action in its
  // status line, and the action is offered only for that node. Otherwise it is offered for each primary.
  const losingPrimaries = primaries.filter((node) =>
    reports.some(({ name, report }) => name === node && report?.repair === demoteActionId),
  );
  const nodesToDemote = losingPrimaries.length > 0 ? losingPrimaries : primaries;
  const commands =
    demoteActionId === undefined
      ? []
      : nodesToDemote.map((node) => quoteRemedy(lab, actionRemedy(demoteActionId, node)));
  return {
    code: 'database/split',
    message: `${database.short} is split: ${formatList(primaries)} accept writes.`,
    subjects: primaries,
    fix: `Only the writes of one can be kept.${commands.length === 0 ? '' : ` Give up those of a node: ${commands.join(' or ')}`}`,
  };
}

/** Builds the warning for the state `no-leader`: there is no primary, or the only one is cut off from the others. */
function buildNoPrimaryWarning(facts: DatabaseWarningFacts): Warning {
  const { database } = facts;
  const [cutOffPrimary] = getQuorum(database).leaders;
  const rolePhrases = getRolePhrases(database);
  const message =
    cutOffPrimary === undefined
      ? `${database.short} has no ${rolePhrases.activeNoun}, so writes fail.`
      : `${cutOffPrimary} is ${rolePhrases.thePrimary} of ${database.short}, but is cut off, so writes from other nodes fail.`;
  return {
    code: 'database/no-active',
    message,
    ...(cutOffPrimary === undefined ? {} : { subjects: [cutOffPrimary] }),
    ...advisePromotion(facts),
    // `leaderlessSince` is only set once a primary has been lost. Without it, the lab may still be being set up.
    ...(database.leaderlessSince === undefined ? { unfinished: true } : {}),
  };
}

/**
 * Advises promoting the newest reachable standby, if the recipe has an action for that. Otherwise it points to the
 * failover manager, if there is one.
 */
function advisePromotion({ lab, recipeFile, database }: DatabaseWarningFacts): Advice {
  const { promotedBy: failoverManager, replicas } = database;
  const rolePhrases = getRolePhrases(database);
  const promoteActionId = recipeFile.databases.find(({ id }) => id === database.id)?.promote ?? null;
  const reachableStandbys = replicas.filter(({ kind, answers, cut }) => kind === 'standby' && answers && cut !== true);
  const [newestStandby] = reachableStandbys.toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  if (promoteActionId !== null && newestStandby !== undefined)
    return advise(
      lab,
      `Bring ${rolePhrases.thePrimary} back, or promote a ${rolePhrases.backupNoun}`,
      actionRemedy(promoteActionId, newestStandby.node),
    );
  if (failoverManager === undefined) return {};
  return { fix: `${failoverManager} has not promoted a ${rolePhrases.backupNoun} yet.` };
}
