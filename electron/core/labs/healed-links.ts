import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { isLinkSymptom } from '../../../shared/verdict/link-warnings.ts';

/**
 * How long servers can take to reconnect after a link is healed. TCP backs off after each lost packet, and so do
 * servers after each failed connection.
 */
const reconnectPeriodMs = 30_000;

/** Remembers which nodes recently had link faults, because their servers keep reporting the effects for a while. */
export class HealedLinks {
  readonly #lastFaultAtByNode = new Map<string, Millis>();

  /**
   * Records the view's link faults, and returns the view with better advice: if a warning has no known cause, and a
   * link of its node was healed a moment ago, the advice names that link as the cause.
   */
  explainWarnings(view: LabView): LabView {
    const nodesWithLinkFaults = view.networks.flatMap(({ links = [] }) => links.flatMap(({ from, to }) => [from, to]));
    for (const node of nodesWithLinkFaults) this.#lastFaultAtByNode.set(node, view.at);
    for (const [node, lastFaultAt] of this.#lastFaultAtByNode)
      if (view.at - lastFaultAt > reconnectPeriodMs) this.#lastFaultAtByNode.delete(node);
    if (this.#lastFaultAtByNode.size === 0) return view;
    const warnings = view.warnings.map((warning) => {
      const { isCauseUnknown, ...warningWithKnownCause } = warning;
      const { node = '' } = warning;
      const wasJustHealed = this.#lastFaultAtByNode.has(node) && !nodesWithLinkFaults.includes(node);
      if (!isLinkSymptom(warning) || !wasJustHealed || !isCauseUnknown) return warning;
      return {
        ...warningWithKnownCause,
        fix: `A link of ${node} was bad until a moment ago. Wait until it has connected again.`,
      };
    });
    return { ...view, warnings };
  }
}
