import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import { advise, actionRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import {
  disagreementWarnings,
  listForeignClusterWarnings,
  listImpairmentWarnings,
  joinAdvice,
  describeMissingVoterRepairs,
} from '../../../core/observers/quorum-warnings.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { adviseWaitingForVanished, listLxdKnownCauses } from './causes.ts';
import { findLoggedError } from './evidence.ts';
import { listLxdDiagnoses } from './diagnoses.ts';
import { buildFailureDomainWarnings } from './failure-domains.ts';
import { applyMemberFaults } from './impairments.ts';
import type { RaftNode } from './raft-node.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';
import type { LxdWarningFacts } from './warning-facts.ts';

/**
 * How long each condition must persist before it causes a warning. Members join and leave in several steps, and a join
 * takes 1 to 3 s (up to 10 s on a busy machine).
 */
const debounceMs = { leftoverServer: 5000, pendingJoin: 15_000, nonMember: 5000, unresponsiveApi: 3000, clock: 15_000 };

/**
 * Returns all warnings about an LXD or Incus lab.
 * @param hasPersisted says whether the named condition has held for some milliseconds, which hides conditions that
 *   occur briefly in normal operation
 */
export function buildLxdWarnings(facts: LxdWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  return [
    ...lostQuorumWarnings(facts),
    ...listForeignClusterWarnings(facts.lab, facts.database),
    ...impairmentWarnings(facts),
    ...buildFailureDomainWarnings(facts),
    ...disagreementWarnings(facts.database, hasPersisted),
    ...apiUnresponsiveWarnings(facts, hasPersisted),
    ...stuckApiWarnings(facts),
    ...removedMemberWarnings(facts),
    ...nonMemberWarnings(facts, hasPersisted),
    ...leftoverWarnings(facts),
    ...pendingJoinWarnings(facts, hasPersisted),
    ...clockWarnings(facts, hasPersisted),
    ...listLxdDiagnoses(facts, hasPersisted),
  ];
}

/**
 * Warns if no API responds although there is a leader. dqlite elects a new leader within seconds, but LXD may keep its
 * connection to one that has vanished (30 to 60 s were measured).
 */
function apiUnresponsiveWarnings(facts: LxdWarningFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { database, members, sources, upgrade } = facts;
  const { leader } = getQuorum(database);
  const doesAnyApiRespond = members !== null;
  const isUpgrading = upgrade !== null;
  if (leader === null || doesAnyApiRespond || isUpgrading) return [];
  if (!hasPersisted('silent', debounceMs.unresponsiveApi)) return [];
  return [
    {
      code: 'database/api-silent',
      message: `${sources.productName}'s API does not respond, although ${leader} leads the database.`,
      ...adviseOnUnresponsiveApi(facts, leader),
      subjects: [leader],
      database: database.id,
    },
  ];
}

/**
 * Advises waiting if a member is unresponsive or cut, because the API then recovers by itself. Otherwise explains the
 * error.
 */
function adviseOnUnresponsiveApi(
  { lab, database, evidence, apiError }: LxdWarningFacts,
  leader: string,
): Advice & Pick<Warning, 'waitsFor' | 'followsFrom'> {
  const quote = findLoggedError(evidence, (text) => /transaction|database/i.test(text)) ?? apiError;
  const waitAdvice = adviseWaitingForVanished(database);
  if (waitAdvice === null)
    return explainError(quote, listLxdKnownCauses({ labName: lab, evidence, leader }, quote?.node ?? leader));
  return { ...waitAdvice, ...(quote === null ? {} : { quote }) };
}

/**
 * Warns of clock skew that a member has reported. Each member compares its clock with the time in every heartbeat, and
 * allows 5 s (`nodeHeartbeatHandler` of LXD 5.0 and Incus 6.0). A heartbeat that a partition has delayed looks the
 * same, until the next one. The leader gets no next one, so its own report is out of date.
 */
function clockWarnings(
  { evidence, sources, database }: LxdWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { leader } = getQuorum(database);
  // Members report failed heartbeats and clock skew. Only a failed heartbeat has a `failedNode`.
  return evidence.productWarnings
    .filter(({ node, failedNode }) => failedNode === null && evidence.members.some((member) => member.node === node))
    .filter(({ node }) => node !== leader && hasPersisted(`clock ${node}`, debounceMs.clock))
    .map(({ node, text }) => ({
      code: 'member/clock',
      message: `The clock of ${node} differs from the leader's. ${sources.productName} can then report working members as Offline.`,
      fix: 'Set the clock that is wrong. The next heartbeat ends this warning.',
      quote: findLoggedError(evidence, (line) => line.includes('Time skew detected'), node) ?? { node, text },
      node,
    }));
}

/** Warns of each running node that is not in the member list. */
function nonMemberWarnings(
  { lab, members, respondingNodes, sources, database, findNodeByAddress }: LxdWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  if (members === null) return [];
  const explainedNodes = new Set([
    ...members.map(({ address }) => findNodeByAddress(address)),
    // These have their own warnings. A foreign node belongs to another cluster.
    ...database.replicas
      .filter(({ role, foreign }) => role === 'removed' || role === 'leftover' || foreign === true)
      .map(({ node }) => node),
  ]);
  return respondingNodes
    .filter((node) => !explainedNodes.has(node) && hasPersisted(`member ${node}`, debounceMs.nonMember))
    .map((node) => ({
      code: 'node/not-a-member',
      message: `${node} is running, but is not a member of the ${sources.productName} cluster.`,
      ...joinAdvice(lab, node),
      node,
    }));
}

/**
 * Returns the leftovers: Raft servers that are not cluster members. They still count towards the majority, but nobody
 * will start them.
 * @param raftServers the servers according to the leader, or null if there is no leader
 */
export function findLeftovers(
  raftServers: readonly RaftNode[] | null,
  rows: readonly SqlResultRow[] | null,
  hasPersisted: HasPersisted,
): readonly RaftNode[] {
  if (raftServers === null || rows === null) return [];
  const memberAddresses = rows.map((row) => getCellText(row, 'address'));
  return raftServers.filter(
    ({ address }) =>
      !memberAddresses.includes(address) && hasPersisted(`leftover ${address}`, debounceMs.leftoverServer),
  );
}

function leftoverWarnings({ lab, leftovers, findNodeByAddress, database }: LxdWarningFacts): readonly Warning[] {
  return leftovers.map(({ address, role }) => {
    const node = findNodeByAddress(address);
    return {
      code: 'database/leftover',
      message: `${node === null ? address : `${node} (${address})`} is a leftover: a ${role} of the database, but not a member.`,
      ...advise(lab, '', { do: 'action', action: 'remove-raft-node', settings: { address } }),
      ...(node === null ? {} : { node }),
      subjects: [address],
      database: database.id,
    };
  });
}

/**
 * Warns of joins that have not finished. A join begins with a pending row in the table `nodes`, which no member list
 * shows.
 */
function pendingJoinWarnings(
  { memberRows, sources, findNodeByAddress }: LxdWarningFacts,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const pendingState = 1;
  return (memberRows ?? [])
    .filter((row) => row['state'] === pendingState)
    .map((row) => ({ name: getCellText(row, 'name'), address: getCellText(row, 'address') }))
    .filter(({ name }) => hasPersisted(`pending ${name}`, debounceMs.pendingJoin))
    .map(({ name, address }) => ({
      code: 'member/pending',
      message: `${name} has not finished joining. ${sources.productName} keeps a row for it that no list shows and no command removes.`,
      fix: `Create ${name} again and let it join with a new token. It then takes over the row.`,
      node: findNodeByAddress(address) ?? name,
      subjects: [name, address],
    }));
}

/**
 * Warns of each member whose API hangs. If no member responds at all, `apiUnresponsiveWarnings` gives one warning for
 * all instead.
 */
function stuckApiWarnings({ stuckApis, members, sources }: LxdWarningFacts): readonly Warning[] {
  if (stuckApis === undefined || members === null) return [];
  return stuckApis.errors.map((quote) => ({
    code: 'node/api-silent',
    message: `${sources.productName}'s API hangs on ${quote.node}, although the database has a leader.`,
    fix: `It may still wait for ${formatList(stuckApis.hangingNodes)}. Use another member, or resume or kill ${formatList(stuckApis.hangingNodes)}.`,
    node: quote.node,
    subjects: stuckApis.hangingNodes,
    // A cut link between this node and the leader would explain the hang, so the warning is hidden during such a cut.
    // An empty `peers` asks for that.
    peers: [],
    quote,
  }));
}

const wasRemoved = ({ role }: DatabaseView['replicas'][number]) => role === 'removed';

/**
 * Warns of impaired members: those that respond, but cannot vote. Duplicates are removed, because all members in a
 * rolling upgrade have the same message.
 */
function impairmentWarnings({ database, impairments }: LxdWarningFacts): readonly Warning[] {
  // While a member serves requests, some impairments are not counted against the quorum. Each of them still needs its
  // warning, so mark the replicas as if no member served.
  const databaseWithAllImpairments = applyMemberFaults(database, impairments, /* isAnyMemberServing */ false);
  const warnings = listImpairmentWarnings(databaseWithAllImpairments);
  return warnings.filter(
    ({ message }, index) => warnings.findIndex((warning) => warning.message === message) === index,
  );
}

/** Warns of members that were removed by force while they were down, and have started again with their old replica. */
function removedMemberWarnings({ lab, sources, database }: LxdWarningFacts): readonly Warning[] {
  return database.replicas.filter(wasRemoved).map(({ node }) => ({
    code: 'node/removed',
    message: `${node} was removed from the ${sources.productName} cluster and still has its old database.`,
    ...joinAdvice(lab, node),
    node,
  }));
}

/** Warns of a lost quorum. The fix says how to bring back each missing voter, and how to recover without them. */
function lostQuorumWarnings({ lab, database, sources, impairments, evidence }: LxdWarningFacts): readonly Warning[] {
  const quorum = getQuorum(database);
  if (quorum.state !== 'lost') return [];
  const verb = quorum.answering === 1 ? 'responds' : 'respond';
  const voterRepairs = describeVoterRepairs(database, quorum, impairments);
  const quote = findLoggedError(evidence, (text) => /leader|transaction|global database/i.test(text), ...quorum.voting);
  const survivor = chooseSurvivor(database, quorum);
  const recoveryAdvice =
    survivor === null ? null : advise(lab, 'If they are lost for good', actionRemedy('recover-quorum', survivor));
  const recoveryText =
    recoveryAdvice === null
      ? ''
      : `${recoveryAdvice.fix} runs \`${sources.adminCommand} cluster recover-from-quorum-loss\`.`;
  return [
    {
      code: 'database/no-quorum',
      message: `${database.short} has no quorum. ${quorum.answering} of ${quorum.voters} voters ${verb}, ${quorum.needed} are needed. ${sources.productName}'s API hangs until then; instances keep running.`,
      // The recovery provides the button (`remedies`). Its `fix` is replaced by one that starts with the repairs.
      ...recoveryAdvice,
      fix: [voterRepairs, recoveryText].filter((part) => part !== '').join('. '),
      ...(quote === null ? {} : { quote }),
      subjects: quorum.members.filter((node) => !quorum.voting.includes(node)),
      database: database.id,
    },
  ];
}

/**
 * Describes how to bring back each missing voter, e.g. `Start node-2 · See the warning about node-3`. An impaired voter
 * has its own warning, and a silent daemon on a running node has to be started. Any other voter gets the advice that
 * all recipes share.
 */
function describeVoterRepairs(
  database: DatabaseView,
  quorum: Quorum,
  impairments: LxdWarningFacts['impairments'],
): string {
  const { members: allVoters, voting: workingVoters } = quorum;
  const isMissingVoter = (node: string) => allVoters.includes(node) && !workingVoters.includes(node);
  return database.replicas
    .filter(({ node }) => isMissingVoter(node))
    .map(({ node, kind, answers }) => {
      if (impairments.has(node)) return `See the warning about ${node}`;
      const isDaemonDown = kind === 'stopped' || (kind === 'unknown' && !answers);
      if (isDaemonDown) return `Start the daemon of ${node}`;
      // The shared function advises on all missing voters in `members`, so give it only this one.
      return describeMissingVoterRepairs(database, { ...quorum, members: [node] });
    })
    .filter((text) => text !== '')
    .join(' · ');
}

/**
 * Chooses the member to suggest for a quorum recovery: the responding voter with the newest term. If no voter responds,
 * it is the responding stand-by with the newest term. This is only a suggestion, because the recovery action compares
 * the replicas itself. Returns null if an impaired voter still responds, because that voter may have newer writes.
 */
function chooseSurvivor(
  { replicas }: DatabaseView,
  { members: allVoters, voting: workingVoters }: Quorum,
): string | null {
  const respondingVoters = replicas.filter(({ node, answers }) => answers && allVoters.includes(node));
  const hasImpairedVoter = respondingVoters.some(({ node }) => !workingVoters.includes(node));
  if (hasImpairedVoter) return null;
  const candidates =
    respondingVoters.length > 0
      ? respondingVoters
      : replicas.filter(({ kind, answers }) => answers && kind === 'standby');
  return candidates.toSorted((a, b) => (b.term ?? 0) - (a.term ?? 0))[0]?.node ?? null;
}
