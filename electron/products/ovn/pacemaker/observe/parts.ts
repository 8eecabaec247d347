/** The output of one tool in the report of a node. */
export interface Part {
  readonly text: string;
  /** Exit code of the tool; 124 if it timed out (timeout(1)). */
  readonly code: number;
}

/**
 * The parts of a report from `cluster-state` in the node image, by name. Each is a line `=== NAME`, the output, and `=== end CODE`. A part
 * without an end is left out, because the node stopped while writing it.
 */
export function readParts(report: string): ReadonlyMap<string, Part> {
  const parts = new Map<string, Part>();
  for (const [, name = '', text = '', code = ''] of report.matchAll(/^=== ([a-z_-]+)\n([\s\S]*?)=== end ([0-9]+)$/gm)) {
    parts.set(name, { text, code: Number(code) });
  }
  return parts;
}

/** The output of a part. Null if it is missing or its tool failed. */
export function textOf(parts: ReadonlyMap<string, Part>, name: string): string | null {
  const part = parts.get(name);
  return part?.code === 0 ? part.text : null;
}
