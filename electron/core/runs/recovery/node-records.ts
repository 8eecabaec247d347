import * as v from 'valibot';
import type { Engine } from '../../../engines/engine.ts';
import type { Found } from '../../../engines/found.ts';

/**
 * What changes about a lab cannot be a label. It is a JSON file on every node, with a number that increases with each
 * change.
 */
interface NodeRecord {
  readonly seq: number;
}

/** @throws LabError if this fails on all nodes */
export async function writeEverywhere(
  engine: Pick<Engine, 'list' | 'copyInto'>,
  lab: string,
  path: string,
  record: NodeRecord,
): Promise<void> {
  const { nodes } = await engine.list(lab);
  const content = JSON.stringify(record);
  const written = await Promise.allSettled(
    nodes.map(({ id }) => engine.copyInto(id, [{ path, content, mode: 0o600 }])),
  );
  const failed = written.find((one) => one.status === 'rejected');
  if (failed !== undefined && written.every(({ status }) => status === 'rejected')) throw failed.reason;
}

/** The latest one on any node that can be read. Null if there is none. */
export async function readNewest<T extends NodeRecord>(
  engine: Pick<Engine, 'copyFrom'>,
  { nodes }: Pick<Found, 'nodes'>,
  path: string,
  schema: v.GenericSchema<unknown, T>,
): Promise<T | null> {
  const parse = (content: Uint8Array): readonly T[] => {
    try {
      return [v.parse(schema, JSON.parse(Buffer.from(content).toString('utf8')))];
    } catch {
      // Only partly written. The other nodes have it, too.
      return [];
    }
  };
  const files = await Promise.allSettled(nodes.map(({ id }) => engine.copyFrom(id, path)));
  const stored = files.flatMap((one) => (one.status === 'fulfilled' && one.value !== null ? parse(one.value) : []));
  return stored.toSorted((a, b) => b.seq - a.seq)[0] ?? null;
}
