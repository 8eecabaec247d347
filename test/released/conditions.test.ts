import { expect, it } from 'vitest';
import { validateConditionPath } from '../../electron/features/walkthroughs/parsing/check-fields.ts';
import { parseCheckCondition } from '../../electron/features/walkthroughs/checks/conditions.ts';
import { quorateRecipes as recipes } from '../fakes/quorate-recipes.ts';
import { parseSingleStepWalkthrough } from '../fakes/walkthroughs/read.ts';
import { readReleaseRecording, releases } from './recordings.ts';

interface Released {
  readonly recipe: string;
  /** What the condition needs of the front matter. Without it, the lab has every node that a released one named. */
  readonly front?: object;
  readonly text: string;
  readonly read: object;
}

const presentKeys: Readonly<Record<string, string>> = { where: 'filters', compare: 'comparison', not: 'isNegated' };

/** A release's parsed condition, with the keys that the parser's result has today. It is never stored or printed. */
const withPresentKeys = (read: object) =>
  JSON.parse(
    JSON.stringify(read).replaceAll(/"(\w+)":/g, (_, key: string) => `"${presentKeys[key] ?? key}":`),
  ) as object;

const withConditions = releases.slice(1);

it.each(withConditions.flatMap((release) => readReleaseRecording<Released>(release, 'conditions')))(
  'understands $text in $recipe',
  ({ recipe, front: needs = { nodes: 5 }, text, read }) => {
    expect(parseCheckCondition(text)).toMatchObject(withPresentKeys(read));
    const front = Object.entries(needs).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    const step = `'''bash node-1\ntrue\n'''\n\n- [ ] Done \`${text}\``;
    expect(parseSingleStepWalkthrough(step, { recipe, front: front.join('\n'), recipes }).mistakes).toEqual([]);
  },
);

/** Whether a lab of any recipe has what a condition names. */
function isKnown(text: string): boolean {
  const condition = parseCheckCondition(text);
  if (typeof condition === 'string' || condition.kind !== 'view') return false;
  return [...recipes.values()].some(
    ({ info }) => validateConditionPath(condition, { recipe: info, recipes, nodes: [] }) === null,
  );
}

it.each(withConditions)('knows every field that conditions could use in %s', (release) => {
  const fields = readReleaseRecording<string>(release, 'fields');
  expect([...fields, 'nodes.*.gone'].filter((field) => !isKnown(field))).toEqual(['nodes.*.gone']);
});

it.each(releases)('knows every warning code of %s', (release) => {
  const codes = readReleaseRecording<string>(release, 'warnings');
  expect([...codes, 'node/gone'].filter((code) => !isKnown(`warnings.${code}`))).toEqual(['node/gone']);
});
