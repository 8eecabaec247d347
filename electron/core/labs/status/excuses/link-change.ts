import { listLabLinks } from '../../../../../shared/links/reach.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import type { Excuse } from './excuse.ts';

/** How long the engine takes to list the last link of a change after the first, on a busy machine. */
const listingMs = 5000;

/**
 * Excuses the symptoms of links that are already cut, but not listed yet, because each node's faults come separately.
 */
export class LinkChange {
  #linkCount: number | null = null;
  #grownAt: Millis = -Infinity;

  findExcuse(view: LabView): Excuse | null {
    const { length } = listLabLinks(view);
    if (length > (this.#linkCount ?? Infinity)) this.#grownAt = view.at;
    this.#linkCount = length;
    if (view.at - this.#grownAt > listingMs) return null;
    return { explains: isLinkSymptom };
  }
}
