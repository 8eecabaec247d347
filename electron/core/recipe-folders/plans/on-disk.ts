import type { DatabaseView } from '../../../../shared/model/database.ts';
import { fileIfReadable } from '../../recipes/losses.ts';
import type { Operator } from '../../steps/step.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';

/** Whether a recipe says that a server of it can start without its writes. */
export const canStartEmpty = ({ databases }: RecipeFile): boolean => databases.some(({ onDisk }) => onDisk !== null);

/** Whether a recipe knows any way in which the start of a server loses writes. */
export const canStartLose = (file: RecipeFile): boolean =>
  canStartEmpty(file) || file.databases.some(({ givenUp }) => givenUp !== null);

/**
 * Why the server of a node would start without its writes, by the recipe's `onDisk`. Null if it would not. Not every
 * engine can read a stopped node, so the first other copy that can be read stands in for it: a recipe sets them up
 * alike.
 */
export async function whyNotOnDisk(
  operator: Operator,
  { onDisk }: Pick<FileDatabase, 'onDisk'>,
  { short, replicas }: DatabaseView,
  node: string,
): Promise<string | null> {
  const others = replicas.filter((one) => one.node !== node && one.answers && one.kind !== 'none');
  for (const [path, line] of onDisk ?? [])
    for (const one of [node, ...others.map((other) => other.node)]) {
      const text = await fileIfReadable(operator, one, path);
      if (text === undefined) continue;
      if (text !== null && isSet(text, line)) break;
      const file = one === node ? path : `${path} on ${one}`;
      return `${short} on ${node} does not have its writes on disk (${file} ${text === null ? 'is missing' : `does not say "${line}"`})`;
    }
  return null;
}

/** Of several lines with the same setting, the last one counts. */
function isSet(text: string, line: string): boolean {
  const wordsOf = (one: string) => one.trim().split(/\s+/);
  const wanted = wordsOf(line);
  const last = text
    .split('\n')
    .map(wordsOf)
    .findLast(([key]) => key === wanted[0]);
  return wanted.every((word, at) => last?.[at] === word);
}
