import { hasVotes, type DatabaseView, type Replica, type ReplicaSync } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { formatReplicationLag } from '../../../../shared/verdict/role-phrases.ts';
import { labWords } from '../../words.ts';
import { listMovingAddresses } from '../addresses.ts';

const words = labWords.replication;

/** The state of a replication stream. `ignored`: both ends respond and are connected, but the source sends nothing. */
export type StreamState = 'up' | 'unknown' | 'ignored' | 'down';

/** The replication stream that one replica of one database receives from its source. */
export interface ReplicationStream {
  readonly database: DatabaseView;
  readonly replica: Replica;
  readonly sync: ReplicaSync;
  readonly state: StreamState;
  /** Why the stream is not up. May be empty. */
  readonly why: string;
}

/** The ends of an arrow. `from` is null if no other node is the source. */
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
  /** The two lines of its label, e.g. `async` and `48 kB behind`. The second may be empty. */
  readonly head: string;
  readonly detail: string;
  /** Accessible name. */
  readonly label: string;
}

/**
 * Lists the replication links of a view: which node replicates from which, in all databases with a primary and
 * standbys. An unresponsive replica keeps its last known source.
 * It first groups the streams by their two ends, and then describes each group by its worst stream. A replica's `sync`
 * says where it replicates from.
 */
export function listReplicationLinks(view: LabView): readonly ReplicationLink[] {
  const databases = view.databases.filter((database) => !hasVotes(database));
  const streamGroups = new Map<string, ReplicationEnds & { readonly streams: ReplicationStream[] }>();
  for (const database of databases) {
    for (const replica of database.replicas) {
      const { sync, node: to } = replica;
      if (sync === undefined || replica.kind === 'none' || !view.nodes.some(({ name }) => name === to)) continue;
      const source = findSourceNode(sync, database, view);
      const from = source === to || !view.nodes.some(({ name }) => name === source) ? null : source;
      const key = words.ends(from, to);
      const streams = streamGroups.get(key)?.streams ?? [];
      streamGroups.set(key, {
        from,
        to,
        streams: [...streams, { database, replica, sync, ...getStreamState(replica, database) }],
      });
    }
  }
  return [...streamGroups].flatMap(([key, { from, to, streams }]): ReplicationLink[] => {
    const [worstStream] = streams.toSorted((a, b) => getSeverity(b) - getSeverity(a));
    if (worstStream === undefined) return [];
    const { state } = worstStream;
    const [head, worstDetail] = getLabelLines(worstStream);
    // Name the database if the label is not true for all of them.
    const appliesToAll =
      streams.length === databases.length &&
      streams.every((one) => getLabelLines(one).join() === [head, worstDetail].join());
    const detail = appliesToAll
      ? worstDetail
      : [worstStream.database.short, worstDetail].filter((part) => part !== '').join(': ');
    const description = [head, detail, worstStream.why].filter((part) => part !== '').join(', ');
    const synchronous = state === 'up' && worstStream.sync.synchronous === true;
    const isDegraded = state === 'up' && isPausedOrImpaired(worstStream);
    return [
      {
        key,
        from,
        to,
        streams,
        state,
        synchronous,
        isDegraded,
        head,
        detail,
        label: words.spoken(from, to, description),
      },
    ];
  });
}

/**
 * Resolves the node that a replica replicates from, or null if that is not clear. The source's address may be a virtual
 * IP address, which stands for the node that holds it, or that of a load balancer, which stands for the primary.
 */
function findSourceNode(
  { node, from, connected }: ReplicaSync,
  { replicas }: DatabaseView,
  view: LabView,
): string | null {
  if (replicas.some((one) => one.node === node)) return node;
  // `from` is the source's address as the product prints it, e.g. `tcp:172.28.31.100:6641`.
  const addressParts = from.split(':');
  const virtualIp = listMovingAddresses(view).find(({ address }) => addressParts.includes(address));
  const isLoadBalancer = view.nodes.some(
    ({ entry, addresses }) => entry === true && addresses.some(({ address }) => addressParts.includes(address)),
  );
  const primaries = replicas.filter(({ answers, leads, cut }) => answers && leads === true && cut !== true);
  // While the failover manager does not report where a virtual IP address is, a standby that is connected to that
  // address is taken to replicate from the primary.
  const leadsToPrimary = virtualIp === undefined ? isLoadBalancer : !virtualIp.isKnown && connected === true;
  const nodes = leadsToPrimary ? primaries.map((one) => one.node) : (virtualIp?.nodes ?? []);
  return nodes.length === 1 ? (nodes[0] ?? null) : null;
}

/**
 * Returns whether a replica's stream works. A replica that is out of sync but still connected to its source gets the
 * state `ignored`.
 */
function getStreamState(replica: Replica, { replicas }: DatabaseView): Pick<ReplicationStream, 'state' | 'why'> {
  const { kind, node, sync } = replica;
  if (kind === 'gone' || kind === 'stopped') return { state: 'down', why: words.ended(node) };
  const source = replicas.find((one) => one.node === sync?.node && one !== replica);
  // In cascading replication, the source is itself a standby. The stream works whatever happens upstream of that
  // source, so treat the source as a primary.
  const isCascading = sync?.cascades === true && source?.kind === 'standby';
  const status = getReplicationStatus(replica, {
    replicas: replicas.map((one) => (isCascading && one === source ? { ...one, leads: true } : one)),
  });
  if (status === null) return { state: 'unknown', why: words.silent(node) };
  if (status.state === 'unknown') return { state: 'unknown', why: status.why };
  if (status.state !== 'outOfSync') return { state: 'up', why: '' };
  const isConnected =
    sync?.connected === true && source?.answers === true && source.cut !== true && replica.cut !== true;
  return { state: isConnected ? 'ignored' : 'down', why: status.why };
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
function getLabelLines({ state, sync, replica }: ReplicationStream): readonly [head: string, detail: string] {
  if (state !== 'up') return [words.states[state], sync.mode === undefined ? '' : words.was(sync.mode)];
  const head = sync.mode ?? words.states.up;
  if (replica.impaired !== undefined) return [head, words.impaired[replica.impaired.cause]];
  if (sync.paused === true) return [head, labWords.sync.replayPaused];
  const { lag, behind } = sync;
  // PostgreSQL reports `lag`, in bytes. Other databases report `behind`, a number of rows.
  const lagAmount = lag === undefined ? behind : lag?.bytes;
  if (lagAmount === 0) return [head, words.noLag];
  // Omit the lag in seconds, which the side panel shows.
  const amount = formatReplicationLag(lag ? { ...sync, lag: { ...lag, seconds: null } } : sync);
  return [head, amount === null ? '' : words.behind(amount)];
}
