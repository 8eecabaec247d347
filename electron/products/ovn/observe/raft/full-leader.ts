import type { DatabaseView } from '../../../../../shared/model/database.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';

/**
 * Adds what follows if the disk of the leader is full. It still leads and commits, until the last block of its file is full, too. Then it
 * steps down, and the others need a majority without it.
 */
export function withFullLeader(database: DatabaseView, node: string): DatabaseView {
  const { voting, needed } = quorumOf(database);
  const others = voting.filter((one) => one !== node);
  const why = `${node} is about to lose its vote in ${database.short}: disk full`;
  if (others.length < needed) return { ...database, outage: { why } };
  const predictions = setsOf(others, others.length - needed + 1).map((without) => ({ without, fails: why }));
  return { ...database, predictions };
}

function setsOf(nodes: readonly string[], size: number): readonly (readonly string[])[] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, at) => setsOf(nodes.slice(at + 1), size - 1).map((rest) => [node, ...rest]));
}
