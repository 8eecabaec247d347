import { expect, it } from 'vitest';
import { cluster, database, replica } from '../../../test/fakes/shared/replicas.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import type { Observations } from '../observers/observer.ts';
import { listNonMemberWarnings } from './member-nodes.ts';

const now = 100_000;
const node = (number: number, facts: Partial<FoundNode> = {}) =>
  ({ node: `node-${number}`, state: 'running', since: 0, labels: {}, ...facts }) as FoundNode;
const member = (number: number, answers = true) => ({ name: `node-${number}`, role: 'voter', answers });

const warned = (nodes: readonly FoundNode[], facts: object) =>
  listNonMemberWarnings(
    'a',
    nodes,
    { members: [], databases: [], warnings: [], ...facts } as unknown as Observations,
    now,
  );

it('warns about a running node that is not a member, with the command that lets it join', () => {
  expect(warned([node(1), node(4)], { members: [member(1)] })).toEqual([
    {
      code: 'node/not-a-member',
      message: 'node-4 is running but is not a member.',
      fix: 'To let it join: `quorate finish a`. Otherwise: `quorate member remove a node-4`',
      remedies: [{ do: 'finish' }],
      node: 'node-4',
    },
  ]);
});

it('uses the servers of the databases if the product has no list of members', () => {
  expect(warned([node(1), node(4)], { databases: [cluster(['up', 'up', 'up'])] }).map((one) => one.node)).toEqual([
    'node-4',
  ]);
});

it.each([
  ['is stopped', { state: 'stopped' as const }, {}],
  ['has just started', { since: now - 9999 }, {}],
  ['is a load balancer', { labels: { [labelKeys.role]: 'balancer' } }, {}],
  ['is still joining', {}, { members: [member(1), { ...member(4), role: 'PENDING' }] }],
  ['already has such a warning', {}, { warnings: [{ code: 'node/not-a-member', message: '', node: 'node-4' }] }],
  ['was removed from a database', {}, { warnings: [{ code: 'replica/kicked', message: '', node: 'node-4' }] }],
  ['was removed by force', {}, { warnings: [{ code: 'node/removed', message: '', node: 'node-4' }] }],
  ['may be a member, because no member responds', {}, { members: [member(1, false)] }],
  ['is in a lab that was never formed', {}, { members: [], databases: [database([replica(1, { kind: 'none' })])] }],
])('does not warn about a node that %s', (_, facts, seen) => {
  expect(warned([node(1), node(4, facts)], { members: [member(1)], ...seen })).toEqual([]);
});
