import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica, ReplicaSync } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { formatReplicationLag } from '../../../../shared/verdict/role-phrases.ts';
import { labWords } from '../../words.ts';
import { listVirtualIpAddresses } from '../addresses.ts';

const words = labWords.replication;

/** The state of a replication stream. `ignored`: both ends respond and are connected, but the source sends nothing. */
export type StreamState = 'up' | 'unknown' | 'ignored' | 'down';

/**
 * The replication stream that one replica of one database receives from its source. `sync` is what the replica reports
 * about that stream.
 */
export interface ReplicationStream {
  readonly database: DatabaseView;
  readonly replica: Replica;
  readonly sync: ReplicaSync;
  readonly state: StreamState;
  /** Why the stream is not up. Empty if it is up, or if no reason is known. */
  readonly reason: string;
}

/** The nodes at the ends of an arrow. `from` is null if the source is unknown, or is not another node of the lab. */
export interface ReplicationEnds {
  readonly from: string | null;
  readonly to: string;
}

/**
 * One replication arrow on the canvas: all streams that a node receives from the same source. Its state and label are
 * those of the worst stream.
 */
export interface ReplicationLink extends ReplicationEnds {
  readonly key: string;
  readonly streams: readonly ReplicationStream[];
  readonly state: StreamState;
  /** Whether commits currently wait for this replica. */
  readonly synchronous: boolean;
  /** Whether the link is up, but its replica is paused or impaired. */
  readonly isDegraded: boolean;
  /** The two lines of the arrow's label, e.g. `async` and `48 kB behind`. The second may be empty. */
  readonly labelTitle: string;
  readonly detail: string;
  /** The accessible name of the arrow. */
  readonly accessibleName: string;
}

/**
 * Lists which node replicates from which, in all databases with a primary and standbys. An unresponsive replica keeps
 * its last known source.
 */
export function listReplicationLinks(view: LabView): readonly ReplicationLink[] {
  const databases = view.databases.filter((database) => !hasElections(database));
  return groupStreams(databases, view).flatMap((group) => buildLink(group, databases.length) ?? []);
}

/** The streams of one arrow, at most one for each database. */
type StreamGroup = Pick<ReplicationLink, 'key' | 'from' | 'to' | 'streams'>;

/** Lists the stream of each standby, grouped by the two nodes at its ends. */
function groupStreams(databases: readonly DatabaseView[], view: LabView): readonly StreamGroup[] {
  const isLabNode = (node: string | null) => view.nodes.some(({ name }) => name === node);
  const groupsByKey = new Map<string, StreamGroup>();
  for (const database of databases) {
    for (const replica of database.replicas) {
      // Only a standby has `sync`.
      const { sync, node: to } = replica;
      if (sync === undefined || replica.kind === 'none' || !isLabNode(to)) continue;
      const source = findSourceNode(sync, database, view);
      const from = source === to || !isLabNode(source) ? null : source;
      const key = words.sourceAndTarget(from, to);
      const stream = { database, replica, sync, ...getStreamState(replica, database) };
      groupsByKey.set(key, { key, from, to, streams: [...(groupsByKey.get(key)?.streams ?? []), stream] });
    }
  }
  return [...groupsByKey.values()];
}

/** Builds an arrow with the state and label of its worst stream. Null if it has no stream. */
function buildLink(group: StreamGroup, databaseCount: number): ReplicationLink | null {
  const { from, to, streams } = group;
  const [worstStream] = streams.toSorted((a, b) => getSeverity(b) - getSeverity(a));
  if (worstStream === undefined) return null;
  const { state } = worstStream;
  const [title, worstDetail] = getLabelLines(worstStream);
  // Name the worst stream's database, e.g. `OVN NB: …`, unless the label is true for all databases.
  const appliesToAllDatabases =
    streams.length === databaseCount &&
    streams.every((one) => getLabelLines(one).join() === [title, worstDetail].join());
  const detail = appliesToAllDatabases ? worstDetail : joinNonEmpty([worstStream.database.short, worstDetail], ': ');
  return {
    ...group,
    state,
    synchronous: state === 'up' && worstStream.sync.synchronous === true,
    isDegraded: state === 'up' && isPausedOrImpaired(worstStream),
    labelTitle: title,
    detail,
    accessibleName: words.accessibleName(from, to, joinNonEmpty([title, detail, worstStream.reason], ', ')),
  };
}

const joinNonEmpty = (parts: readonly string[], separator: string): string =>
  parts.filter((part) => part !== '').join(separator);

