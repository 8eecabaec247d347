import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Parameter, Setting } from '../../../shared/model/request.ts';
import type { ActionRequest } from '../recipes/lab.ts';
import type { RecipeAction } from '../recipes/recipe.ts';
import { isActionPossible } from './possible-action.ts';

const asked = { node: 'node-1', view: null } as unknown as Omit<ActionRequest, 'settings'>;
const database: Parameter = {
  key: 'database',
  title: '',
  help: '',
  type: 'choice',
  default: 'nb',
  choices: ['nb', 'sb'].map((value) => ({ value, title: value })),
};
const force: Parameter = { key: 'force', title: '', help: '', type: 'boolean', default: false };
const name: Parameter = { key: 'name', title: '', help: '', type: 'text', default: 'data', max: 9 };

/** An action that refuses to run with these settings. */
function action(refuses: (settings: Readonly<Record<string, Setting>>) => string | null): RecipeAction {
  return {
    info: { id: 'a', title: 'A', help: '', group: '', on: 'node', parameters: [database, force, name] },
    plan: ({ settings }) => {
      const field = refuses(settings);
      if (field !== null) throw new LabError('input/invalid', 'No.', { field });
      return [];
    },
  };
}

it.each([
  ['works with the default settings', () => null, true],
  ['is refused for this node', () => 'node', false],
  ['works with another choice', ({ database }: Record<string, Setting>) => (database === 'sb' ? null : 'node'), true],
  ['works with the switch on', ({ force }: Record<string, Setting>) => (force === true ? null : 'action'), true],
  ['only lacks a valid name, which the user enters', () => 'settings.name', true],
] as const)('an action that %s', (_what, refuses, possible) => {
  expect(isActionPossible(action(refuses), asked)).toBe(possible);
});

it('an action that has nothing to do is not possible', () => {
  const start = { ...action(() => null), hasNothingToDo: ({ node }: ActionRequest) => node === 'node-1' };
  expect(isActionPossible(start, asked)).toBe(false);
  expect(isActionPossible(start, { ...asked, node: 'node-2' })).toBe(true);
});

it('does not mistake a defect in a plan for a refusal', () => {
  const broken = action(() => {
    throw new TypeError('defect');
  });
  expect(() => isActionPossible(broken, asked)).toThrow('defect');
});

it.each([
  ['has a quorum', cluster(['up', 'up', 'silent']), true],
  ['elects a leader', cluster(['up', 'up', 'up'], false), true],
  ['has no quorum', cluster(['up', 'silent', 'silent'], false), false],
  ['has no active copy', activeBackup(['dead', 'backup']), false],
])('an action that needs a database which %s', (_what, needed, possible) => {
  const lab = { ...asked, view: { nodes: [], networks: [], databases: [needed] } as unknown as LabView };
  expect(isActionPossible({ ...action(() => null), requiredDatabaseId: needed.id }, lab)).toBe(possible);
  expect(
    isActionPossible(
      action(() => null),
      lab,
    ),
  ).toBe(true);
});
