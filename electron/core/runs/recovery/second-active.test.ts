import { expect, it } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { createReplica } from '../../../../shared/model/replica.ts';
import { streaming } from '../../../../test/fakes/shared/traits.ts';
import { refuseSecondActive } from './second-active.ts';
import type { ActionInfo } from '../../../../shared/model/recipe.ts';

const info = { id: 'main', title: 'Main', short: 'Main', ...streaming };

/**
 * Each node as `STATE ROLE`: the role is that of its server if it runs, and otherwise that in its files. `?`: they
 * cannot be read.
 */
const check = (...all: readonly string[]) => checkWith(true, all);

function checkWith(readsFiles: boolean, all: readonly string[]): Promise<void> {
  const nodes = all.map((one, at) => {
    const [state, role = ''] = one.split(' ');
    return {
      id: role,
      node: `node-${at + 1}`,
      state: state === 'running' ? ('running' as const) : ('stopped' as const),
    };
  });
  const replicas = nodes.map(({ node, id, state }) =>
    createReplica({
      node,
      kind: state === 'stopped' ? 'gone' : id === 'primary' ? 'active' : 'standby',
      leads: state === 'running' ? id === 'primary' : null,
      source: '',
      observedAt: 1,
      answers: state === 'running',
    }),
  );
  const copyFrom = (id: string) =>
    id === '?' ? Promise.reject(new LabError('node/not-running', 'It is off.')) : Promise.resolve(Buffer.from(id));
  return refuseSecondActive(
    { copyFrom },
    {
      lab: 'a',
      nodes,
      view: { nodes: [], databases: [{ ...info, electionTimer: null, replicas }] },
      recipe: {
        info: { databases: [info], actions: [{ id: 'rejoin', repairs: 'old primary' } as ActionInfo] },
        ...(readsFiles
          ? { listDatabasesStartingAsPrimary: async (file) => ((await file('/role')) === 'primary' ? ['main'] : []) }
          : {}),
      },
    },
  );
}

it.each([
  ['stopped primary', 'running primary', 'node-1 would start as a second primary of Main, beside node-2.'],
  ['stopped primary', 'stopped primary', 'node-1 would start as a second primary of Main, beside node-2.'],
  ['stopped ?', 'running primary', 'node-1 may start as a second primary of Main, beside node-2.'],
])('refuses %s and %s', (first, second, message) => expect(check(first, second)).rejects.toThrow(message));

it.each([
  ['stopped primary', 'running standby'],
  ['stopped primary', 'stopped standby'],
  ['stopped standby', 'running primary'],
  ['running primary', 'stopped ?'],
  ['stopped ?', 'stopped ?'],
])('starts %s and %s', (first, second) => expect(check(first, second)).resolves.toBeUndefined());

it('refuses after a promotion if the recipe cannot tell in which role a node starts', async () => {
  await expect(checkWith(false, ['stopped primary', 'running primary'])).rejects.toThrow(
    'node-1 may start as a second',
  );
  await expect(checkWith(false, ['running primary', 'stopped standby'])).resolves.toBeUndefined();
});

it('advises the action that brings an old primary back without a split', () =>
  expect(check('stopped primary', 'running primary')).rejects.toMatchObject({
    fix: expect.stringContaining('quorate do a rejoin node-1') as unknown,
  }));
