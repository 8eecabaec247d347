import { expect, test } from 'vitest';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { hasFaultDuringDeploy } from './half-formed.ts';
import type { VerdictInput } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

/** Three nodes, of which the first `members` have joined. */
function lab(members: number, more: Partial<VerdictInput> = {}): VerdictInput {
  const nodes = [1, 2, 3].map((n): VerdictInput['nodes'][number] => ({
    name: `node-${n}`,
    state: 'running',
    ...(n > members ? { outside: true } : {}),
  }));
  return { state: 'complete', nodes, databases: [cluster(Array<'up'>(members).fill('up'))], ...more };
}

test('nodes that are not members do not count, and a cluster that the user is forming has no warning', () => {
  expect(computeVerdict(lab(1), 0)).toMatchObject({
    text: 'Single node, no redundancy',
    detail: 'node-2 and node-3 are not members yet',
    expendable: [],
    background: 'none',
  });
  expect(computeVerdict(lab(2), 0)).toMatchObject({
    text: 'Cannot lose a node',
    detail: 'node-3 is not a member yet',
    mark: 'todo',
    background: 'none',
    databaseCells: [{ severityColour: 'none' }],
  });
  expect(computeVerdict(lab(3), 0)).toMatchObject({ text: 'Can lose any 1 node', detail: '' });
});

test('a real problem of such a cluster is still shown', () => {
  const lost = lab(2, { databases: [cluster(['up', 'silent'], false)] });
  expect(computeVerdict(lost, 0)).toMatchObject({ text: 'OVN NB has no quorum', background: 'danger' });
});

test('a deploy that was interrupted needs attention', () => {
  const warnings = [{ code: 'node/not-a-member', message: '', remedies: [{ do: 'finish' }] }] as const;
  expect(computeVerdict(lab(1, { state: 'incomplete', warnings }), 0)).toMatchObject({
    mark: 'warn',
    background: 'warn',
  });
  expect(computeVerdict(lab(1, { state: 'incomplete' }), 0)).toMatchObject({ mark: 'ok', background: 'none' });
});

test('a deploy only has a problem if a node is broken', () => {
  const joining = lab(3, { state: 'forming', databases: [cluster(['up', 'up', 'silent'])] });
  expect(hasFaultDuringDeploy(joining)).toBe(false);
  expect(hasFaultDuringDeploy({ ...joining, nodes: [...joining.nodes, { name: 'node-4', state: 'created' }] })).toBe(
    false,
  );
  expect(hasFaultDuringDeploy({ ...joining, nodes: [...joining.nodes, { name: 'node-4', state: 'stopped' }] })).toBe(
    true,
  );
});

test('only calls a lab incomplete if something is left to finish, and nothing worse is wrong', () => {
  const warnings = [{ code: 'node/not-a-member', message: '', remedies: [{ do: 'finish' }] }] as const;
  const judged = (more: Partial<VerdictInput>) => computeVerdict(lab(3, { state: 'incomplete', warnings, ...more }), 0);
  expect(judged({})).toMatchObject({ mark: 'warn', background: 'warn', detail: 'The lab is incomplete' });
  expect(judged({ warnings: [] }).mark).toBe('ok');
  expect(judged({ state: 'complete' }).mark).toBe('ok');
  expect(judged({ databases: [cluster(['up', 'silent', 'silent'])] }).mark).toBe('danger');
});

test('names up to three nodes that are not members yet, and counts more', () => {
  const detailWith = (...names: readonly string[]) => {
    const outside = names.map((name) => ({ name, state: 'running', outside: true }) as const);
    return computeVerdict(lab(3, { nodes: [...lab(3).nodes, ...outside] }), 0).detail;
  };
  expect(detailWith('a', 'b', 'c')).toBe('a, b and c are not members yet');
  expect(detailWith('a', 'b', 'c', 'd')).toBe('4 nodes are not members yet');
});
