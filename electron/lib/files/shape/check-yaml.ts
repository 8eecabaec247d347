import type { YamlText } from '../yaml-text.ts';
import { Findings } from './findings.ts';
import type { Shape } from './shape.ts';
import { treeOf } from './tree.ts';

/** A file as far as it could be read. */
export interface CheckedYaml<T> {
  /** With stand-ins for the values that are mistakes. Null if the YAML is broken, or is not a map. */
  readonly value: T | null;
  /** Its mistakes. Further checks add theirs. */
  readonly found: Findings;
}

/**
 * Reads a lab file, an experiment, a `recipe.yaml` or the front matter of a walkthrough, and finds all mistakes of its
 * keys.
 */
export function checkYaml<T>(yaml: YamlText, shape: Shape<T>): CheckedYaml<T> {
  const { tree, faults } = treeOf(yaml);
  const found = new Findings(yaml, tree);
  for (const { at, message, fix } of [...yaml.faults, ...faults]) found.unreadable([], at, [message, fix]);
  if (found.mistakes.length > 0) return { value: null, found };
  if (tree.kind === 'map') return { value: shape.read(tree, { path: [], at: tree.at, found }), found };
  const keys = Object.entries(shape.section?.keys ?? {}).filter(([, { otherwise }]) => otherwise === undefined);
  found.unreadable([], tree.at, [
    `${shape.what.replace(/^./, (letter) => letter.toUpperCase())} consists of lines \`key: value\`.`,
    `It needs ${keys.map(([key]) => `\`${key}\``).join(', ')}.`,
  ]);
  return { value: null, found };
}
