import {
  replicaWith,
  type DatabaseView,
  type KnownServer,
  type Replica,
  type ReplicaKind,
} from '../../../../shared/model/database.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { nodeLimits } from '../../../../shared/model/request.ts';
import { withoutForeign } from '../../../../shared/verdict/foreign.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { observedBy, type Seen } from '../../observers/poll-nodes.ts';
import { databaseInfo } from '../database-info.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import type { StatusFailure } from './ask-status.ts';
import { foreignText } from '../foreign-text.ts';
import type { Status } from './status-line.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';

/** What is known about one database on one node. */
export interface NodeReport extends Seen<Status> {
  readonly address: string;
  readonly failure: StatusFailure | null;
  /** From the log of its service, while it is stopped or silent. */
  readonly logged: Quote | null;
  /** Its service ends after each start, whatever it reports in between. */
  readonly isCrashing: boolean;
  readonly isMarked: boolean | null;
  /** It was seen leading or following since its node started, and is not leaving. */
  readonly hasWorked: boolean;
}

/** A database as the status lines of all nodes describe it. */
export function databaseView(
  file: Pick<RecipeFile, 'databases' | 'founders'>,
  database: FileDatabase,
  given: readonly NodeReport[],
): DatabaseView {
  const { promotedBy, withoutQuorum } = database;
  const reports = database.kind === 'majority' ? withoutGroup(given) : given;
  const view = withoutForeign({
    ...databaseInfo(database, file),
    electionTimer: null,
    ...(withoutQuorum === null ? {} : { withoutQuorum }),
    ...(promotedBy === null ? {} : { promotedBy: promotedBy.title, promotionNeeds: [promotedBy.needs ?? []].flat() }),
    ...(promotedBy?.choosesNewest === true ? { promotesInSync: true } : {}),
    replicas: reports.map((report) => replicaOf(database, report, reports)),
  });
  const current = reports.flatMap(({ name, answers, report }) =>
    answers && report !== null ? [{ ...report, name }] : [],
  );
  const needed = votesNeeded(
    current.flatMap((one) => one.needed ?? []),
    view,
  );
  const counted = needed === 0 || database.kind !== 'majority' ? view : { ...view, needed };
  const { leader, voting } = tallyOf(counted);
  const writers = current.filter(({ name }) => (database.leaderless ? voting.includes(name) : name === leader));
  const outage = writers.every((one) => one.outage !== undefined) ? writers[0]?.outage : undefined;
  const count = database.kind === 'primary' ? (writers[0]?.needsFollowers ?? 0) : 0;
  const successorsNeeded = promotedBy === null ? 1 : Math.max(1, ...current.map((one) => one.needsCandidates ?? 1));
  const whole = {
    ...counted,
    ...(successorsNeeded === 1 ? {} : { successorsNeeded }),
    // Otherwise the headline would give the reason once for each node.
    ...(outage === undefined ? {} : { outage: { why: outage }, replicas: view.replicas.map(withoutRefusal) }),
    ...(count === 0 ? {} : { needsFollowers: { count } }),
  };
  return database.kind === 'primary' ? withStricterFollowers(whole, reports) : whole;
}

/**
 * Where the servers differ, the strictest one counts: it may be the next to decide. One that needs more votes than
 * there are never decides, but still votes, so one of the others has to be left. 0 if no server names a number.
 */
function votesNeeded(named: readonly number[], view: DatabaseView): number {
  const possible = named.filter((votes) => votes <= tallyOf(view).voters);
  return possible.length === 0 ? Math.max(0, ...named) : Math.max(...possible, named.length - possible.length + 1);
}

/**
 * A follower that asks for more followers than its primary does, and than it would have, could take no writes after a
 * promotion.
 */
