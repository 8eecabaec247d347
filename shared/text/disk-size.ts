/** Formats disk space, e.g. `0.9 MB`, `212 MB`, `1.2 GB`. Uses decimal units, like `df -H` and the engines. */
export function formatDiskSize(bytes: number | null): string {
  if (bytes === null) return 'size unknown';
  const megabytes = bytes / 1e6;
  return megabytes < 999.5 ? `${formatNumber(megabytes)} MB` : `${formatNumber(megabytes / 1000)} GB`;
}

/** Sums the disk space of all parts; null if that of one is unknown. */
export const sumDiskBytes = (parts: readonly { readonly bytes: number | null }[]): number | null =>
  parts.reduce<number | null>((sum, { bytes }) => (sum === null || bytes === null ? null : sum + bytes), 0);

const formatNumber = (number: number): string => number.toFixed(number < 9.95 ? 1 : 0);
