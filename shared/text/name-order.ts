/**
 * Matches *plain* names, such as those of labs, nodes and versions, which can be compared without an `Intl.Collator`.
 * They consist of hyphens, dots, digits and lower-case letters, which a collator also sorts in ASCII order. They have
 * at most 15 digits in a row, so each number is exact as a `number`.
 */
const plainNamePattern = /^(?!.*\d{16})[a-z\d.-]{0,32}$/;

let collator: Intl.Collator | undefined;

/**
 * Compares names as people sort them: `node-2` before `node-10`. Plain names need no collator, whose first use in a
 * process takes 10 ms and 3 MB (Node 20).
 */
export function compareNames(a: string, b: string): number {
  // Once the collator exists, it is faster than the loop below, even for plain names.
  if (collator !== undefined || !plainNamePattern.test(a) || !plainNamePattern.test(b)) {
    collator ??= new Intl.Collator('en', { numeric: true });
    return collator.compare(a, b);
  }
  // Walk through both names. Runs of digits are compared as numbers, and the end of a name counts as character 0.
  for (let indexA = 0, indexB = 0; ;) {
    const [digitsEndA, digitsEndB] = [findEndOfDigits(a, indexA), findEndOfDigits(b, indexB)];
    const areNumbers = digitsEndA > indexA && digitsEndB > indexB;
    const order = areNumbers
      ? Number(a.slice(indexA, digitsEndA)) - Number(b.slice(indexB, digitsEndB))
      : (a.charCodeAt(indexA) || 0) - (b.charCodeAt(indexB) || 0);
    if (order !== 0 || indexA >= a.length) return Math.sign(order);
    indexA = areNumbers ? digitsEndA : indexA + 1;
    indexB = areNumbers ? digitsEndB : indexB + 1;
  }
}

/** Returns the index after the digits that begin at `from`, or `from` itself if there is no digit. */
function findEndOfDigits(name: string, from: number): number {
  let end = from;
  // 48 to 57 are the codes of `0` to `9`.
  while (name.charCodeAt(end) >= 48 && name.charCodeAt(end) <= 57) end++;
  return end;
}
