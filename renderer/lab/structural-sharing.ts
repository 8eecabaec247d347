/**
 * Structural sharing for JSON values: replaces every subtree of `next` that equals the one in `previous` with the
 * object from `previous`, so that Svelte does not recompute what is derived from it. `next` is modified in place.
 * @returns `previous` if both are equal, otherwise `next`
 */
export function shareUnchangedParts<T>(previous: T, next: T): T {
  if (previous === next) return previous;
  if (Array.isArray(previous) && Array.isArray(next)) return shareItemsAndCompare(previous, next) ? previous : next;
  if (isRecord(previous) && isRecord(next)) return shareFieldsAndCompare(previous, next) ? previous : next;
  return next;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Shares the items of two arrays, and returns whether the arrays are equal. */
function shareItemsAndCompare(previous: readonly unknown[], next: unknown[]): boolean {
  let isSame = previous.length === next.length;
  for (let index = 0; index < next.length; index += 1) {
    next[index] = shareUnchangedParts(previous[index], next[index]);
    isSame &&= next[index] === previous[index];
  }
  return isSame;
}

/** Shares the fields of two objects, and returns whether the objects are equal. */
function shareFieldsAndCompare(previous: Record<string, unknown>, next: Record<string, unknown>): boolean {
  let isSame = true;
  for (const name in next) {
    next[name] = shareUnchangedParts(previous[name], next[name]);
    isSame &&= next[name] === previous[name];
  }
  for (const name in previous) isSame &&= name in next;
  return isSame;
}
