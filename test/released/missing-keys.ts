/**
 * Matches the paths in the output of `inspect` whose values must stay the same too, because scripts and conditions
 * compare them.
 */
const stableValuePaths =
  /^(databases\[]\.(id|protocol|replicas\[]\.(kind|role))|members\[]\.(role|status)|networks\[]\.role|nodes\[]\.services\[]|.*\.facts\[]\.label|entities\.entities\[]\.kind)$/;

/**
 * Checks JSON output for backward compatibility. Returns the keys, types and stable values of the `recorded` outputs
 * that `current` lacks, e.g. `nodes[].cut: boolean`. A recorded null requires the key, but no type.
 */
export function missingKeys(recorded: readonly unknown[], current: unknown): string[] {
  const present = new Set(describeShape(JSON.parse(JSON.stringify(current)), ''));
  return [...new Set(recorded.flatMap((output) => describeShape(output, '')))].filter((line) => !present.has(line));
}

/** Flattens a JSON value into lines of the forms `PATH` and `PATH: TYPE`, or `PATH: VALUE` for a stable value. */
function describeShape(value: unknown, path: string): string[] {
  if (value === null) return [path];
  if (Array.isArray(value))
    return [path, `${path}: list`, ...value.flatMap((item) => describeShape(item, `${path}[]`))];
  if (typeof value !== 'object')
    return [path, `${path}: ${stableValuePaths.test(path) ? JSON.stringify(value) : typeof value}`];
  const keys = Object.entries(value).flatMap(([key, part]) =>
    describeShape(part, path === '' ? key : `${path}.${key}`),
  );
  return [path, `${path}: object`, ...keys];
}
