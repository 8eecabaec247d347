import type { DatabaseView, Impairment } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Quorum } from '../../../../shared/model/quorum.ts';
import { advise, actionRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import {
  disagreement,
  foreignWarnings,
  impairments,
  joinAdvice,
  remedies,
} from '../../../core/observers/quorum-remedies.ts';
import { explain } from '../../../core/recipes/causes.ts';
import { knownCauses } from './causes.ts';
import { logged, type Evidence } from './evidence.ts';
import type { ClusterMember } from './cluster-members.ts';
import { domainWarning } from './failure-domains.ts';
import { withImpairments } from './impairments.ts';
import type { RaftNode } from './raft-node.ts';
import type { RollingUpgrade } from './rolling-upgrade.ts';
import type { LxdSources } from './sources.ts';
import { textOf, type Row } from './sql-results.ts';

/**
 * Milliseconds after which a condition is a problem. Members join and leave in several steps, and a join takes 1 to 3 s
 * (up to 10 s on a busy machine).
 */
const delays = { leftover: 5000, pending: 15_000, member: 5000, silent: 3000 };

export interface WarningFacts {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly sources: LxdSources;
  /** As its servers report it. */
  readonly database: DatabaseView;
  /** Why servers that respond cannot vote, by node. */
  readonly impairments: ReadonlyMap<string, Impairment>;
  /** Null if nobody waits for an upgrade. */
  readonly upgrade: RollingUpgrade | null;
  /** See {@link findLeftovers}. */
  readonly leftovers: readonly RaftNode[];
  /** Rows of the table `nodes`; null while unknown. */
  readonly rows: readonly Row[] | null;
  /** LXD's list of members; null while unknown. */
  readonly members: readonly ClusterMember[] | null;
  /** Node of the lab that has this address. */
  readonly nodeAt: (address: string) => string | null;
  /** Nodes whose daemon responds. */
  readonly running: readonly string[];
  /** The errors of members whose requests get no response while other nodes hang. */
  readonly stuck?: { readonly errors: readonly Quote[]; readonly hanging: readonly string[] };
  /** What the last request for the list of members ended with, if it failed. */
  readonly apiError: Quote | null;
  readonly evidence: Evidence;
}

/** The warnings of a lab. */
export function lxdWarnings(facts: WarningFacts, lasts: Lasts): readonly Warning[] {
  return [
    ...quorumWarning(facts),
    ...foreignWarnings(facts.lab, facts.database),
    ...impairmentWarnings(facts),
    ...domainWarning(facts),
    ...disagreement(facts.database, lasts),
    ...silentApi(facts, lasts),
    ...stuckWarnings(facts),
    ...removedWarnings(facts),
    ...nonMembers(facts, lasts),
    ...leftoverWarnings(facts),
    ...pending(facts, lasts),
    ...clockWarnings(facts),
  ];
}

/**
 * dqlite elects a leader within seconds, but LXD may keep its connection to one that vanished (30 to 40 s were
 * measured).
 */
function silentApi(facts: WarningFacts, lasts: Lasts): readonly Warning[] {
  const { database, members, sources, upgrade } = facts;
  const { leader } = quorumOf(database);
  if (leader === null || members !== null || upgrade !== null || !lasts('silent', delays.silent)) return [];
  return [
    {
      code: 'database/api-silent',
      message: `${sources.product}'s API does not respond, although ${leader} leads the database.`,
      ...silenceAdvice(facts, leader),
      database: database.id,
    },
  ];
}

function silenceAdvice({ lab, database, evidence, apiError }: WarningFacts, leader: string): Advice {
  const quote = logged(evidence, (text) => /transaction|database/i.test(text)) ?? apiError;
  const hasVanished = database.replicas.some(({ answers, cut, kind }) => kind !== 'none' && (!answers || cut === true));
  if (!hasVanished) return explain(quote, knownCauses({ lab, evidence, leader }, quote?.node ?? leader));
  return {
    fix: 'Wait: after the machine of a leader vanished, this took up to 40 s.',
    ...(quote === null ? {} : { quote }),
  };
}

/**
 * A member compares its clock with the time in each heartbeat, and allows 5 s (`nodeHeartbeatHandler` of LXD 5.0 and
 * Incus 6.0).
 */
function clockWarnings({ evidence, sources }: WarningFacts): readonly Warning[] {
  return evidence.reports
    .filter(({ node, about }) => about === null && evidence.members.some((member) => member.node === node))
    .map(({ node, text }) => ({
      code: 'member/clock',
      message: `The clock of ${node} differs from the leader's. ${sources.product} can then call working members Offline.`,
      fix: 'Set the clock that is wrong. The next heartbeat ends this warning.',
      quote: logged(evidence, (line) => line.includes('Time skew detected'), node) ?? { node, text },
      node,
    }));
}

function nonMembers(
  { lab, members, running, sources, database, nodeAt }: WarningFacts,
  lasts: Lasts,
): readonly Warning[] {
  if (members === null) return [];
  const known = new Set([
    ...members.map(({ address }) => nodeAt(address)),
    // These have their own warnings.
    ...database.replicas
      .filter(({ role, foreign }) => role === 'removed' || role === 'leftover' || foreign === true)
      .map(({ node }) => node),
  ]);
  return running
    .filter((node) => !known.has(node) && lasts(`member ${node}`, delays.member))
    .map((node) => ({
      code: 'node/not-a-member',
      message: `${node} is running, but is not a member of the ${sources.product} cluster.`,
      ...joinAdvice(lab, node),
      node,
    }));
}

/**
 * Servers of the database that are no members. They still count for the majority, but nobody will start them.
 * @param raft the servers according to the leader; null if there is none
 */
export function findLeftovers(
  raft: readonly RaftNode[] | null,
  rows: readonly Row[] | null,
  lasts: Lasts,
): readonly RaftNode[] {
  if (raft === null || rows === null) return [];
  const addresses = rows.map((row) => textOf(row, 'address'));
  return raft.filter(({ address }) => !addresses.includes(address) && lasts(`leftover ${address}`, delays.leftover));
}

function leftoverWarnings({ lab, leftovers, nodeAt, database }: WarningFacts): readonly Warning[] {
  return leftovers.map(({ address, role }) => {
    const node = nodeAt(address);
    return {
      code: 'database/leftover',
      message: `${node === null ? address : `${node} (${address})`} is a leftover: a ${role} of the database, but not a member.`,
      ...advise(lab, '', { do: 'action', action: 'remove-raft-node', settings: { address } }),
      ...(node === null ? {} : { node }),
      database: database.id,
    };
  });
}

/** A join begins with a row in state 1 of the table `nodes`. No list of members shows it. */
function pending({ rows, sources }: WarningFacts, lasts: Lasts): readonly Warning[] {
  return (rows ?? [])
    .filter((row) => row['state'] === 1)
    .map((row) => textOf(row, 'name'))
    .filter((name) => lasts(`pending ${name}`, delays.pending))
    .map((name) => ({
      code: 'member/pending',
      message: `${name} has not finished joining. ${sources.product} keeps a row for it that no list shows and no command removes.`,
      fix: `Create ${name} again and let it join with a new token. It then takes over the row.`,
      node: name,
    }));
}

/** If no member responds, there is one warning for all. */
function stuckWarnings({ stuck, members, sources }: WarningFacts): readonly Warning[] {
  if (stuck === undefined || members === null) return [];
  return stuck.errors.map((quote) => ({
    code: 'node/api-silent',
    message: `${sources.product}'s API hangs on ${quote.node}, although the database has a leader.`,
    fix: `It may still wait for ${listed(stuck.hanging)}. Use another member, or resume or kill ${listed(stuck.hanging)}.`,
    node: quote.node,
    peers: [],
    quote,
  }));
}

const wasRemoved = ({ role }: DatabaseView['replicas'][number]) => role === 'removed';

/** All members of an upgrade have the same message, which is needed only once. */
function impairmentWarnings({ database, impairments: all }: WarningFacts): readonly Warning[] {
  const warnings = impairments(withImpairments(database, all, false));
  return warnings.filter(({ message }, at) => warnings.findIndex((one) => one.message === message) === at);
}

/** A member that was removed by force while it was down starts again with its old copy of the database. */
function removedWarnings({ lab, sources, database }: WarningFacts): readonly Warning[] {
  return database.replicas.filter(wasRemoved).map(({ node }) => ({
    code: 'node/removed',
    message: `${node} was removed from the ${sources.product} cluster and still has its old database.`,
    ...joinAdvice(lab, node),
    node,
  }));
}

function quorumWarning({ lab, database, sources, impairments: faults, evidence }: WarningFacts): readonly Warning[] {
  const quorum = quorumOf(database);
  if (quorum.state !== 'lost') return [];
  const verb = quorum.answering === 1 ? 'responds' : 'respond';
  const fix = waysBack(database, quorum, faults);
  const quote = logged(evidence, (text) => /leader|transaction|global database/i.test(text), ...quorum.voting);
  const survivor = survivorOf(database, quorum);
  const recover =
    survivor === null ? null : advise(lab, 'If they are lost for good', actionRemedy('recover-quorum', survivor));
  return [
    {
      code: 'database/no-quorum',
      message: `${database.short} has no quorum. ${quorum.answering} of ${quorum.voters} voters ${verb}, ${quorum.needed} are needed. ${sources.product}'s API hangs until then; instances keep running.`,
      ...recover,
      fix: [fix, recover === null ? '' : `${recover.fix} runs \`${sources.admin} cluster recover-from-quorum-loss\`.`]
        .filter((part) => part !== '')
        .join('. '),
      ...(quote === null ? {} : { quote }),
      database: database.id,
    },
  ];
}

/**
 * How to bring back the missing voters. Restarting a node is not among them: it only helps with causes that have their
 * own warning.
 */
function waysBack(database: DatabaseView, quorum: Quorum, faults: WarningFacts['impairments']): string {
  return database.replicas
    .filter(({ node }) => quorum.members.includes(node) && !quorum.voting.includes(node))
    .map(({ node, kind, answers }) => {
      if (faults.has(node)) return `See the warning about ${node}`;
      if (kind === 'unknown' && !answers) return `Start the daemon of ${node}`;
      return remedies(database, { ...quorum, members: [node] });
    })
    .filter((words) => words !== '')
    .join(' · ');
}

/**
 * The member to recover with: the voter, or else the stand-by, that knows the newest term. The action itself compares
 * the copies. Null while a missing voter still responds, since it may have newer writes.
 */
function survivorOf({ replicas }: DatabaseView, { members, voting }: Quorum): string | null {
  const responding = replicas.filter(({ node, answers }) => answers && members.includes(node));
  if (responding.some(({ node }) => !voting.includes(node))) return null;
  const copies =
    responding.length > 0 ? responding : replicas.filter(({ kind, answers }) => answers && kind === 'standby');
  return copies.toSorted((a, b) => (b.term ?? 0) - (a.term ?? 0))[0]?.node ?? null;
}
