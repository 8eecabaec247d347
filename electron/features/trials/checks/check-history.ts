import type { ClientHistory, ClientSummary, ExperimentView } from '../../../../shared/model/experiment.ts';
import { usualPace } from '../history.ts';
import { countWrites, lostAmong, type Counts } from './lost-writes.ts';
import { shortestPause, spansBetween } from './pauses.ts';

/** The numbers of the writes that exist at the end, by the node of their client. */
export type FinalRead = ReadonlyMap<string, ReadonlySet<number>>;

type Write = ClientHistory['writes'][number];
type StaleRead = ExperimentView['stale'][number];

/** What a history shows. */
export interface Checked extends Pick<ExperimentView, 'verdict' | 'writes' | 'lost' | 'gaps' | 'points' | 'stale'> {
  readonly clients: readonly Omit<ClientSummary, 'server' | 'why'>[];
}

const endOf = ({ ms, took }: Write) => ms + took;

/**
 * Compares what the clients were told with the rows that exist. Each write is a row of its own, so this needs no
 * search, and takes time in proportion to the history.
 * @param final null if the rows were not read: the verdict is `unknown` then
 * @param duration how long the clients have written, in ms
 */
export function checkHistory(history: readonly ClientHistory[], final: FinalRead | null, duration: number): Checked {
  const checked = history.map((client) => {
    const found = final && (final.get(client.node) ?? new Set<number>());
    const gone = new Set(found === null ? [] : lostAmong(client.writes, found));
    const isLost = (write: Write) => gone.has(write);
    const lasting = client.writes.filter((write) => write.result === 'acknowledged' && !isLost(write));
    return { ...client, isLost, lasting, counts: countWrites(client.writes, found) };
  });
  const stale = checked.map((client) => (final === null ? [] : staleReads(client, checked)));
  const total = (key: keyof Counts) => checked.reduce((sum, { counts }) => sum + (counts[key] ?? 0), 0);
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
    lost: checked.flatMap(({ node, writes, isLost }) => lostRuns(node, writes, isLost)),
    gaps: gapsBetween(
      checked.flatMap(({ lasting }) => lasting.map(endOf)),
      duration,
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
        latency: latencyOf(writes),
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
 * The reads that lack a lasting write which was acknowledged before they began. Lost writes do not count, because no
 * server should have them.
 */
function staleReads(
  { node, reads }: ClientHistory,
  writers: readonly { readonly node: string; readonly lasting: readonly Write[] }[],
): readonly StaleRead[] {
  return reads.flatMap(({ ms, has }) => {
    if (has === null) return [];
    const missing = writers.flatMap((writer) => firstMissing(writer.lasting, has[writer.node] ?? []) ?? []);
    const age = ms - Math.min(...missing.map(endOf));
    return age > 0 ? [{ node, ms, age }] : [];
  });
}

/**
 * A client waits for each result before its next write, so the first one that is missing was also acknowledged first.
 */
function firstMissing(writes: readonly Write[], ranges: readonly (readonly [number, number])[]): Write | undefined {
  let next = writes[0];
  for (const [first, last] of ranges) {
    if (next === undefined || next.n < first) break;
    if (next.n <= last) next = firstAfter(writes, last);
  }
  return next;
}

function firstAfter(writes: readonly Write[], n: number): Write | undefined {
  let [low, high] = [0, writes.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((writes[middle]?.n ?? Infinity) > n) high = middle;
    else low = middle + 1;
  }
  return writes[low];
}

function lostRuns(node: string, writes: readonly Write[], isLost: (write: Write) => boolean): Checked['lost'] {
  const runs: Checked['lost'][number][] = [];
  let open: Checked['lost'][number] | null = null;
  for (const write of writes) {
    if (write.result !== 'acknowledged') continue;
    if (!isLost(write)) {
      open = null;
      continue;
    }
    if (open === null) runs.push((open = { node, count: 0, first: write.n, last: 0, from: endOf(write), to: 0 }));
    Object.assign(open, { count: open.count + 1, last: write.n, to: endOf(write) });
  }
  return runs;
}

/** The pauses in the writes of all clients together. */
const gapsBetween = (times: readonly number[], duration: number): Checked['gaps'] =>
  spansBetween(times, { from: 0, to: duration }).filter(
    ({ from, to }) => to - from > shortestPause({ pace: usualPace, roundTrip: 0 }),
  );

function latencyOf(writes: readonly Write[]): ClientSummary['latency'] {
  const times = writes.flatMap(({ result, took }) => (result === 'acknowledged' ? took : [])).toSorted((a, b) => a - b);
  const at = (share: number) => times[Math.ceil(share * times.length) - 1] ?? 0;
  return times.length === 0 ? null : { median: at(0.5), p99: at(0.99), max: at(1) };
}
