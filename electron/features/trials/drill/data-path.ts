import type { PathView, DrillSample } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { PingEndpoints } from '../../../core/recipes/workloads.ts';

/**
 * Whether the data path (the traffic between two workloads) worked before the fault and is now interrupted: one of the
 * last three pings got no reply. Each tick is one ping, and its `ms` counts from the fault.
 */
export const isDataPathInterrupted = (path: PathView | null): boolean =>
  path !== null &&
  path.ticks.some(({ ms, ok }) => ms < 0 && ok === true) &&
  path.ticks.slice(-3).some(({ ok }) => ok !== true);

/** Returns the longest time after the fault between two replies with a lost ping in between, in milliseconds. */
function findLongestPingGap(ticks: readonly DrillSample[]): Pick<PathView, 'gap'> {
  const replies = ticks.flatMap(({ ms, ok }, index) => (ok === true ? [{ ms, index }] : []));
  const gaps = replies.flatMap(({ ms, index }, position) => {
    const previous = replies[position - 1];
    if (previous === undefined) return [];
    const hasLostPingBetween = index - previous.index > 1;
    return ms > 0 && hasLostPingBetween ? [ms - previous.ms] : [];
  });
  return gaps.length === 0 ? {} : { gap: Math.max(...gaps) };
}

/** The time between two pings (`ping -i 0.2`). */
const pingIntervalMs = 200;

/**
 * Measures during a drill whether traffic between two workloads is interrupted, with five pings a second from one port
 * to another. It parses the output of `ping -O` (iputils): `64 bytes from 10.0.0.3: icmp_seq=7 ttl=64 time=0.05 ms`, or
 * `no answer yet for icmp_seq=7` when ping sends the next one. A ping's send time is calculated from the arrival of its
 * line, not from its sequence number, because ping's interval drifts.
 */
export class DataPathMonitor {
  /** The pings by sequence number, each with its send time. */
  readonly #pings = new Map<number, { readonly at: Millis; readonly ok: boolean }>();
  readonly #close: () => void;
  #partialLine = '';

  constructor(
    private readonly endpoints: PingEndpoints,
    sockets: Pick<NodeSockets, 'open'>,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {
    const socket = sockets.open(`ping:${endpoints.from.port}:${endpoints.to.address}`);
    socket.onText((text) => this.#read(text));
    this.#close = () => socket.close();
  }

  /**
   * Returns the pings relative to the fault, or null if there are none yet.
   * @param at the time of the fault; null before it
   */
  view(at: Millis | null): PathView | null {
    const { from, to } = this.endpoints;
    if (this.#pings.size === 0) return null;
    const faultAt = at ?? this.now();
    const ticks = [...this.#pings.values()].map(({ at: sent, ok }): DrillSample => ({
      ms: sent - faultAt,
      took: 0,
      ok,
    }));
    const ticksSinceFault = at === null ? [] : ticks.filter(({ ms }) => ms >= 0);
    const answered = ticksSinceFault.filter(({ ok }) => ok === true).length;
    return {
      from: from.port,
      to: to.port,
      sent: ticksSinceFault.length,
      answered,
      ...(at === null ? {} : findLongestPingGap(ticks)),
      ticks,
    };
  }

  close(): void {
    this.#close();
  }

  /**
   * Records the pings in a chunk of output. A reply was sent one round trip ago, and a missed ping one interval ago.
   */
  #read(text: string): void {
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const [, repliedSeq, roundTripMs, missedSeq] =
        /^\d+ bytes from .*icmp_seq=(\d+) .*time=([\d.]+) ms|^no answer yet for icmp_seq=(\d+)/.exec(line) ?? [];
      const sequenceNumber = Number(repliedSeq ?? missedSeq ?? 0);
      // A reply that arrives after the next ping was sent is too late: the ping still counts as lost.
      const isPingLine = sequenceNumber > 0;
      if (isPingLine && !this.#pings.has(sequenceNumber))
        this.#pings.set(sequenceNumber, {
          at: Math.round(this.now() - Number(roundTripMs ?? pingIntervalMs)),
          ok: repliedSeq !== undefined,
        });
    }
    this.onChange();
  }
}
