import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import type { Found } from '../../engines/found.ts';
import { Cuts } from './cuts.ts';
import { lossOf, type CapturePoint } from './capture-points.ts';
import type { Tap } from './taps/tap.ts';

export interface LookOptions {
  readonly lab: string;
  /** @throws LabError 'input/unknown' if the lab is gone | 'engine/*' */
  readonly find: () => Promise<Found>;
  readonly points: readonly CapturePoint[];
  /** Milliseconds between two looks. */
  readonly pause: number;
}

interface Listeners {
  readonly onNote: (text: string) => void;
  readonly onEnd: (reason: 'gone' | 'failed', text: string) => void;
}

/**
 * Looks until the end of a tap is explained: a destroy removes sidecars before their nodes. And looks after the last
 * tap was lost: a node stops before it is removed, and is removed before its lab.
 */
const extraLooks = { unexplained: 8, last: 2 };

/**
 * Asks the engine about a lab during a capture, for its cuts and for nodes that are gone. It does not start the
 * observers, whose own connections would be captured.
 */
export class LabLooks {
  readonly cuts = new Cuts();
  readonly #closing = new AbortController();
  readonly #addresses = new Map<string, string>();
  #found: Found;

  constructor(
    private readonly options: LookOptions,
    first: Found,
  ) {
    this.#found = first;
    this.#take(first, Date.now());
  }

  /** The names of all nodes, as last seen. */
  get nodes(): readonly string[] {
    return this.#found.nodes.map(({ node }) => node);
  }

  /** The node that has this IP or Ethernet address, or had it last. */
  readonly nodeAt = (address: string): string | undefined => this.#addresses.get(address);

  #take(found: Found, askedAt: number): void {
    this.#found = found;
    this.cuts.note(found, { from: askedAt, to: Date.now() });
    for (const { node, attached, macs = {} } of found.nodes)
      for (const address of [...attached.map((one) => one.address), ...Object.values(macs)])
        this.#addresses.set(address, node);
  }

  /** Stops the taps of nodes that are gone, and says when none is left. @param taps in the order of the points */
  follow(taps: readonly Tap[], listeners: Listeners): void {
    this.#follow(taps, listeners).catch((thrown: unknown) => {
      if (this.#closing.signal.aborted) return;
      const { code, message } = toWireError(thrown);
      if (code === 'input/unknown') listeners.onEnd('gone', `${this.options.lab} was destroyed.`);
      else listeners.onEnd('failed', message);
    });
  }

  async #follow(taps: readonly Tap[], { onNote, onEnd }: Listeners): Promise<void> {
    const { points } = this.options;
    const losses = new Map<CapturePoint, string>();
    const unexplained = new Map<Tap, number>();
    while (losses.size < points.length) {
      await this.#look(taps);
      const before = new Set(losses.values());
      for (const [index, point] of points.entries()) {
        const tap = taps[index];
        if (tap === undefined || losses.has(point)) continue;
        const loss = lossOf(point, this.#found) ?? reconnectionOf(tap);
        if (loss !== null) {
          losses.set(point, loss);
          await tap.stop();
        } else if (tap.hasEnded) unexplained.set(tap, (unexplained.get(tap) ?? 0) + 1);
        if (loss === null && unexplained.get(tap) === extraLooks.unexplained)
          return onEnd('failed', `The capture on ${point.node} has ended early. ${tap.complaint}`.trim());
      }
      if (losses.size < points.length)
        for (const loss of new Set(losses.values()))
          if (!before.has(loss)) onNote(`${loss}. The capture goes on elsewhere.`);
    }
    for (let count = 0; count < extraLooks.last; count++) await this.#look(taps);
    if (this.#found.nodes.length === 0) return onEnd('gone', `${this.options.lab} was destroyed.`);
    const last = [...losses].map(([point, loss]) => lossOf(point, this.#found) ?? loss);
    onEnd('gone', [...new Set(last)].map((loss) => `${loss}.`).join(' '));
  }

  async #look(taps: readonly Tap[]): Promise<void> {
    const { signal } = this.#closing;
    await sleep(this.options.pause, undefined, { signal });
    const askedAt = Date.now();
    const found = await this.options.find().catch((thrown: unknown) => {
      // A busy engine can miss a look while its streams go on.
      if (toWireError(thrown).code === 'input/unknown' || taps.every(({ hasEnded }) => hasEnded)) throw thrown;
      return null;
    });
    signal.throwIfAborted();
    if (found !== null) this.#take(found, askedAt);
  }

  close(): void {
    this.#closing.abort();
  }
}

/** A node that is back in its network before the next look has a new interface. */
function reconnectionOf({ hasEnded, complaint, point }: Tap): string | null {
  return hasEnded && complaint.includes('The interface disappeared') ? `${point.node} has lost its interface` : null;
}
