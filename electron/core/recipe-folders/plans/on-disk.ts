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
 * Checks the files in the recipe's `onDisk`, and returns why a node's server would start without its data, or null if
 * it would not. Not every engine can read the files of a stopped node, so the first other replica whose files can be
 * read stands in for it: a recipe configures them all alike.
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
      if (text === undefined) continue;
      if (text !== null && hasSetting(text, line)) break;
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
