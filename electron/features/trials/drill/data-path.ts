import type { PathView, DrillSample } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { PingEndpoints } from '../../../core/recipes/workloads.ts';

/** Whether the data path (the traffic between two workloads) worked before the fault and is now interrupted. */
export const isDataPathInterrupted = (path: PathView | null): boolean => {
  if (path === null) return false;
  const { ticks: pings } = path;
  const workedBeforeFault = pings.some(({ ms: msSinceFault, ok }) => msSinceFault < 0 && ok === true);
  return workedBeforeFault && pings.slice(-3).some(({ ok }) => ok !== true);
};

/**
 * Returns the longest outage that ended after the fault: the milliseconds between two replies with a lost ping in
 * between. Returns no `gap` if there was none.
 */
function findLongestPingGap(pings: readonly DrillSample[]): Pick<PathView, 'gap'> {
  const replies = pings.flatMap(({ ms, ok }, pingIndex) => (ok === true ? [{ ms, pingIndex }] : []));
  const gaps = replies.flatMap(({ ms, pingIndex }, replyIndex) => {
    const previous = replies[replyIndex - 1];
    if (previous === undefined) return [];
    const hasLostPingBetween = pingIndex - previous.pingIndex > 1;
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
    socket.onText((text) => this.#recordPings(text));
    this.#close = () => socket.close();
  }

  /**
   * Returns the pings with their times relative to the fault, or null if there are none yet.
   * @param faultAt null before the fault, in which case the times are relative to now
   */
  view(faultAt: Millis | null): PathView | null {
    const { from, to } = this.endpoints;
    if (this.#pings.size === 0) return null;
    const originAt = faultAt ?? this.now();
    const pings = [...this.#pings.values()].map(({ at: sentAt, ok }): DrillSample => ({
      ms: sentAt - originAt,
      took: 0,
      ok,
    }));
    const pingsSinceFault = faultAt === null ? [] : pings.filter(({ ms }) => ms >= 0);
    const replyCount = pingsSinceFault.filter(({ ok }) => ok === true).length;
    return {
      from: from.port,
      to: to.port,
      sent: pingsSinceFault.length,
      answered: replyCount,
      ...(faultAt === null ? {} : findLongestPingGap(pings)),
      ticks: pings,
    };
  }

  close(): void {
    this.#close();
  }

  /**
   * Records the pings in a chunk of output. A ping with a reply was sent one round trip ago, and a missed ping one
   * interval ago.
   */
  #recordPings(text: string): void {
    const lines = (this.#partialLine + text).split('\n');
    this.#partialLine = lines.pop() ?? '';
    for (const line of lines) {
      const [, repliedSeq, roundTripMs, missedSeq] =
        /^\d+ bytes from .*icmp_seq=(\d+) .*time=([\d.]+) ms|^no answer yet for icmp_seq=(\d+)/.exec(line) ?? [];
      const sequenceNumber = Number(repliedSeq ?? missedSeq ?? 0);
      const isPingLine = sequenceNumber > 0;
      // Only the first line about a ping counts, so a ping whose reply comes too late stays lost.
      if (isPingLine && !this.#pings.has(sequenceNumber))
        this.#pings.set(sequenceNumber, {
          at: Math.round(this.now() - Number(roundTripMs ?? pingIntervalMs)),
          ok: repliedSeq !== undefined,
        });
    }
    this.onChange();
  }
}
