/** Joins names, e.g. `a, b and c`. */
export function formatList(names: readonly string[], conjunction = 'and'): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${conjunction} ${names.at(-1) ?? ''}`;
}

/** Returns the singular or the plural. */
export function plural(count: number, one: string, many: string): string {
  return count === 1 ? one : many;
}
