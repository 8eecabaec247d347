import { describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { ActionInfo, RecipeInfo } from '../../../shared/model/recipe.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { memberActions } from '../../../shared/model/member-actions.ts';
import { readRequest } from './request.ts';

const text = { type: 'text', title: '', help: '', max: 5, default: '3' } as const;
const action = (id: string, on: ActionInfo['on'], keys: readonly string[]): ActionInfo => ({
  id,
  on,
  title: id,
  help: '',
  group: '',
  parameters: keys.map((key) => ({ ...text, key })),
});
const info = {
  kind: 'lxd',
  title: 'LXD',
  summary: '',
  defaultNodes: 3,
  databases: [],
  parameters: [],
  console: [],
  privileges: [],
  canResize: true,
  actions: [action('max-voters', 'lab', ['value']), action('evacuate', 'node', [])],
} satisfies RecipeInfo;
const context = { recipes: new Map([['lxd', { info }]]), takenNames: [] };

function read(then: RequestInput['then'], nodes = 3) {
  return readRequest({ recipe: 'lxd', nodes, ...(then === undefined ? {} : { then }) }, context);
}

function failure(then: RequestInput['then'], nodes = 3): LabError {
  try {
    read(then, nodes);
  } catch (error) {
    if (error instanceof LabError) return error;
    throw error;
  }
  throw new Error('was read');
}

describe('the actions after a deploy', () => {
  it('get all their settings, and are left out if there are none', () => {
    expect(read([{ do: 'max-voters' }, { do: 'evacuate', on: 'node-2' }]).then).toEqual([
      { do: 'max-voters', with: { value: '3' } },
      { do: 'evacuate', on: 'node-2', with: {} },
    ]);
    expect(read([])).not.toHaveProperty('then');
    expect(read(undefined)).not.toHaveProperty('then');
  });

  it.each<[string, RequestInput['then'], string, string, string]>([
    ['an unknown action', [{ do: 'max-voter' }], 'input/unknown', 'then.0.do', 'no action "max-voter"'],
    ['a node the lab will not have', [{ do: 'evacuate', on: 'node-4' }], 'input/unknown', 'then.0.on', '"node-4"'],
    ['no node', [{ do: 'max-voters' }, { do: 'evacuate' }], 'input/invalid', 'then.1.do', 'needs a node'],
    ['a node for the lab', [{ do: 'max-voters', on: 'node-1' }], 'input/invalid', 'then.0.on', 'to the whole lab'],
    [
      'an unknown setting',
      [{ do: 'evacuate', on: 'node-1', with: { a: 1 } }],
      'input/unknown',
      'then.0.with.a',
      'This action',
    ],
    [
      'a long value',
      [{ do: 'max-voters', with: { value: '123456' } }],
      'input/invalid',
      'then.0.with.value',
      'then.1.with.value',
    ],
  ])('are rejected with %s', (_what, then, code, field, says) => {
    const error = failure(then);
    expect(error).toMatchObject({ code, field });
    expect(error.message).toContain(says);
  });

  it('can add and remove nodes, which affects the actions after them', () => {
    const add = { do: 'add-member' };
    expect(read([add, { do: 'evacuate', on: 'node-4' }, { do: 'remove-member', on: 'node-1' }]).then).toEqual([
      { do: 'add-member', with: {} },
      { do: 'evacuate', on: 'node-4', with: {} },
      { do: 'remove-member', on: 'node-1', with: { force: false } },
    ]);
    const remove = (on: string) => ({ do: 'remove-member', on });
    expect(failure([remove('node-2'), { do: 'evacuate', on: 'node-2' }])).toMatchObject({ field: 'then.1.on' });
    expect(read([remove('node-2'), add, { do: 'evacuate', on: 'node-2' }]).then).toHaveLength(3);
    expect(failure([add], 9)).toMatchObject({ code: 'input/invalid', field: 'then.0.do' });
    expect(failure([remove('node-1')], 1)).toMatchObject({ code: 'input/invalid', field: 'then.0.do' });
  });

  it('suggest the most similar name for a mistyped action', () => {
    expect(failure([{ do: 'max-voter' }]).fix).toBe(
      'Did you mean max-voters? Available actions: add-member, remove-member, max-voters, evacuate.',
    );
  });

  it('are at most 50', () => {
    expect(failure(Array.from({ length: 51 }, () => ({ do: 'max-voters' })))).toMatchObject({ field: 'then' });
  });
});

it('takes a role for the node of an action, but not for one that is removed', () => {
  expect(read([{ do: 'evacuate', on: 'leader' }]).then).toEqual([{ do: 'evacuate', on: 'leader', with: {} }]);
  expect(failure([{ do: memberActions.remove.id, on: 'leader' }]).field).toBe('then.0.on');
});
