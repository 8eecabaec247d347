import * as v from 'valibot';
import type { Engine } from '../engine.ts';
import type { FoundResources } from '../found-resources.ts';

/**
 * Mutable state of a lab. Labels cannot be changed, so such state is stored as a JSON file on every node. `seq`
 * increases with each change, and identifies the most recent replica.
 */
interface NodeRecord {
  readonly seq: number;
}

/** Writes a record to `path` on every node of the lab. @throws LabError only if this fails on all nodes */
export async function writeNodeRecord(
  engine: Pick<Engine, 'list' | 'copyInto'>,
  lab: string,
  path: string,
  record: NodeRecord,
): Promise<void> {
  const { nodes } = await engine.list(lab);
  const content = JSON.stringify(record);
  const writeResults = await Promise.allSettled(
    nodes.map(({ id }) => engine.copyInto(id, [{ path, content, mode: 0o600 }])),
  );
  const firstFailure = writeResults.find((one) => one.status === 'rejected');
  if (firstFailure !== undefined && writeResults.every(({ status }) => status === 'rejected'))
    throw firstFailure.reason;
}

/**
 * Reads a record from all nodes that can be read, and returns the one with the highest `seq`, or null if there is none.
 */
export async function readNewestNodeRecord<T extends NodeRecord>(
  engine: Pick<Engine, 'copyFrom'>,
  { nodes }: Pick<FoundResources, 'nodes'>,
  path: string,
  schema: v.GenericSchema<unknown, T>,
): Promise<T | null> {
  const parseRecord = (content: Uint8Array): T | null => {
    try {
      return v.parse(schema, JSON.parse(Buffer.from(content).toString('utf8')));
    } catch {
      // Ignore a partly written file. The other nodes have the record too.
      return null;
    }
  };
  const readResults = await Promise.allSettled(nodes.map(({ id }) => engine.copyFrom(id, path)));
  const records = readResults
    .map((result) => (result.status === 'fulfilled' && result.value !== null ? parseRecord(result.value) : null))
    .filter((record) => record !== null);
  return records.toSorted((a, b) => b.seq - a.seq)[0] ?? null;
}
