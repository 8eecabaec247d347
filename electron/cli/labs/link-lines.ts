import type { LabLink } from '../../../shared/model/link.ts';
import { linkWords } from '../../../shared/text/link-words.ts';

/** A line for each fault, e.g. `link in mgmt, node-1 to node-2: everything lost, for another 28 s`. */
export const linkLines = (links: readonly LabLink[], now = Date.now()): string[] =>
  links.map((link) => {
    const left = link.until === undefined ? '' : `, for another ${Math.max(0, Math.ceil((link.until - now) / 1000))} s`;
    return `link in ${link.network}, ${linkWords(link)}${left}`;
  });
