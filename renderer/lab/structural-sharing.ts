/**
 * Structural sharing for JSON values: replaces every subtree of `next` that equals the one in `before` with the object
 * from `before`, so that Svelte does not recompute what is derived from it. `next` is modified in place.
 * @returns `before` if both are equal, otherwise `next`
 */
export function shareUnchangedParts<T>(before: T, next: T): T {
  if (before === next) return before;
  if (Array.isArray(before) && Array.isArray(next)) return shareItems(before, next) ? before : next;
  if (isRecord(before) && isRecord(next)) return shareFields(before, next) ? before : next;
  return next;
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Shares the items of two arrays, and returns whether the arrays are equal. */
function shareItems(before: readonly unknown[], next: unknown[]): boolean {
  let isSame = before.length === next.length;
  for (let index = 0; index < next.length; index += 1) {
    next[index] = shareUnchangedParts(before[index], next[index]);
    isSame &&= next[index] === before[index];
  }
  return isSame;
}

/** Shares the fields of two objects, and returns whether the objects are equal. */
function shareFields(before: Record<string, unknown>, next: Record<string, unknown>): boolean {
  let isSame = true;
  for (const name in next) {
    next[name] = shareUnchangedParts(before[name], next[name]);
    isSame &&= next[name] === before[name];
  }
  for (const name in before) isSame &&= name in next;
  return isSame;
}
