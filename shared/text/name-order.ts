/** Names of labs and nodes. In the collator's order, as in ASCII, the hyphen is before the digits and these are before the letters. */
const plain = /^[a-z\d-]{0,64}$/;
const padded = (name: string) => name.replace(/\d+/g, (digits) => digits.padStart(64, '0'));

let collator: Intl.Collator | undefined;

/**
 * Compares names as people sort them: `node-2` before `node-10`. Plain names need no collator, whose first use in a process takes 10 ms and 3 MB
 * (Node 20).
 */
export function compareNames(a: string, b: string): number {
  if (!plain.test(a) || !plain.test(b)) return (collator ??= new Intl.Collator('en', { numeric: true })).compare(a, b);
  const [first, second] = [padded(a), padded(b)];
  return first === second ? 0 : first < second ? -1 : 1;
}
