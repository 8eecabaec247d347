import { findRole } from '../../../../../shared/model/role-words.ts';
import { sanitiseInput } from '../../../../../shared/text/printable.ts';
import { isExtensionKey } from '../../../../lib/files/shape/section.ts';
import {
  isEmptyValue,
  suggestKnownWord,
  type YamlShape,
  type ValueLocation,
} from '../../../../lib/files/shape/shape.ts';
import type { YamlMapTree, YamlTree } from '../../../../lib/files/shape/tree.ts';
import type { ScheduleStep } from './schedule.ts';
import { singleWordSteps, stepShapesByKey, type ParsedStep } from './step-kinds.ts';

const singleWordStepNames = Object.keys(singleWordSteps) as (keyof typeof singleWordSteps)[];
const allStepNames = [...stepShapesByKey.keys(), ...singleWordStepNames];

/**
 * The parser and schema for one item of an experiment's `steps`: either a single word (`- heal`) or a map
 * (`- wait: 5s`). It reads as much as it can despite errors, and yields null if the kind of step is unclear.
 */
export const scheduleStepShape: YamlShape<ScheduleStep | null> = {
  description: 'a step',
  placeholder: null,
  schema: {
    anyOf: [
      ...Object.entries(singleWordSteps).map(([word, description]) => ({ const: word, description })),
      ...[...stepShapesByKey.values()].map(({ schema }) => schema),
    ],
  },
  read: readStep,
};

/**
 * Parses one step. A single-word step (`heal`) is returned at once. For any other step, the key that names the step's
 * kind selects the parser.
 * @param location the step's key path, and the collector of validation errors (`findings`)
 */
function readStep(tree: YamlTree, location: ValueLocation): ScheduleStep | null {
  const reportUnreadable = (message: string, fix: string) => {
    location.findings.reportUnreadable(location.path, tree.at, [message, fix]);
    return null;
  };
  const entries = tree.kind === 'map' ? [...tree.entries].filter(([key]) => !isExtensionKey(key)) : [];
  const keys = entries.map(([key]) => key);
  const stepName = tree.kind === 'leaf' && !isEmptyValue(tree) ? tree.text : keys[0];
  if (stepName === undefined)
    return reportUnreadable('This is not a step.', 'Write one such as `- wait: 5s` or `- heal`.');
  const singleWordStep = singleWordStepNames.find((name) => name === stepName);
  if (singleWordStep !== undefined) {
    const hasNothingElse = entries.every(([key, { value }]) => key === singleWordStep && isEmptyValue(value));
    if (hasNothingElse) return { kind: singleWordStep, nodes: [], positionsByKey: { step: tree.at } };
    return reportUnreadable(`\`${singleWordStep}\` takes nothing else.`, `Write \`- ${singleWordStep}\`.`);
  }
  // `link` takes precedence, because `cut` is both a step and a key of a `link` step.
  const mainKey = keys.includes('link') ? 'link' : (keys.find((key) => stepShapesByKey.has(key)) ?? stepName);
  const stepShape = stepShapesByKey.get(mainKey);
  if (stepShape === undefined)
    return reportUnreadable(
      `"${sanitiseInput(stepName)}" is not a step.`,
      suggestKnownWord(stepName, allStepNames, 'The steps'),
    );
  if (tree.kind !== 'map') return reportUnreadable(`\`${stepName}\` has no value.`, `Write \`- ${stepName}: …\`.`);
  const parsed = stepShape.read(withoutOtherSteps(tree, stepShape, location), location);
  if (parsed === null) return null;
  checkAlias(parsed, location);
  return { ...parsed, positionsByKey: collectPositions(mainKey, location) };
}

/** Reports and removes keys that name another step, which usually means that a `- ` is missing in the YAML. */
function withoutOtherSteps(
  tree: YamlMapTree,
  stepShape: YamlShape<ParsedStep>,
  { path, findings }: ValueLocation,
): YamlMapTree {
  const entries = new Map(tree.entries);
  for (const [key, { at: position }] of tree.entries) {
    const isKeyOfThisStep = Object.hasOwn(stepShape.section?.keys ?? {}, key);
    if (!allStepNames.includes(key) || isKeyOfThisStep) continue;
    findings.reportUnreadable([...path, key], position, [
      `\`${key}\` is a step of its own.`,
      'Begin its line with `- `.',
    ]);
    entries.delete(key);
  }
  return { ...tree, entries };
}

/** Checks a step's alias (`as`), the name by which later steps refer to the step's node. */
function checkAlias({ as: alias, nodes }: NonNullable<ParsedStep>, { path, findings }: ValueLocation): void {
  if (alias === undefined) return;
  if (nodes.length !== 1) findings.refuse([...path, 'as'], ['`as` is for a step with one node.']);
  // An alias must not be a role. `replica` and `gateway` are exempt, because files for released versions may use them
  // as aliases. In such a file, the word means the alias rather than the role.
  if (findRole(alias) !== undefined && !['replica', 'gateway'].includes(alias))
    findings.refuse(
      [...path, 'as'],
      [`"${alias}" is a role.`, `Write \`as: old-${alias}\`.`],
      /* offset in the value */ 0,
    );
}

/**
 * Returns the position of the step and of each of its keys in the file, for errors that are found after parsing.
 * `nodes` is the position of the value that names the step's nodes: that of `on`, or else that of `mainKey`.
 */
function collectPositions(
  mainKey: string,
  { path, findings }: ValueLocation,
): NonNullable<ScheduleStep['positionsByKey']> {
  const getPosition = (...keys: readonly string[]) => findings.getValuePosition([...path, ...keys]);
  return {
    ...Object.fromEntries(findings.listKeys(path).map((key) => [key, getPosition(key)])),
    ...Object.fromEntries(findings.listKeys([...path, 'with']).map((key) => [`with.${key}`, getPosition('with', key)])),
    step: getPosition(),
    nodes: getPosition(findings.hasKey([...path, 'on']) ? 'on' : mainKey),
  };
}
