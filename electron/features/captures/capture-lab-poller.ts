import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { CutHistory } from './cut-history.ts';
import { describeLostCapturePoint, type CapturePoint } from './capture-points.ts';
import type { PacketTap } from './taps/tap.ts';

export interface CapturePollOptions {
  readonly labName: string;
  /** Lists the lab's nodes and networks. @throws LabError 'input/unknown' if the lab is gone | 'engine/*' */
  readonly listResources: () => Promise<FoundResources>;
  readonly points: readonly CapturePoint[];
  /** The interval between two polls. */
  readonly intervalMs: number;
}

interface Listeners {
  readonly onNote: (text: string) => void;
  readonly onEnd: (reason: 'gone' | 'failed', text: string) => void;
}

/** What the polls have found out about the capture points so far. */
interface Losses {
  /** Why each lost point was lost. Several points of one node can have the same reason. */
  readonly reasons: Map<CapturePoint, string>;
  /** For each tap that has ended, how many polls have found no reason for that. */
  readonly pollsWithoutReason: Map<PacketTap, number>;
}

/**
 * How many polls to wait for the reason why a tap ended. Destroying a lab removes the sidecars before their nodes, so
 * the reason can appear late.
 */
const maxPollsWithoutReason = 8;
/**
 * How many more polls follow once all points are lost. They let the final reason appear: when a lab is destroyed, its
 * nodes first stop, then disappear.
 */
const pollsAfterLastLoss = 2;

/**
 * Polls the engine during a packet capture, to learn the lab's cut links, its addresses, and which nodes are gone. It
 * does not start the lab's observers, whose own connections would be captured.
 *
 * A capture point is *lost* once the engine shows a reason why nothing can be captured there, e.g.
 * `node-1 has stopped`. Its tap can *end* before that reason appears.
 */
export class CaptureLabPoller {
  readonly cuts = new CutHistory();
  readonly #closing = new AbortController();
  readonly #nodesByAddress = new Map<string, string>();
  #resources: FoundResources;

  constructor(
    private readonly options: CapturePollOptions,
    initialResources: FoundResources,
  ) {
    this.#resources = initialResources;
    this.#recordPoll(initialResources, Date.now());
  }

  /** The names of all nodes at the last poll. */
  get nodeNames(): readonly string[] {
    return this.#resources.nodes.map(({ node }) => node);
  }

  /** Returns the node that has this IP or Ethernet address, or had it last. */
  readonly findNodeByAddress = (address: string): string | undefined => this.#nodesByAddress.get(address);

  #recordPoll(resources: FoundResources, queriedAt: number): void {
    this.#resources = resources;
    this.cuts.recordPoll(resources, { queriedAt, respondedAt: Date.now() });
    for (const { node, attachedNetworks, macs = {} } of resources.nodes) {
      const ipAddresses = attachedNetworks.map(({ address }) => address);
      for (const address of [...ipAddresses, ...Object.values(macs)]) this.#nodesByAddress.set(address, node);
    }
  }

  /**
   * Starts polling. It stops the tap of each lost point, and calls `onEnd` when no tap is left.
   * @param taps one for each of `options.points`, in the same order
   */
  start(taps: readonly PacketTap[], listeners: Listeners): void {
    this.#pollUntilAllPointsAreLost(taps, listeners).catch((thrown: unknown) => {
      if (this.#closing.signal.aborted) return;
      const { code, message } = toWireError(thrown);
      const isLabGone = code === 'input/unknown';
      if (isLabGone) listeners.onEnd('gone', `${this.options.labName} was destroyed.`);
      else listeners.onEnd('failed', message);
    });
  }

  /**
   * Polls, and stops the tap of each point that is lost. While other points remain, a loss is only a note. The capture
   * ends as `gone` when all points are lost, or as `failed` if a tap has ended and no reason appears.
   */
  async #pollUntilAllPointsAreLost(taps: readonly PacketTap[], { onNote, onEnd }: Listeners): Promise<void> {
    const { points } = this.options;
    const losses: Losses = { reasons: new Map(), pollsWithoutReason: new Map() };
    const hasRemainingPoints = () => losses.reasons.size < points.length;
    while (hasRemainingPoints()) {
      await this.#poll(taps);
      const earlierReasons = new Set(losses.reasons.values());
      const failure = await this.#stopTapsOfLostPoints(taps, losses);
      if (failure !== null) return onEnd('failed', failure);
      const newReasons = [...new Set(losses.reasons.values())].filter((reason) => !earlierReasons.has(reason));
      if (hasRemainingPoints()) for (const reason of newReasons) onNote(`${reason}. The capture goes on elsewhere.`);
    }
    for (let count = 0; count < pollsAfterLastLoss; count++) await this.#poll(taps);
    onEnd('gone', this.#describeFinalLosses(losses));
  }

  /**
   * Adds the points that the last poll shows as lost to `losses`, and stops their taps.
   * @returns an error message if a tap has ended and no reason has appeared in time, otherwise null
   */
  async #stopTapsOfLostPoints(taps: readonly PacketTap[], losses: Losses): Promise<string | null> {
    for (const [index, point] of this.options.points.entries()) {
      const tap = taps[index];
      if (tap === undefined || losses.reasons.has(point)) continue;
      const reason = describeLostCapturePoint(point, this.#resources) ?? describeLostInterface(tap);
      if (reason !== null) {
        losses.reasons.set(point, reason);
        await tap.stop();
      } else if (tap.hasEnded) {
        const pollCount = (losses.pollsWithoutReason.get(tap) ?? 0) + 1;
        losses.pollsWithoutReason.set(tap, pollCount);
        if (pollCount === maxPollsWithoutReason)
          return `The capture on ${point.node} has ended early. ${tap.errorOutput}`.trim();
      }
    }
    return null;
  }

  /**
   * Says why all points are lost. A point's current reason is preferred: a stopped node may have been removed since.
   */
  #describeFinalLosses({ reasons }: Losses): string {
    if (this.#resources.nodes.length === 0) return `${this.options.labName} was destroyed.`;
    const finalReasons = [...reasons].map(
      ([point, firstReason]) => describeLostCapturePoint(point, this.#resources) ?? firstReason,
    );
    return [...new Set(finalReasons)].map((reason) => `${reason}.`).join(' ');
  }

  async #poll(taps: readonly PacketTap[]): Promise<void> {
    const { signal } = this.#closing;
    await sleep(this.options.intervalMs, undefined, { signal });
    const queriedAt = Date.now();
    const resources = await this.options.listResources().catch((thrown: unknown) => {
      // A busy engine can fail a poll while its streams continue, so ignore that as long as a tap is running.
      const isLabGone = toWireError(thrown).code === 'input/unknown';
      if (isLabGone || taps.every(({ hasEnded }) => hasEnded)) throw thrown;
      return null;
    });
    signal.throwIfAborted();
    if (resources !== null) this.#recordPoll(resources, queriedAt);
  }

  close(): void {
    this.#closing.abort();
  }
}

/**
 * Describes the loss of a tap's interface, or returns null. This catches a node that was disconnected and reconnected
 * between two polls, since that gives it a new interface.
 */
function describeLostInterface({ hasEnded, errorOutput, point }: PacketTap): string | null {
  return hasEnded && errorOutput.includes('The interface disappeared') ? `${point.node} has lost its interface` : null;
}
