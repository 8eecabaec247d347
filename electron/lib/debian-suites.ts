/** Debian releases for node images. */
const suites = ['trixie', 'bookworm'] as const;

/** A release of Debian, `trixie` (13) or `bookworm` (12). */
export type DebianSuite = (typeof suites)[number];

/** The version number of each release. */
export const debianVersions: Readonly<Record<DebianSuite, number>> = { trixie: 13, bookworm: 12 };

/** Returns the Debian release with this name, or null if node images do not support it. */
export function findDebianSuite(name: string): DebianSuite | null {
  return suites.find((suite) => suite === name) ?? null;
}
