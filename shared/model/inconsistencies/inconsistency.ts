import type { Warning } from '../warning.ts';

/** Observations of a lab that contradict each other, or the lab's nodes. */
export interface Inconsistency {
  readonly warning: Warning;
  /** The ids, names and addresses of what is inconsistent. A warning with such a subject reports the same thing. */
  readonly names: readonly string[];
  /** The nodes whose known fault would explain it, so that a warning about one of them makes this one needless. */
  readonly explainedBy?: readonly string[];
}

/** Groups items by a key, and returns the groups with more than one item. Items with an empty key are left out. */
export function findDuplicates<T>(
  items: readonly T[],
  getKey: (item: T) => string | null,
): readonly (readonly [key: string, items: readonly T[]])[] {
  const groups = new Map<string, readonly T[]>();
  for (const item of items) {
    const key = getKey(item) ?? '';
    if (key !== '') groups.set(key, [...(groups.get(key) ?? []), item]);
  }
  return [...groups].filter(([, group]) => group.length > 1);
}
