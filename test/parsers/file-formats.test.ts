import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { toSortedProblems } from '../../electron/lib/files/validation-errors.ts';
import { recipes } from '../../electron/products/index.ts';
import { readRecipeFile } from '../../electron/core/recipe-folders/format/read-recipe-file.ts';
import { checkLabFile, readLabFile } from '../../electron/core/requests/lab-file.ts';
import { readExperiment } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import type { ValidationProblem } from '../../shared/walkthrough/walkthrough.ts';
import { experimentSchema, labFileSchema, recipeSchema } from '../reference/schemas.ts';

/** A text, a boolean and an amount, as a file has them or as they are read. */
interface Values<T = unknown> {
  readonly text: T;
  readonly truth: T;
  readonly amount: T;
}

interface Format {
  /** A file with these values. The text has a key of its own at the top, which can be left out. */
  write(values: Values<string>): string;
  read(yaml: string): { readonly values: Values; readonly problems: readonly ValidationProblem[] };
  /** An optional key at the top that the file does not have, with a valid value. */
  readonly spare: readonly [key: string, value: string];
  /** The amount with a unit, and what that is in the unit of its key. */
  readonly amount: readonly [string, number];
}

const formats: Readonly<Record<string, Format>> = {
  'a lab file': {
    write: ({ text, truth, amount }) => `recipe: lxd\non: ${text}\nvm: ${truth}\nmemoryMiB: ${amount}\n`,
    read(yaml) {
      const file = readLabFile(yaml);
      const { on: text, vm: truth, memoryMiB: amount } = file.input ?? {};
      const asked = { input: file.input && { ...file.input, vm: false }, overriddenFields: [] };
      const problems = toSortedProblems(checkLabFile(file, { recipes, takenNames: [] }, asked));
      return { values: { text, truth, amount }, problems };
    },
    spare: ['nodes', '3'],
    amount: ['1G', 1024],
  },
  'an experiment': {
    write: ({ text, truth, amount }) =>
      `experiment: ${text}\nsteps:\n  - link: [node-1, node-2]\n    oneWay: ${truth}\n    delay: ${amount}\n`,
    read(yaml) {
      const { experiment, errors } = readExperiment(yaml);
      const [step] = 'steps' in experiment.schedule ? experiment.schedule.steps : [];
      const link = step?.kind === 'link' ? step : undefined;
      const values = { text: experiment.title, truth: link?.oneWay, amount: link?.fault.delayMs };
      return { values, problems: toSortedProblems(errors) };
    },
    spare: ['description', 'A'],
    amount: ['1s500ms', 1500],
  },
  'recipe.yaml': {
    write: ({ text, truth, amount }) =>
      `format: 1\nname: a\ntitle: ${text}\nbootstrap:\n  - { title: A, run: a, timeout: ${amount} }
databases:\n  db:\n    kind: majority\n    status: a\n    leaderless: ${truth}\n`,
    read(yaml) {
      const { recipe, problems } = readRecipeFile(yaml);
      const truth = recipe?.databases[0]?.leaderless;
      return { values: { text: recipe?.title, truth, amount: recipe?.bootstrap[0]?.timeout }, problems };
    },
    spare: ['nodes', '3'],
    amount: ['1m30s', 90],
  },
  'front matter': {
    write: ({ text, truth, amount }) => `title: ${text}\nrecipe: lxd\nvm: ${truth}\nminutes: ${amount}\n`,
    read(yaml) {
      // Its closing line is the last `---`.
      const front = yaml.replace(/---\n$/, '');
      const { walkthrough, problems } = readWalkthrough(`---\n${front}---\n\n## One\n\nRead.\n`, recipes);
      const values = { text: walkthrough?.title, truth: walkthrough?.needs.on === 'vm', amount: walkthrough?.minutes };
      return { values, problems: problems.map((one) => ({ ...one, line: one.line - 1 })) };
    },
    spare: ['nodes', '3'],
    amount: ['1h30m', 90],
  },
};

