/**
 * Parses a position in PostgreSQL's write-ahead log (an LSN), e.g. `0/3000060`, into a byte offset. Returns null for
 * any other text.
 */
export function parseWalPosition(text: string): bigint | null {
  const [, high, low] = /^([0-9A-F]{1,8})\/([0-9A-F]{1,8})$/i.exec(text.trim()) ?? [];
  return high === undefined || low === undefined ? null : (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

/** Formats a byte offset as an LSN; the inverse of {@link parseWalPosition}. */
export function formatWalPosition(position: bigint): string {
  return `${(position >> 32n).toString(16)}/${(position & 0xffffffffn).toString(16)}`.toUpperCase();
}
