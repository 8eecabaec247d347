import type { ClientHistory, ClientSummary, ExperimentView } from '../../../../shared/model/experiment.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';
import { countWrites, findLostWrites, type WriteOutcomeCounts } from './lost-writes.ts';
import { getPauseThresholdMs, splitTimeSpan, type TimeSpan } from './pauses.ts';

/** The sequence numbers of the writes whose rows exist at the end, keyed by the node of their client. */
export type FinalRead = ReadonlyMap<string, ReadonlySet<number>>;

type Write = ClientHistory['writes'][number];
type StaleRead = ExperimentView['stale'][number];

/** A client's history, after its writes were compared with the rows that exist at the end. */
interface CheckedClient extends ClientHistory {
  readonly isLost: (write: Write) => boolean;
  readonly surviving: readonly Write[];
  readonly counts: WriteOutcomeCounts;
}

/**
 * The findings of {@link checkHistory}: lost writes, stale reads, gaps in availability, and a summary for each client.
 */
export interface HistoryCheckResult extends Pick<
  ExperimentView,
  'verdict' | 'writes' | 'lost' | 'gaps' | 'points' | 'stale'
> {
  readonly clients: readonly Omit<ClientSummary, 'server' | 'why'>[];
}

/** Returns when a write ended, counted from the start of the experiment. */
const getEndMs = ({ ms: sentAtMs, took: durationMs }: Write) => sentAtMs + durationMs;

/**
 * Checks an experiment for lost writes and stale reads, by comparing the results that the clients received with the
 * rows that exist at the end. Each write inserts its own row, so this needs no search over orderings. A write is *lost*
 * if it was acknowledged but has no row, and *surviving* if it was acknowledged and has one.
 * @param finalRead null if the rows were not read. The verdict is then `unknown`, and figures that need the rows are
 *   null
 * @param durationMs how long the clients wrote
 */
export function checkHistory(
  history: readonly ClientHistory[],
  finalRead: FinalRead | null,
  durationMs: number,
): HistoryCheckResult {
  const checkedClients = history.map((client) => checkClientWrites(client, finalRead));
  const staleReadsByClient = checkedClients.map((client) =>
    finalRead === null ? null : findStaleReads(client, checkedClients),
  );
  const totals = sumWriteCounts(checkedClients, finalRead);
  return {
    verdict: judgeWrites(totals),
    writes: totals,
    lost: checkedClients.flatMap(({ node, writes, isLost }) => groupLostWrites(node, writes, isLost)),
    gaps: findWriteGaps(checkedClients, durationMs),
    clients: checkedClients.map((client, index) => summariseClient(client, staleReadsByClient[index] ?? null)),
    // One point in the chart for each write.
    points: checkedClients.flatMap(({ node, writes, isLost }) =>
      writes.map((write) => ({ node, ms: write.ms, took: write.took, result: isLost(write) ? 'lost' : write.result })),
    ),
    stale: staleReadsByClient.flatMap((staleReads) => staleReads ?? []),
  };
}

/** Divides a client's acknowledged writes into lost and surviving ones. Without a final read, none counts as lost. */
function checkClientWrites(client: ClientHistory, finalRead: FinalRead | null): CheckedClient {
  const presentRows = finalRead === null ? null : (finalRead.get(client.node) ?? new Set<number>());
  const lostWrites = new Set(presentRows === null ? [] : findLostWrites(client.writes, presentRows));
  const isLost = (write: Write) => lostWrites.has(write);
  const surviving = client.writes.filter((write) => write.result === 'acknowledged' && !isLost(write));
  return { ...client, isLost, surviving, counts: countWrites(client.writes, presentRows) };
}

/**
 * Adds up the counts of all clients. `unknownPresent` and `refusedPresent` count the writes that have a row although
 * they got no response, or were refused.
 */
function sumWriteCounts(clients: readonly CheckedClient[], finalRead: FinalRead | null): HistoryCheckResult['writes'] {
  const total = (key: keyof WriteOutcomeCounts) => clients.reduce((sum, { counts }) => sum + (counts[key] ?? 0), 0);
  const ifRowsWereRead = (count: number) => (finalRead === null ? null : count);
  return {
    acknowledged: total('acknowledged'),
    refused: total('refused'),
    unknown: total('unknown'),
    lost: ifRowsWereRead(total('lost')),
    unknownPresent: ifRowsWereRead(total('unknownPresent')),
    refusedPresent: ifRowsWereRead(total('refusedPresent')),
  };
}

function judgeWrites({ acknowledged, lost }: HistoryCheckResult['writes']): HistoryCheckResult['verdict'] {
  if (lost === null || acknowledged === 0) return 'unknown';
  return lost > 0 ? 'lost' : 'kept';
}

/** Summarises one client's writes and reads. @param staleReads null if the rows were not read */
function summariseClient(
  { node, writes, reads, counts }: CheckedClient,
  staleReads: readonly StaleRead[] | null,
): HistoryCheckResult['clients'][number] {
  const staleReadAges = (staleReads ?? []).map(({ age }) => age);
  const failedReadCount = reads.filter(({ has: seenRangesByWriter }) => seenRangesByWriter === null).length;
  return {
    node,
    acknowledged: counts.acknowledged,
    refused: counts.refused,
    unknown: counts.unknown,
    lost: counts.lost,
    latency: computeLatency(writes),
    reads: reads.length - failedReadCount,
    failedReads: failedReadCount,
    staleReads: staleReads?.length ?? null,
    maxAge: staleReadAges.length === 0 ? null : staleReadAges.reduce((a, b) => Math.max(a, b)),
  };
}

