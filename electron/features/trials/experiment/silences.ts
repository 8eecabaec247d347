import type { ApplicationReport } from '../../../../shared/model/application.ts';
import type { ClientHistory, NodeSilence, WriteGap } from '../../../../shared/model/experiment.ts';
import { measureUnobservedMs } from '../../../../shared/model/gap.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { getPauseThresholdMs } from '../checks/pauses.ts';
import type { ChannelWatch } from '../clients/channel-watch.ts';
import { subscribeToLabViews } from '../trial-lab.ts';
import type { Trial } from '../trial.ts';
import { defaultWriteIntervalMs } from '../write-history.ts';

const minGapMs = getPauseThresholdMs({ pace: defaultWriteIntervalMs, roundTrip: 0 });

/**
 * Leaves out the pauses in an application's output that ended when a silence did. The engine has then probably held the
 * output too.
 */
export function withoutHeldOutput(report: ApplicationReport, silences: readonly NodeSilence[]): ApplicationReport {
  const wasHeld = (pause: { readonly to: number }) => silences.some(({ to }) => Math.abs(pause.to - to) <= minGapMs);
  const { stalls: allStalls = [], longestSilence, ...rest } = report;
  const stalls = allStalls.filter((stall) => !wasHeld(stall));
  return {
    ...rest,
    ...(stalls.length > 0 && { stalls }),
    longestSilence: longestSilence !== null && wasHeld(longestSilence) ? null : longestSilence,
  };
}

/** Records when nothing was heard from the nodes of an experiment's clients, although they were running. */
export class ClientSilences {
  readonly #channelByNode: ReadonlyMap<string, ChannelWatch>;
  readonly #unsubscribe: () => void;

  constructor({ deps, name: lab, clients }: Trial) {
    const { nodes, createChannelWatch } = clients.dependencies;
    this.#channelByNode = new Map(nodes.map((node) => [node, createChannelWatch(node)]));
    for (const channel of this.#channelByNode.values()) channel.start();
    const onView = (view: LabView) => {
      for (const [node, channel] of this.#channelByNode)
        channel.followNode(view.nodes.find(({ name }) => name === node));
    };
    this.#unsubscribe = subscribeToLabViews(deps, lab, onView, () => undefined);
  }

  /** Lists the silences that could pass for a gap in the writes, with times from the start of the clients. */
  list(originAt: Millis, durationMs: number): readonly NodeSilence[] {
    return [...this.#channelByNode]
      .flatMap(([node, { silences }]) =>
        silences.map(({ from, to }) => ({
          node,
          from: Math.max(0, from - originAt),
          to: Math.min(durationMs, (to ?? Infinity) - originAt),
        })),
      )
      .filter(({ from, to }) => to - from > minGapMs);
  }

  /**
   * Whether a gap in the writes is only a silence of the client that wrote last. The failures of the other clients
   * prove nothing, since a standby always refuses writes.
   */
  explainsGap({ from, to }: WriteGap, histories: readonly ClientHistory[], originAt: Millis): boolean {
    return histories.some(({ node, writes }) => {
      const wroteLast =
        from === 0 || writes.some(({ ms, took, result }) => result === 'acknowledged' && ms + took === from);
      const { disturbances = [] } = this.#channelByNode.get(node) ?? {};
      const unobservedMs = measureUnobservedMs(disturbances, originAt + from, originAt + to);
      return wroteLast && unobservedMs > 0 && to - from - unobservedMs <= minGapMs;
    });
  }

  close(): void {
    this.#unsubscribe();
    for (const channel of this.#channelByNode.values()) channel.close();
  }
}
