import { expect, test } from 'vitest';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { isBroken } from './half-formed.ts';
import { verdictOf } from './verdict.ts';
import type { Judged } from './judged.ts';

/** Three nodes, of which the first `members` have joined. */
function lab(members: number, more: Partial<Judged> = {}): Judged {
  const nodes = [1, 2, 3].map((n): Judged['nodes'][number] => ({
    name: `node-${n}`,
    state: 'running',
    ...(n > members ? { outside: true } : {}),
  }));
  return { state: 'complete', nodes, databases: [cluster(Array<'up'>(members).fill('up'))], ...more };
}

test('nodes that are not members do not count, and a cluster that the user is forming has no warning', () => {
  expect(verdictOf(lab(1), 0)).toMatchObject({
    text: 'Single node, no redundancy',
    detail: 'node-2 and node-3 are not members yet',
    expendable: [],
    ground: 'none',
  });
  expect(verdictOf(lab(2), 0)).toMatchObject({
    text: 'Cannot lose a node',
    detail: 'node-3 is not a member yet',
    mark: 'todo',
    ground: 'none',
    cells: [{ ground: 'none' }],
  });
  expect(verdictOf(lab(3), 0)).toMatchObject({ text: 'Can lose any 1 node', detail: '' });
});

test('a real problem of such a cluster is still shown', () => {
  const lost = lab(2, { databases: [cluster(['up', 'silent'], false)] });
  expect(verdictOf(lost, 0)).toMatchObject({ text: 'OVN NB has no quorum', ground: 'danger' });
});

test('a deploy that was interrupted needs attention', () => {
  const warnings = [{ code: 'node/not-a-member', message: '', remedies: [{ do: 'finish' }] }] as const;
  expect(verdictOf(lab(1, { state: 'incomplete', warnings }), 0)).toMatchObject({ mark: 'warn', ground: 'warn' });
  expect(verdictOf(lab(1, { state: 'incomplete' }), 0)).toMatchObject({ mark: 'ok', ground: 'none' });
});

test('a deploy only has a problem if a node is broken', () => {
  const joining = lab(3, { state: 'forming', databases: [cluster(['up', 'up', 'silent'])] });
  expect(isBroken(joining)).toBe(false);
  expect(isBroken({ ...joining, nodes: [...joining.nodes, { name: 'node-4', state: 'created' }] })).toBe(false);
  expect(isBroken({ ...joining, nodes: [...joining.nodes, { name: 'node-4', state: 'stopped' }] })).toBe(true);
});