/**
 * Returns a client's stale reads: those that miss a write which was acknowledged before the read began. Only surviving
 * writes count, because no server should have the lost ones.
 */
function findStaleReads(
  { node, reads }: ClientHistory,
  writers: readonly { readonly node: string; readonly surviving: readonly Write[] }[],
): readonly StaleRead[] {
  return reads.flatMap(({ ms: readAtMs, has: seenRangesByWriter }) => {
    // A read reports the write numbers that it saw of each client as ranges, e.g. `{ 'node-1': [[1, 40], [43, 50]] }`.
    const hasReadFailed = seenRangesByWriter === null;
    if (hasReadFailed) return [];
    const firstMissingWrites = writers.flatMap((writer) => {
      const seenRanges = seenRangesByWriter[writer.node] ?? [];
      return findFirstMissing(writer.surviving, seenRanges) ?? [];
    });
    if (firstMissingWrites.length === 0) return [];
    // The age is how long before the read its oldest missing write was acknowledged. Unless it is positive, that write
    // was not yet acknowledged when the read began, so the read is not stale.
    const ageMs = readAtMs - Math.min(...firstMissingWrites.map(getEndMs));
    return ageMs > 0 ? [{ node, ms: readAtMs, age: ageMs }] : [];
  });
}

/**
 * Returns the first write whose sequence number (`n`) is in none of the ranges that a read returned. A client waits for
 * each result before its next write, so of the missing writes, this one was acknowledged first. Both lists must be
 * sorted by number.
 */
function findFirstMissing(writes: readonly Write[], ranges: readonly (readonly [number, number])[]): Write | undefined {
  let firstUnseen = writes[0];
  for (const [first, last] of ranges) {
    if (firstUnseen === undefined || firstUnseen.n < first) break;
    // If this range has the write, skip all writes in the range.
    if (firstUnseen.n <= last) firstUnseen = findFirstAfter(writes, last);
  }
  return firstUnseen;
}

/** Returns the first write with a number above `n`, by binary search. */
function findFirstAfter(writes: readonly Write[], n: number): Write | undefined {
  let [low, high] = [0, writes.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((writes[middle]?.n ?? Infinity) > n) high = middle;
    else low = middle + 1;
  }
  return writes[low];
}

/** Groups consecutive lost writes into ranges. Unacknowledged writes in between do not end a range. */
function groupLostWrites(
  node: string,
  writes: readonly Write[],
  isLost: (write: Write) => boolean,
): HistoryCheckResult['lost'] {
  const ranges: HistoryCheckResult['lost'][number][] = [];
  let currentRange: HistoryCheckResult['lost'][number] | null = null;
  for (const write of writes) {
    if (write.result !== 'acknowledged') continue;
    if (!isLost(write)) {
      currentRange = null;
      continue;
    }
    if (currentRange === null) {
      // `first` and `last` are sequence numbers, and `from` and `to` are times. The zeros are filled in below.
      currentRange = { node, count: 0, first: write.n, last: 0, from: getEndMs(write), to: 0 };
      ranges.push(currentRange);
    }
    Object.assign(currentRange, { count: currentRange.count + 1, last: write.n, to: getEndMs(write) });
  }
  return ranges;
}

/**
 * Returns the periods in which no client had a surviving write acknowledged, if they are too long to be the normal wait
 * between two writes. With `roundTrip: 0`, slow writes do not raise that threshold.
 */
function findWriteGaps(clients: readonly CheckedClient[], durationMs: number): HistoryCheckResult['gaps'] {
  const thresholdMs = getPauseThresholdMs({ pace: defaultWriteIntervalMs, roundTrip: 0 });
  const isLong = ({ from, to }: TimeSpan) => to - from > thresholdMs;
  // A client that starts a process for each write rests between two of them. The cluster has stopped nothing then. A
  // longer rest means that the client was paused together with its server.
  const findEndOfRest = ({ surviving }: CheckedClient, gap: TimeSpan) => {
    const nextIndex = surviving.findIndex((write) => getEndMs(write) >= gap.to);
    const [previous, next] = [surviving[nextIndex - 1], surviving[nextIndex]];
    return next !== undefined && previous?.n === next.n - 1 ? Math.min(next.ms, gap.from + thresholdMs) : gap.from;
  };
  const acknowledgedAtMs = clients.flatMap(({ surviving }) => surviving.map(getEndMs));
  return splitTimeSpan(acknowledgedAtMs, { from: 0, to: durationMs })
    .filter(isLong)
    .filter((gap) => clients.every((client) => isLong({ from: findEndOfRest(client, gap), to: gap.to })));
}

function computeLatency(writes: readonly Write[]): ClientSummary['latency'] {
  const latenciesMs = writes
    .flatMap(({ result, took }) => (result === 'acknowledged' ? took : []))
    .toSorted((a, b) => a - b);
  const percentile = (share: number) => latenciesMs[Math.ceil(share * latenciesMs.length) - 1] ?? 0;
  return latenciesMs.length === 0 ? null : { median: percentile(0.5), p99: percentile(0.99), max: percentile(1) };
}
