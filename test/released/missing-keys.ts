/** Keys of `inspect` whose values are words that scripts and conditions compare. */
const words =
  /^(databases\[]\.(id|protocol|replicas\[]\.(kind|role))|members\[]\.(role|status)|networks\[]\.role|nodes\[]\.services\[]|.*\.facts\[]\.label|entities\.entities\[]\.kind)$/;

/**
 * The keys, types and words of recorded outputs that a new one lacks, e.g. `nodes[].cut: boolean`. Null says nothing
 * about a type.
 */
export function missingKeys(recorded: readonly unknown[], now: unknown): string[] {
  const present = new Set(linesOf(JSON.parse(JSON.stringify(now)), ''));
  return [...new Set(recorded.flatMap((output) => linesOf(output, '')))].filter((line) => !present.has(line));
}

function linesOf(value: unknown, path: string): string[] {
  if (value === null) return [path];
  if (Array.isArray(value)) return [path, `${path}: list`, ...value.flatMap((item) => linesOf(item, `${path}[]`))];
  if (typeof value !== 'object') return [path, `${path}: ${words.test(path) ? JSON.stringify(value) : typeof value}`];
  const keys = Object.entries(value).flatMap(([key, part]) => linesOf(part, path === '' ? key : `${path}.${key}`));
  return [path, `${path}: object`, ...keys];
}
