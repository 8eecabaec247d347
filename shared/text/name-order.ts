/**
 * Matches the names that can be compared without a collator: those of labs and nodes, and versions, whose numbers are
 * exact as a `number`. For these, the collator's order is that of ASCII: hyphen, dot, digits, letters.
 */
const plainName = /^(?!.*\d{16})[a-z\d.-]{0,32}$/;

let collator: Intl.Collator | undefined;

/**
 * Compares names as people sort them: `node-2` before `node-10`. Plain names need no collator, whose first use in a
 * process takes 10 ms and 3 MB (Node 20).
 */
export function compareNames(a: string, b: string): number {
  // Once the collator exists, it is also the faster method.
  if (collator !== undefined || !plainName.test(a) || !plainName.test(b))
    return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);
  for (let i = 0, k = 0; ;) {
    const [endA, endB] = [endOfDigits(a, i), endOfDigits(b, k)];
    const areNumbers = endA > i && endB > k;
    const order = areNumbers
      ? Number(a.slice(i, endA)) - Number(b.slice(k, endB))
      : (a.charCodeAt(i) || 0) - (b.charCodeAt(k) || 0);
    if (order !== 0 || i >= a.length) return Math.sign(order);
    i = areNumbers ? endA : i + 1;
    k = areNumbers ? endB : k + 1;
  }
}

function endOfDigits(name: string, from: number): number {
  let end = from;
  while (name.charCodeAt(end) >= 48 && name.charCodeAt(end) <= 57) end++;
  return end;
}
