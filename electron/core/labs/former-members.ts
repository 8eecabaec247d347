import type { Observations } from '../observers/observer.ts';
import { memberNodes } from './member-nodes.ts';

/**
 * Remembers which nodes were members while the lab was observed. If such a node is no member any more, somebody has
 * removed it on purpose.
 */
export class FormerMembers {
  readonly #seen = new Set<string>();

  /** The nodes that are or were members. @param changes whether a run changes the lab, which can replace nodes */
  of(observations: Observations | null, changes: boolean): ReadonlySet<string> {
    if (changes) this.#seen.clear();
    else if (observations !== null) for (const node of memberNodes(observations) ?? []) this.#seen.add(node);
    return this.#seen;
  }
}