function withStricterFollowers(view: DatabaseView, reports: readonly NodeReport[]): DatabaseView {
  const left = inSync(view).length - 1;
  const replicas = view.replicas.map((replica) => {
    const { node, kind } = replica;
    const count = reports.find(({ name }) => name === node)?.report?.needsFollowers ?? 0;
    if (kind !== 'standby' || count <= Math.max(left, view.needsFollowers?.count ?? 0)) return replica;
    return { refusesClients: `${node} would refuse writes without ${copyWords(view).backups(count)}`, ...replica };
  });
  return { ...view, replicas };
}

/**
 * Members that wait to join while no group exists have lost their quorum. They have no vote only while there is a group
 * to join.
 */
function withoutGroup(reports: readonly NodeReport[]): readonly NodeReport[] {
  if (
    reports.some(
      ({ asking, answers, report }) => asking || (answers && ['leader', 'follower'].includes(report?.role ?? '')),
    )
  )
    return reports;
  return reports.map((one) =>
    one.isMarked === true && one.report?.role === 'joining'
      ? { ...one, report: { ...one.report, role: 'candidate', word: one.report.word ?? 'joining' } }
      : one,
  );
}

function withoutRefusal(replica: Replica): Replica {
  const { refusesClients, ...rest } = replica;
  return refusesClients === undefined ? replica : rest;
}

function replicaOf(database: FileDatabase, seen: NodeReport, all: readonly NodeReport[]): Replica {
  const { name: node, report: status } = seen;
  const base = {
    ...observedBy('status script', seen),
    node,
    address: database.ports === null ? seen.address : `${seen.address}:${database.ports.peers}`,
    ...(seen.detached.length > 0 ? { cut: true as const } : {}),
  };
  if (!seen.answers || status === null || status.role === 'stopped' || seen.isCrashing)
    return replicaWith({ ...base, ...absent(database, seen, all), answers: false });
  if (status.role === 'none') return replicaWith({ ...base, kind: 'none', votes: false });
  const { role, word, outage, facts } = status;
  const named = role === 'leader' || role === 'follower' ? database.words[role] : role;
  return replicaWith({
    ...base,
    // Generic code knows a candidate by this word.
    role: role === 'candidate' ? role : (word ?? named),
    status: role === 'candidate' ? (word ?? null) : null,
    leads: role === 'leader' && !database.leaderless,
    term: status.term ?? null,
    index: status.index ?? null,
    serverId: status.id ?? null,
    clusterId: status.cluster ?? null,
    ...(outage === undefined ? {} : { refusesClients: `${node} refuses clients: ${outage}` }),
    ...(facts === undefined
      ? {}
      : { facts: Object.entries(facts).map(([label, value]) => ({ label, value: String(value) })) }),
    ...(database.kind === 'majority' ? asVoter(database, node, status, all) : asCopy(node, status, all)),
  });
}

/** A server that says nothing now. Its last role is not shown, but whether it led decides what its return would do. */
function absent(
  database: FileDatabase,
  seen: NodeReport,
  all: readonly NodeReport[],
): Pick<Replica, 'kind'> & Partial<Replica> {
  const { state, report: last, failure, logged } = seen;
  const isStopped = seen.answers || seen.isCrashing;
  const kind: ReplicaKind =
    state === 'paused'
      ? 'frozen'
      : isStopped
        ? 'stopped'
        : state === 'running' || state === 'unreachable'
          ? 'unknown'
          : 'gone';
  const isFollowed = all.some(
    ({ answers, report }) => answers && report?.connected === true && leaderOf(report, all) === seen.name,
  );
  const led = last === null || last.role === 'stopped' ? null : last.role === 'leader';
  const line = logged === null ? '' : `. Its log: ${foreignText(logged.text)}`;
  const why =
    failure === null ? null : `the status script ${failure.problem}${failure.error === '' ? '' : `: ${failure.error}`}`;
  return {
    kind,
    status: isStopped ? `${seen.isCrashing ? 'keeps crashing' : 'stopped'}${line}` : why && `${why}${line}`,
    ...(failure?.isRefusal === true && !isStopped ? { refusesStatus: true } : {}),
    ...(failure?.isInvalid === true && !isStopped ? { hasInvalidStatus: true } : {}),
    // A server that waits for a person can still read its position from its files.
    ...(seen.answers && last?.role === 'stopped' && database.kind === 'majority' ? { index: last.index ?? null } : {}),
    serverId: last?.id ?? null,
    ...(database.kind === 'majority'
      ? { votes: state !== 'created' && last?.role !== 'none' && last?.role !== 'learner' }
      : { leads: kind === 'unknown' && isFollowed ? true : led, term: last?.term ?? null }),
  };
}

