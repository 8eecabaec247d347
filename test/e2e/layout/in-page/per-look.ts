const tables: Map<Element, unknown>[] = [];

/**
 * Calculates something once for each element, until {@link beginLook}. Every word and control asks about all elements
 * around it.
 */
export function perLook<T>(calculate: (element: Element) => T): (element: Element) => T {
  const known = new Map<Element, T>();
  tables.push(known);
  return (element) => {
    if (!known.has(element)) known.set(element, calculate(element));
    return known.get(element) as T;
  };
}

/** Forgets all that was calculated, since the page may have changed. */
export function beginLook(): void {
  for (const known of tables) known.clear();
}
