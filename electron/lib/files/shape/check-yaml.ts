import type { YamlText } from '../yaml-text.ts';
import { ValidationFindings } from './findings.ts';
import type { YamlShape } from './shape.ts';
import { buildYamlTree } from './tree.ts';

/** The result of validating a YAML file against a shape. */
export interface CheckedYaml<T> {
  /** The parsed value, with placeholders for invalid values. Null if the YAML is broken, or is not a map. */
  readonly value: T | null;
  /** The validation errors. The caller may add those of its own checks. */
  readonly findings: ValidationFindings;
}

/**
 * Validates a YAML file against its shape (schema), and collects all errors instead of stopping at the first. It reads
 * lab files, experiments, `recipe.yaml` and the front matter of walkthroughs.
 */
export function checkYaml<T>(yaml: YamlText, shape: YamlShape<T>): CheckedYaml<T> {
  const rootPath = [] as const;
  const { tree, errors: treeErrors } = buildYamlTree(yaml);
  const findings = new ValidationFindings(yaml, tree);
  for (const { position, message, fix } of [...yaml.syntaxErrors, ...treeErrors])
    findings.reportUnreadable(rootPath, position, [message, fix]);
  if (findings.errors.length > 0) return { value: null, findings };
  if (tree.kind === 'map')
    return { value: shape.read(tree, { path: rootPath, keyPosition: tree.at, findings }), findings };
  // The document is not a map, so tell the user which keys it needs.
  const requiredKeys = Object.entries(shape.section?.keys ?? {}).filter(
    ([, { defaultValue }]) => defaultValue === undefined,
  );
  findings.reportUnreadable(rootPath, tree.at, [
    `${shape.description.replace(/^./, (letter) => letter.toUpperCase())} consists of lines \`key: value\`.`,
    `It needs ${requiredKeys.map(([key]) => `\`${key}\``).join(', ')}.`,
  ]);
  return { value: null, findings };
}
