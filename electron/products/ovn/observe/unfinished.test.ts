import { expect, it } from 'vitest';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { LabNodes } from '../../../core/observers/lab-nodes.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { addUnfinishedMembers } from './unfinished.ts';

const now = 100_000;
const names = ['node-1', 'node-2', 'node-3'];
const answers = { answers: true };
const logical = {
  switches: [{ name: 'ls0', ports: 2 }],
  chassis: names.map((name) => ({ name, hostname: name })),
  // The port of node-2 exists but is not connected. The one of node-3 was never created.
  ports: [
    { name: 'vm1', node: 'node-1' },
    { name: 'vm2', node: null },
  ],
  nb: answers,
  sb: answers,
};

/** The observations of lab `a` with these changes to its logical network, its nodes and its settings. */
function seen(
  network: object = {},
  facts: Partial<FoundNode> = {},
  demo = true,
  warnings: object[] = [],
): Observations {
  const ovn = { logical: { ...logical, ...network }, warnings } as unknown as Observations;
  const request = { name: 'a', settings: { demo } } as unknown as LabRequest;
  const nodes = new LabNodes();
  nodes.set(
    names.map(
      (node) =>
        ({ node, state: 'running', since: 0, labels: {}, attachedNetworks: [], ...facts }) as unknown as FoundNode,
    ),
  );
  return addUnfinishedMembers(ovn, { request, nodes, now: () => now });
}

it('warns about members whose workload port is not connected, with the command that connects it', () => {
  const { unfinishedMembers, warnings } = seen();
  expect(unfinishedMembers).toEqual(new Set(['node-2', 'node-3']));
  expect(warnings).toEqual(
    [2, 3].map((number) => ({
      code: 'port/unbound',
      unfinished: true,
      message: `node-${number} is a member, but its workload port vm${number} is not connected.`,
      fix: '`quorate finish a`',
      remedies: [{ do: 'finish' }],
      node: `node-${number}`,
    })),
  );
});

it('all members are unfinished if a deploy ended before it created the switch', () => {
  expect(seen({ switches: [], ports: [] }).unfinishedMembers).toEqual(new Set(names));
});

it.each([
  ['without the demo', {}, {}, false],
  ['while OVN Northbound does not respond', { nb: { answers: false } }, {}, true],
  ['while OVN Southbound does not respond', { sb: { answers: false } }, {}, true],
  ['if a user has replaced the switch', { switches: [{ name: 'own', ports: 0 }] }, {}, true],
  ['about nodes without a chassis', { chassis: [] }, {}, true],
  ['about nodes that have just started', {}, { since: now - 9999 }, true],
  ['about stopped nodes', {}, { state: 'stopped' as const }, true],
  ['about nodes that are cut off', {}, { labels: { [labelKeys.addresses]: '{"a-mgmt":"10.0.0.11"}' } }, true],
])('there is no warning %s', (_, network, facts, demo) => {
  expect(seen(network, facts, demo)).toMatchObject({ warnings: [] });
});

it('leaves out a member whose chassis has a repair of its own', () => {
  const { unfinishedMembers } = seen({}, {}, true, [{ code: 'chassis/not-working', node: 'node-2' }]);
  expect(unfinishedMembers).toEqual(new Set(['node-3']));
});
