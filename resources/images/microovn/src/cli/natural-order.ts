/**
 * Compares names in natural order, for `Array.sort`: numbers by their value and the rest by code point, so `n2` comes
 * before `n10`. Of equal numbers, the one with more leading zeros comes later.
 */
export function compareNatural(left: string, right: string): number {
  const leftChunks = left.match(/\d+|\D+/g) ?? [];
  const rightChunks = right.match(/\d+|\D+/g) ?? [];
  for (let index = 0; index < Math.min(leftChunks.length, rightChunks.length); index++) {
    const order = compareChunks(leftChunks[index] ?? '', rightChunks[index] ?? '');
    if (order !== 0) return order;
  }
  return leftChunks.length - rightChunks.length;
}

function compareChunks(left: string, right: string): number {
  const areNumbers = /^\d/.test(left) && /^\d/.test(right);
  if (!areNumbers) return compareValues(left, right);
  return compareValues(BigInt(left), BigInt(right)) || left.length - right.length;
}

function compareValues<T extends string | bigint>(left: T, right: T): number {
  if (left < right) return -1;
  return left > right ? 1 : 0;
}
