import type { DatabaseView } from '../../../../shared/model/database.ts';
import { tryReadNodeFile } from '../../recipes/losses.ts';
import type { Operator } from '../../steps/step.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';

/**
 * Whether one of a recipe's servers can start without its data. A recipe says so with `onDisk`, which lists
 * configuration files, each with the line that turns persistence on.
 */
export const canStartEmpty = ({ databases }: RecipeFile): boolean => databases.some(({ onDisk }) => onDisk !== null);

/**
 * Whether a recipe declares any way in which starting a server can lose writes: it starts empty, or it is a primary
 * that the failover manager has given up on (`givenUp`).
 */
export const canStartLoseWrites = (file: RecipeFile): boolean =>
  canStartEmpty(file) || file.databases.some(({ givenUp }) => givenUp !== null);

/**
 * Returns why a node's server would start without its data, or null if persistence is on.
 * Not every engine can read the files of a stopped node. If a file is unreadable, that of another replica is checked
 * instead, because a recipe configures all nodes alike.
 */
export async function explainMissingPersistence(
  operator: Operator,
  { onDisk }: Pick<FileDatabase, 'onDisk'>,
  { short: databaseName, replicas }: DatabaseView,
  node: string,
): Promise<string | null> {
  const otherReplicas = replicas.filter(
    (replica) => replica.node !== node && replica.answers && replica.kind !== 'none',
  );
  for (const [path, requiredLine] of onDisk ?? [])
    for (const sourceNode of [node, ...otherReplicas.map((other) => other.node)]) {
      const text = await tryReadNodeFile(operator, sourceNode, path);
      const isUnreadable = text === undefined;
      if (isUnreadable) continue;
      const isMissing = text === null;
      if (!isMissing && hasSetting(text, requiredLine)) break; // Go on with the next path.
      const file = sourceNode === node ? path : `${path} on ${sourceNode}`;
      return `${databaseName} on ${node} does not have its writes on disk (${file} ${isMissing ? 'is missing' : `does not say "${requiredLine}"`})`;
    }
  return null;
}

/**
 * Whether a configuration file has a line that begins with the words of `requiredLine`. Of several lines with the same
 * first word, the last one counts.
 */
function hasSetting(text: string, requiredLine: string): boolean {
  const splitWords = (line: string) => line.trim().split(/\s+/);
  const requiredWords = splitWords(requiredLine);
  const effectiveWords = text
    .split('\n')
    .map(splitWords)
    .findLast(([key]) => key === requiredWords[0]);
  return requiredWords.every((word, index) => effectiveWords?.[index] === word);
}