/**
 * Resolves the node that a replica replicates from, or null if that is not clear. The source's address can be:
 * - that of another replica's node, which the replica's `sync.node` then names.
 * - that of a load balancer, which stands for the primary.
 * - a virtual IP address, which stands for the node that holds it.
 */
function findSourceNode(
  { node: reportedSource, from: sourceAddress, connected }: ReplicaSync,
  { replicas }: DatabaseView,
  view: LabView,
): string | null {
  if (replicas.some(({ node }) => node === reportedSource)) return reportedSource;
  // The product prints the address as e.g. `tcp:172.28.31.100:6641`.
  const addressParts = sourceAddress.split(':');
  const isSourceAddress = ({ address }: { readonly address: string }) => addressParts.includes(address);
  const primaries = replicas.filter(({ answers, leads, cut }) => answers && leads === true && cut !== true);
  const primaryNode = getOnlyNode(primaries.map(({ node }) => node));
  const virtualIp = listVirtualIpAddresses(view).find(isSourceAddress);
  if (virtualIp === undefined) {
    const loadBalancers = view.nodes.filter(({ entry }) => entry === true);
    return loadBalancers.some(({ addresses }) => addresses.some(isSourceAddress)) ? primaryNode : null;
  }
  // If it is not known which node holds the address, a connected standby is assumed to replicate from the primary.
  if (!virtualIp.isKnown && connected === true) return primaryNode;
  return getOnlyNode(virtualIp.nodes);
}

/** Returns the node if there is exactly one, and otherwise null. */
const getOnlyNode = (nodes: readonly string[]): string | null => (nodes.length === 1 ? (nodes[0] ?? null) : null);

/** Returns the state of a replica's stream, and the reason if it is not up. */
function getStreamState(replica: Replica, { replicas }: DatabaseView): Pick<ReplicationStream, 'state' | 'reason'> {
  const { kind, node, sync } = replica;
  if (kind === 'gone' || kind === 'stopped') return { state: 'down', reason: words.serverNotRunning(node) };
  const source = replicas.find((one) => one.node === sync?.node && one !== replica);
  // In cascading replication, the source is itself a standby. The stream works whatever happens upstream of that
  // source, so treat the source as a primary.
  const isCascading = sync?.cascades === true && source?.kind === 'standby';
  const status = getReplicationStatus(replica, {
    replicas: replicas.map((one) => (isCascading && one === source ? { ...one, leads: true } : one)),
  });
  if (status === null) return { state: 'unknown', reason: words.nodeUnresponsive(node) };
  if (status.state === 'unknown') return { state: 'unknown', reason: status.reason };
  if (status.state !== 'outOfSync') return { state: 'up', reason: '' };
  const isConnected =
    sync?.connected === true && source?.answers === true && source.cut !== true && replica.cut !== true;
  return { state: isConnected ? 'ignored' : 'down', reason: status.reason };
}

const isPausedOrImpaired = ({ sync, replica }: ReplicationStream): boolean =>
  sync.paused === true || replica.impaired !== undefined;

/** Ranks a stream from 0 (up, without lag) to 5 (down). */
function getSeverity(stream: ReplicationStream): number {
  const { state, sync } = stream;
  if (state !== 'up') return { unknown: 3, ignored: 4, down: 5 }[state];
  if (isPausedOrImpaired(stream)) return 2;
  const isLagging = (sync.lag?.bytes ?? sync.behind ?? 0) > 0;
  return isLagging ? 1 : 0;
}

/** Returns the two lines of a stream's label. The mode and the lag are only current while the stream is up. */
function getLabelLines({ state, sync, replica }: ReplicationStream): readonly [title: string, detail: string] {
  if (state !== 'up') return [words.states[state], sync.mode === undefined ? '' : words.lastKnownMode(sync.mode)];
  const title = sync.mode ?? words.states.up;
  if (replica.impaired !== undefined) return [title, words.impairmentByCause[replica.impaired.cause]];
  if (sync.paused === true) return [title, labWords.sync.replayPaused];
  return [title, describeLag(sync)];
}

/**
 * Describes how far a standby is behind, or returns an empty string if that is unknown. PostgreSQL measures bytes, in
 * `lag`, which is null while unknown. Other products have no `lag`, and count rows in `behind`.
 */
function describeLag(sync: ReplicaSync): string {
  const { lag, behind } = sync;
  const countsRows = lag === undefined;
  if ((countsRows ? behind : lag?.bytes) === 0) return words.noLag;
  // Omit the lag in seconds, which the side panel shows.
  const lagText = formatReplicationLag(lag ? { ...sync, lag: { ...lag, seconds: null } } : sync);
  return lagText === null ? '' : words.lag(lagText);
}
