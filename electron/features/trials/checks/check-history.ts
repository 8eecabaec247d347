import type { ClientHistory, ClientSummary, ExperimentView } from '../../../../shared/model/experiment.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';
import { countWrites, findLostWrites, type WriteOutcomeCounts } from './lost-writes.ts';
import { getPauseThresholdMs, splitTimeSpan } from './pauses.ts';

/** The sequence numbers of the writes whose rows exist at the end, keyed by the node of their client. */
export type FinalRead = ReadonlyMap<string, ReadonlySet<number>>;

type Write = ClientHistory['writes'][number];
type StaleRead = ExperimentView['stale'][number];

/**
 * The findings of {@link checkHistory}: lost writes, stale reads, gaps in availability, and a summary for each client.
 */
export interface HistoryCheckResult extends Pick<
  ExperimentView,
  'verdict' | 'writes' | 'lost' | 'gaps' | 'points' | 'stale'
> {
  readonly clients: readonly Omit<ClientSummary, 'server' | 'why'>[];
}

const getEndMs = ({ ms, took }: Write) => ms + took;

/**
 * Checks an experiment for lost writes and stale reads, by comparing the results that the clients received with the
 * rows that exist at the end. Each write inserts its own row, so this needs no search over orderings, and takes time
 * proportional to the history.
 * @param final null if the rows were not read, which makes the verdict `unknown`
 * @param durationMs how long the clients wrote
 */
export function checkHistory(
  history: readonly ClientHistory[],
  final: FinalRead | null,
  durationMs: number,
): HistoryCheckResult {
  const checked = history.map((client) => {
    const presentRows = final && (final.get(client.node) ?? new Set<number>());
    const lostWrites = new Set(presentRows === null ? [] : findLostWrites(client.writes, presentRows));
    const isLost = (write: Write) => lostWrites.has(write);
    const lasting = client.writes.filter((write) => write.result === 'acknowledged' && !isLost(write));
    return { ...client, isLost, lasting, counts: countWrites(client.writes, presentRows) };
  });
  const stale = checked.map((client) => (final === null ? [] : findStaleReads(client, checked)));
  const total = (key: keyof WriteOutcomeCounts) => checked.reduce((sum, { counts }) => sum + (counts[key] ?? 0), 0);
  const [acknowledged, lost] = [total('acknowledged'), total('lost')];
  return {
    verdict: final === null || acknowledged === 0 ? 'unknown' : lost > 0 ? 'lost' : 'kept',
    writes: {
      acknowledged,
      refused: total('refused'),
      unknown: total('unknown'),
      lost: final && lost,
      unknownPresent: final && total('unknownPresent'),
      refusedPresent: final && total('refusedPresent'),
    },
    lost: checked.flatMap(({ node, writes, isLost }) => groupLostWrites(node, writes, isLost)),
    gaps: findWriteGaps(
      checked.flatMap(({ lasting }) => lasting.map(getEndMs)),
      durationMs,
    ),
    clients: checked.map(({ node, writes, reads, counts }, index) => {
      const ages = (stale[index] ?? []).map(({ age }) => age);
      const failedReads = reads.filter(({ has }) => has === null).length;
      return {
        node,
        acknowledged: counts.acknowledged,
        refused: counts.refused,
        unknown: counts.unknown,
        lost: counts.lost,
        latency: computeLatency(writes),
        reads: reads.length - failedReads,
        failedReads,
        staleReads: final && ages.length,
        maxAge: ages.length === 0 ? null : ages.reduce((a, b) => Math.max(a, b)),
      };
    }),
    points: checked.flatMap(({ node, writes, isLost }) =>
      writes.map((write) => ({ node, ms: write.ms, took: write.took, result: isLost(write) ? 'lost' : write.result })),
    ),
    stale: stale.flat(),
  };
}

/**
 * Returns a client's stale reads: those that miss a write which was acknowledged before the read began. Only writes
 * that survived to the end (`lasting`) count, because no server should have the lost ones.
 */
function findStaleReads(
  { node, reads }: ClientHistory,
  writers: readonly { readonly node: string; readonly lasting: readonly Write[] }[],
): readonly StaleRead[] {
  return reads.flatMap(({ ms, has }) => {
    if (has === null) return [];
    const missing = writers.flatMap((writer) => findFirstMissing(writer.lasting, has[writer.node] ?? []) ?? []);
    const ageMs = ms - Math.min(...missing.map(getEndMs));
    return ageMs > 0 ? [{ node, ms, age: ageMs }] : [];
  });
}

/**
 * Returns the first write whose number is in none of the ranges that a read returned. A client waits for each result
 * before its next write, so that write was also acknowledged first.
 */
function findFirstMissing(writes: readonly Write[], ranges: readonly (readonly [number, number])[]): Write | undefined {
  let next = writes[0];
  for (const [first, last] of ranges) {
    if (next === undefined || next.n < first) break;
    if (next.n <= last) next = findFirstAfter(writes, last);
  }
  return next;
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
  const runs: HistoryCheckResult['lost'][number][] = [];
  let currentRun: HistoryCheckResult['lost'][number] | null = null;
  for (const write of writes) {
    if (write.result !== 'acknowledged') continue;
    if (!isLost(write)) {
      currentRun = null;
      continue;
    }
    if (currentRun === null)
      runs.push((currentRun = { node, count: 0, first: write.n, last: 0, from: getEndMs(write), to: 0 }));
    Object.assign(currentRun, { count: currentRun.count + 1, last: write.n, to: getEndMs(write) });
  }
  return runs;
}

/** Returns the periods in which no client had a write acknowledged, if they are long enough to count as a pause. */
const findWriteGaps = (times: readonly number[], durationMs: number): HistoryCheckResult['gaps'] =>
  splitTimeSpan(times, { from: 0, to: durationMs }).filter(
    ({ from, to }) => to - from > getPauseThresholdMs({ pace: defaultWriteIntervalMs, roundTrip: 0 }),
  );

function computeLatency(writes: readonly Write[]): ClientSummary['latency'] {
  const times = writes.flatMap(({ result, took }) => (result === 'acknowledged' ? took : [])).toSorted((a, b) => a - b);
  const percentile = (share: number) => times[Math.ceil(share * times.length) - 1] ?? 0;
  return times.length === 0 ? null : { median: percentile(0.5), p99: percentile(0.99), max: percentile(1) };
}
