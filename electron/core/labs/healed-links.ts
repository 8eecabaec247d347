import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { isSymptom } from '../../../shared/verdict/link-warnings.ts';

/** Milliseconds. TCP waits longer after each lost packet, and so do servers after each failed connection. */
const recovery = 30_000;

/** Remembers which nodes had bad links, because their servers go on reporting the effects for a while. */
export class HealedLinks {
  readonly #lastFault = new Map<string, Millis>();

  /** The view, in which such warnings no longer say that their cause is unknown. */
  explain(view: LabView): LabView {
    const bad = view.networks.flatMap(({ links = [] }) => links.flatMap(({ from, to }) => [from, to]));
    for (const node of bad) this.#lastFault.set(node, view.at);
    for (const [node, at] of this.#lastFault) if (view.at - at > recovery) this.#lastFault.delete(node);
    if (this.#lastFault.size === 0) return view;
    const warnings = view.warnings.map((warning) => {
      const { isCauseUnknown, ...rest } = warning;
      const { node = '' } = warning;
      if (!isSymptom(warning) || !this.#lastFault.has(node) || bad.includes(node) || !isCauseUnknown) return warning;
      return { ...rest, fix: `A link of ${node} was bad until a moment ago. Wait until it has connected again.` };
    });
    return { ...view, warnings };
  }
}
