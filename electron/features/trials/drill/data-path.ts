import type { PathView, Tick } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import type { PingEndpoints } from '../../../core/recipes/workloads.ts';

/** Whether pings were answered before the fault, and the last few are not all answered. */
export const isInterrupted = (path: PathView | null): boolean =>
  path !== null &&
  path.ticks.some(({ ms, ok }) => ms < 0 && ok === true) &&
  path.ticks.slice(-3).some(({ ok }) => ok !== true);

function gapOf(ticks: readonly Tick[]): Pick<PathView, 'gap'> {
  const answered = ticks.flatMap(({ ms, ok }, index) => (ok === true ? [{ ms, index }] : []));
  const gaps = answered.flatMap(({ ms, index }, at) => {
    const before = answered[at - 1];
    return before !== undefined && ms > 0 && index - before.index > 1 ? [ms - before.ms] : [];
  });
  return gaps.length === 0 ? {} : { gap: Math.max(...gaps) };
}

/** Milliseconds between two pings (`ping -i 0.2`). */
const pace = 200;

/**
 * Five pings a second from one port to another. Reads the output of `ping -O` (iputils): `64 bytes from
 * 10.0.0.3: icmp_seq=7 ttl=64 time=0.05 ms`, or `no answer yet for icmp_seq=7` when it sends the next one. The
 * time at which a ping was sent is calculated from the time of its line, not from its number, because ping's
 * interval drifts.
 */
export class DataPath {
  /** By sequence number. */
  readonly #pings = new Map<number, { readonly at: Millis; readonly ok: boolean }>();
  readonly #close: () => void;
  #rest = '';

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

  /** @param at the time of the fault; null before it */
  view(at: Millis | null): PathView | null {
    const { from, to } = this.endpoints;
    if (this.#pings.size === 0) return null;
    const faultAt = at ?? this.now();
    const ticks = [...this.#pings.values()].map(({ at: sent, ok }): Tick => ({ ms: sent - faultAt, took: 0, ok }));
    const since = at === null ? [] : ticks.filter(({ ms }) => ms >= 0);
    const answered = since.filter(({ ok }) => ok === true).length;
    return { from: from.port, to: to.port, sent: since.length, answered, ...(at === null ? {} : gapOf(ticks)), ticks };
  }

  close(): void {
    this.#close();
  }

  #read(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const line of lines) {
      const [, answered, trip, missing] =
        /^\d+ bytes from .*icmp_seq=(\d+) .*time=([\d.]+) ms|^no answer yet for icmp_seq=(\d+)/.exec(line) ?? [];
      const n = Number(answered ?? missing ?? 0);
      // A response that arrives after the next ping was sent is too late: the ping stays missed.
      if (n > 0 && !this.#pings.has(n))
        this.#pings.set(n, { at: Math.round(this.now() - Number(trip ?? pace)), ok: answered !== undefined });
    }
    this.onChange();
  }
}
