import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { CutHistory } from './cut-history.ts';
import { describeLostCapturePoint, type CapturePoint } from './capture-points.ts';
import type { PacketTap } from './taps/tap.ts';

export interface CapturePollOptions {
  readonly lab: string;
  /** Lists the lab's nodes and networks. @throws LabError 'input/unknown' if the lab is gone | 'engine/*' */
  readonly find: () => Promise<FoundResources>;
  readonly points: readonly CapturePoint[];
  /** The interval between two polls. */
  readonly intervalMs: number;
}

interface Listeners {
  readonly onNote: (text: string) => void;
  readonly onEnd: (reason: 'gone' | 'failed', text: string) => void;
}

/**
 * How many polls to wait for the reason why a tap ended. A destroy removes the sidecars before their nodes, so the
 * reason can appear late.
 */
const maxPollsWithoutReason = 8;
/**
 * How many polls follow the loss of the last point. The reason can still change, because a node stops before it is
 * removed, and is removed before its lab.
 */
const pollsAfterLastLoss = 2;

/**
 * Polls the engine during a packet capture, to learn the lab's cut links, its addresses, and which nodes are gone. It
 * does not start the lab's observers, whose own connections would be captured.
 * A tap is the stream of packets from one capture point. A point is lost when its node stops or is disconnected.
 */
export class CaptureLabPoller {
  readonly cuts = new CutHistory();
  readonly #closing = new AbortController();
  readonly #nodesByAddress = new Map<string, string>();
  #resources: FoundResources;

  constructor(
    private readonly options: CapturePollOptions,
    initial: FoundResources,
  ) {
    this.#resources = initial;
    this.#record(initial, Date.now());
  }

  /** The names of all nodes at the last poll. */
  get nodes(): readonly string[] {
    return this.#resources.nodes.map(({ node }) => node);
  }

  /** Returns the node that has this IP or Ethernet address, or had it last. */
  readonly findNodeByAddress = (address: string): string | undefined => this.#nodesByAddress.get(address);

  #record(found: FoundResources, queriedAt: number): void {
    this.#resources = found;
    this.cuts.recordPoll(found, { from: queriedAt, to: Date.now() });
    for (const { node, attached, macs = {} } of found.nodes)
      for (const address of [...attached.map((one) => one.address), ...Object.values(macs)])
        this.#nodesByAddress.set(address, node);
  }

  /**
   * Starts polling. It stops the taps of nodes that are gone, and calls `onEnd` when none is left.
   * @param taps in the order of the points
   */
  follow(taps: readonly PacketTap[], listeners: Listeners): void {
    this.#pollUntilAllPointsAreLost(taps, listeners).catch((thrown: unknown) => {
      if (this.#closing.signal.aborted) return;
      const { code, message } = toWireError(thrown);
      if (code === 'input/unknown') listeners.onEnd('gone', `${this.options.lab} was destroyed.`);
      else listeners.onEnd('failed', message);
    });
  }

  /**
   * Polls, and stops the tap of each point that is lost. While other points remain, a loss is only a note. The capture
   * ends as `gone` when all points are lost, or as `failed` if a tap has ended and no reason appears.
   */
  async #pollUntilAllPointsAreLost(taps: readonly PacketTap[], { onNote, onEnd }: Listeners): Promise<void> {
    const { points } = this.options;
    const lossReasons = new Map<CapturePoint, string>();
    const pollsSinceTapEnded = new Map<PacketTap, number>();
    while (lossReasons.size < points.length) {
      await this.#poll(taps);
      const knownLosses = new Set(lossReasons.values());
      for (const [index, point] of points.entries()) {
        const tap = taps[index];
        if (tap === undefined || lossReasons.has(point)) continue;
        const lossReason = describeLostCapturePoint(point, this.#resources) ?? describeLostInterface(tap);
        if (lossReason !== null) {
          lossReasons.set(point, lossReason);
          await tap.stop();
        } else if (tap.hasEnded) {
          // The tap has ended, but the engine does not show a reason yet.
          pollsSinceTapEnded.set(tap, (pollsSinceTapEnded.get(tap) ?? 0) + 1);
        }
        if (lossReason === null && pollsSinceTapEnded.get(tap) === maxPollsWithoutReason)
          return onEnd('failed', `The capture on ${point.node} has ended early. ${tap.errorOutput}`.trim());
      }
      const hasRemainingPoints = lossReasons.size < points.length;
      if (hasRemainingPoints) {
        const newLosses = [...new Set(lossReasons.values())].filter((loss) => !knownLosses.has(loss));
        for (const loss of newLosses) onNote(`${loss}. The capture goes on elsewhere.`);
      }
    }
    for (let count = 0; count < pollsAfterLastLoss; count++) await this.#poll(taps);
    if (this.#resources.nodes.length === 0) return onEnd('gone', `${this.options.lab} was destroyed.`);
    const finalLosses = [...lossReasons].map(
      ([point, loss]) => describeLostCapturePoint(point, this.#resources) ?? loss,
    );
    onEnd('gone', [...new Set(finalLosses)].map((loss) => `${loss}.`).join(' '));
  }

  async #poll(taps: readonly PacketTap[]): Promise<void> {
    const { signal } = this.#closing;
    await sleep(this.options.intervalMs, undefined, { signal });
    const queriedAt = Date.now();
    const found = await this.options.find().catch((thrown: unknown) => {
      // A busy engine can fail a poll while its streams continue, so ignore that as long as a tap is running.
      const isLabGone = toWireError(thrown).code === 'input/unknown';
      if (isLabGone || taps.every(({ hasEnded }) => hasEnded)) throw thrown;
      return null;
    });
    signal.throwIfAborted();
    if (found !== null) this.#record(found, queriedAt);
  }

  close(): void {
    this.#closing.abort();
  }
}

/**
 * Detects a node that was disconnected and reconnected between two polls, which gave it a new interface. Returns the
 * text for that, or null.
 */
function describeLostInterface({ hasEnded, errorOutput, point }: PacketTap): string | null {
  return hasEnded && errorOutput.includes('The interface disappeared') ? `${point.node} has lost its interface` : null;
}