function asVoter({ leaderless }: FileDatabase, node: string, status: Status, all: readonly NodeReport[]) {
  const { role, members = [] } = status;
  const votes = role !== 'joining' && role !== 'learner';
  const servers = members.map((member): KnownServer => {
    const { address = '' } = member;
    const at = nodeAt(address, all) ?? nodeWithId(member.id, all);
    const id = member.id ?? all.find(({ name }) => name === at)?.report?.id ?? at ?? address;
    return { id, address, node: at, role: member.votes === false ? 'learner' : 'voter' };
  });
  const kind: ReplicaKind = !votes
    ? 'joining'
    : role === 'candidate'
      ? role
      : role === 'leader' && !leaderless
        ? role
        : 'voter';
  return {
    kind,
    votes,
    connected: role === 'candidate' || role === 'joining' ? false : true,
    leader: leaderless ? null : role === 'leader' ? node : leaderOf(status, all),
    ...(status.passedOver === undefined || leaderless
      ? {}
      : { passedOver: `${node} is not elected: ${status.passedOver}` }),
    // Outside the group, a server may only list itself.
    servers: leaderless && role === 'candidate' ? [] : servers,
    ...(members.some(({ reachable }) => reachable !== undefined)
      ? { peers: servers.filter((_, at) => members[at]?.reachable !== false).map(({ id }) => id) }
      : {}),
  };
}

function asCopy(node: string, status: Status, all: readonly NodeReport[]): Pick<Replica, 'kind'> & Partial<Replica> {
  const { role, connected = null } = status;
  if (role === 'leader') return { kind: 'active', leader: node };
  if (role === 'joining' || role === 'candidate') return { kind: role, connected: false };
  const leader = leaderOf(status, all);
  const passedOver = status.passedOver ?? (role === 'learner' ? 'it is a learner' : undefined);
  const isElsewhere = status.leader !== undefined && leader === null;
  return {
    kind: 'standby',
    connected,
    leader,
    sync: {
      from: status.leader ?? '',
      node: leader,
      connected: isElsewhere ? false : connected,
      behind: null,
      exclude: [],
    },
    ...(passedOver === undefined ? {} : { passedOver: `${node} is not promoted: ${passedOver}` }),
  };
}

/** The node that has last reported this id as its own. */
const nodeWithId = (id: string | undefined, all: readonly NodeReport[]): string | null =>
  all.find(({ report }) => id !== undefined && report?.id === id)?.name ?? null;

/** The node that a status names as its leader, by an id or an address. */
function leaderOf({ leader, members = [] }: Status, all: readonly NodeReport[]): string | null {
  if (leader === undefined) return null;
  const listed = members.find(({ id }) => id === leader);
  return nodeWithId(leader, all) ?? nodeAt(listed?.address ?? leader, all);
}

/**
 * The node in an address such as `172.28.31.12`, `http://172.28.31.12:2380` or `node-2:7000`. It need not have a
 * container any more, since the last byte of an address is 10 + the number of its node.
 */
function nodeAt(address: string, all: readonly NodeReport[]): string | null {
  const [, subnet, last, name] = /(?<![\w.])(?:(\d+\.\d+\.\d+)\.(\d+)(?![\d.])|(node-\d+)\b)/.exec(address) ?? [];
  if (name !== undefined) return name;
  const number = Number(last) - 10;
  const isOurs = all.some((one) => one.address.startsWith(`${subnet}.`));
  return isOurs && number >= nodeLimits.min && number <= nodeLimits.max ? `node-${number}` : null;
}