describe.each(Object.entries(formats))('%s', (_name, format) => {
  const [key, value] = format.spare;
  const file = (values: Partial<Values<string>> = {}) =>
    format.write({ text: 'a', truth: 'true', amount: format.amount[0], ...values });
  const valuesIn = (yaml: string) => {
    const { values, problems } = format.read(yaml);
    expect(problems).toEqual([]);
    return values;
  };
  const usual = { text: 'a', truth: true, amount: format.amount[1] };

  it.each([
    ['an amount with its unit', file()],
    ['keys that begin with x-', `x-a: [1, 2]\nx-${key}: ${value}\n${file()}`],
    ['an optional key without a value', `${key}:\n${file()}`],
    ['anchors', `x-a: &a a\n${file({ text: '*a' })}`],
    ['a merge', `x-a: &a { ${key}: ${value} }\n<<: *a\n${file()}`],
    ['a last ---', `${file()}---\n`],
  ])('reads %s', (_what, yaml) => {
    expect(valuesIn(yaml)).toEqual(usual);
  });

  it('keeps text as it is typed', () => {
    const typed = ['10.10', '0640', '1e3', 'no', 'True', 'true', '7'];
    expect(typed.map((text) => valuesIn(file({ text })).text)).toEqual(typed);
  });

  it('reads yes and no', () => {
    const words = ['yes', 'On', '1', 'no', '"off"', '0'];
    expect(words.map((truth) => valuesIn(file({ truth })).truth)).toEqual([true, true, true, false, false, false]);
  });

  const wide = key.replaceAll(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0));
  const typo = key.slice(0, 2) + key.slice(3);
  it.each([
    ['a misspelled key', `${typo}: ${value}\n${file()}`, `"${typo}" is not a key of`, `Did you mean "${key}"?`],
    ['a key in wide letters', `${wide}: ${value}\n${file()}`, 'is not a key of', `Did you mean "${key}"?`],
    ['a key twice', `${key}: ${value}\n${key}: ${value}\n${file()}`, 'appears twice', 'Remove one of them.'],
    ['a word that is no boolean', file({ truth: 'maybe' }), 'must be true or false, not "maybe"', '`true` or `false`'],
    ['a word that is no amount', file({ amount: 'much' }), 'not "much"', 'Write a number with its unit'],
    ['a list for a text', file({ text: '[a]' }), 'must be text, not a list', 'put it in quotes'],
    ['an alias without its anchor', file({ text: '*a' }), 'has the anchor `&a`', 'Write `&a`'],
  ])('refuses %s, once', (_what, yaml, message, fix) => {
    const one = { message: expect.stringContaining(message), fix: expect.stringContaining(fix) };
    expect(format.read(yaml).problems).toMatchObject([one]);
  });
});

it('front matter skips the keys of other programs, and warns of a misspelled summary', () => {
  const front = 'title: A\nminutes: 1\nrecipe: lxd\nnotes: mine\nid: yes\nsumary: B\ndefault_node: node-2';
  const { walkthrough, warnings } = readWalkthrough(`---\n${front}\n---\n\n## One\n\n\`\`\`sh\nls\n\`\`\`\n`, recipes);
  expect(walkthrough?.steps[0]?.blocks).toMatchObject([{ type: 'command', node: 'node-2' }]);
  expect(warnings).toMatchObject([{ line: 7, fix: 'Did you mean "summary"?' }]);
});

it('a setting of a recipe takes other units for its default and its limits', () => {
  const setting = 'settings: { ttl: { type: integer, unit: s, default: 1m30s, min: 2000ms, max: 1h } }\n';
  const base = formats['recipe.yaml']?.write({ text: 'a', truth: 'no', amount: '1' });
  expect(readRecipeFile(`${setting}${base}`).recipe?.settings).toMatchObject([{ default: 90, min: 2, max: 3600 }]);
});

const infos = [...recipes.values()].map(({ info }) => info);

it.each([
  ['a lab file', labFileSchema(infos)],
  ['an experiment', experimentSchema(infos)],
  ['recipe.yaml', recipeSchema],
])('the schema of %s agrees with its reader on amounts and keys', (name, schema) => {
  const format = formats[name] as Format;
  const fits = new Ajv2020({ strict: false }).compile(schema);
  const file = (amount: string) => format.write({ text: 'a', truth: 'true', amount });
  const right = file(format.amount[0]);
  const files = [right, `x-a: 1\n${right}`, `bananas: 1\n${right}`, file('5 apples')];
  expect(files.map((text) => fits(parse(text)))).toEqual([true, true, false, false]);
});
