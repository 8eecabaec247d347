import type { DatabaseView } from '../../../../shared/model/database.ts';
import { tryReadNodeFile } from '../../recipes/losses.ts';
import type { Operator } from '../../steps/step.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';

/** Whether a recipe declares (with `onDisk`) that one of its servers can start without its data. */
export const canStartEmpty = ({ databases }: RecipeFile): boolean => databases.some(({ onDisk }) => onDisk !== null);

/** Whether a recipe declares any way in which starting a server can lose writes. */
export const canStartLoseWrites = (file: RecipeFile): boolean =>
  canStartEmpty(file) || file.databases.some(({ givenUp }) => givenUp !== null);

/**
 * Returns why a node's server would start without its data, or null if persistence is on. `onDisk` lists configuration
 * files, each with the line that turns persistence on.
 * Not every engine can read the files of a stopped node. If a file is unreadable, that of another replica is checked
 * instead, because a recipe configures all nodes alike.
 */
export async function explainMissingPersistence(
  operator: Operator,
  { onDisk }: Pick<FileDatabase, 'onDisk'>,
  { short, replicas }: DatabaseView,
  node: string,
): Promise<string | null> {
  const others = replicas.filter((one) => one.node !== node && one.answers && one.kind !== 'none');
  for (const [path, line] of onDisk ?? [])
    for (const sourceNode of [node, ...others.map((other) => other.node)]) {
      const text = await tryReadNodeFile(operator, sourceNode, path);
      if (text === undefined) continue; // Unreadable: try the next node. Null means that the file is missing.
      if (text !== null && hasSetting(text, line)) break; // This file is fine: check the next path.
      const file = sourceNode === node ? path : `${path} on ${sourceNode}`;
      return `${short} on ${node} does not have its writes on disk (${file} ${text === null ? 'is missing' : `does not say "${line}"`})`;
    }
  return null;
}

/**
 * Whether a configuration file has a line that begins with the words of `line`. Of several lines with the same first
 * word, the last one counts.
 */
function hasSetting(text: string, line: string): boolean {
  const splitWords = (one: string) => one.trim().split(/\s+/);
  const expected = splitWords(line);
  const last = text
    .split('\n')
    .map(splitWords)
    .findLast(([key]) => key === expected[0]);
  return expected.every((word, index) => last?.[index] === word);
}
