/** Debian releases for node images. */
const suites = ['trixie', 'bookworm'] as const;

/** A release of Debian, `trixie` (13) or `bookworm` (12). */
export type Suite = (typeof suites)[number];

/** The suite with that name, or null if it is not one of those above. */
export function suiteOf(name: string): Suite | null {
  return suites.find((suite) => suite === name) ?? null;
}
