import type { Observations } from '../observers/observer.ts';
import { findMemberNodes } from './member-nodes.ts';

/**
 * Remembers which nodes were members while the lab was observed. If such a node stops being a member, somebody has
 * removed it on purpose.
 */
export class FormerMembers {
  readonly #members = new Set<string>();

  /**
   * Records the current members, and returns the nodes that are or were members.
   * @param isRunActive whether a run is changing the lab. It can replace nodes, so the record is cleared
   */
  update(observations: Observations | null, isRunActive: boolean): ReadonlySet<string> {
    if (isRunActive) this.#members.clear();
    else if (observations !== null) for (const node of findMemberNodes(observations) ?? []) this.#members.add(node);
    return this.#members;
  }
}
