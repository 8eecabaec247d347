import { expect, it } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { whyNoField } from '../../electron/walkthroughs/parsing/check-fields.ts';
import { readCondition } from '../../electron/walkthroughs/checks/conditions.ts';
import { readStep } from '../fakes/walkthroughs/read.ts';
import { recorded, releases } from './recordings.ts';

/** The mistakes of a walkthrough with this check. Its lab has every node that a released one named. */
const mistakesOf = (condition: string, recipe = 'ovn-raft') =>
  readStep(`'''bash node-1\ntrue\n'''\n\n- [ ] Done \`${condition}\``, { recipe, front: 'nodes: 5' }).mistakes;

const conditions = recorded<{ recipe: string; text: string; read: object }>('57292c8', 'conditions');

it.each(conditions)('understands $text in $recipe', ({ recipe, text, read }) => {
  expect(readCondition(text)).toMatchObject(read);
  expect(mistakesOf(text, recipe)).toEqual([]);
});

/** Whether a lab of any recipe has what a condition names. */
function isKnown(text: string): boolean {
  const condition = readCondition(text);
  if (typeof condition === 'string' || condition.kind !== 'view') return false;
  return [...recipes.values()].some(({ info }) => whyNoField(condition, { recipe: info, recipes, nodes: [] }) === null);
}

it('knows every field that conditions could use', () => {
  const fields = recorded<string>('57292c8', 'fields');
  expect([...fields, 'nodes.*.gone'].filter((field) => !isKnown(field))).toEqual(['nodes.*.gone']);
});

it.each(releases)('knows every warning code of %s', (release) => {
  const codes = recorded<string>(release, 'warnings');
  expect([...codes, 'node/gone'].filter((code) => !isKnown(`warnings.${code}`))).toEqual(['node/gone']);
});
