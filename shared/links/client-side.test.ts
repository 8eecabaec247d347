import { describe, expect, it } from 'vitest';
import type { LabLink, LinkInput, Partition } from '../model/link.ts';
import { listInheritedLinkFaults } from './client-side.ts';
import { planPartition } from './partition.ts';

const members = ['n1', 'n2', 'n3'];
const nodes = members.map((name) => ({ name, zone: name === 'n3' ? 'west' : 'east' }));
const lab = { name: 'a', nodes, databases: [], clients: [{ name: 'app' }, { name: 'shop', zone: 'west' }] };

const listPeers = (client: string, links: readonly LinkInput[] = []) =>
  [...new Set(links.filter(({ from }) => from === client).map(({ to }) => to))]
    .filter((name) => members.includes(name))
    .toSorted();
const listCutMembers = (client: string, partition: Partition) =>
  listPeers(client, planPartition(lab, partition).clientLinks);

describe('a partition', () => {
  it.each<[Partition, readonly string[]]>([
    [{ shape: 'isolate', node: 'n1' }, ['n1']],
    [{ shape: 'groups', groups: [['n1', 'n2']] }, ['n3']],
    [{ shape: 'groups', groups: [['n1', 'app']] }, ['n2', 'n3']],
    [{ shape: 'isolate', node: 'app' }, members],
  ])('%j cuts a client from %j', (partition, expected) => {
    expect(listCutMembers('app', partition)).toEqual(expected);
  });

  it('keeps a client with its zone only if that zone is named', () => {
    expect(listCutMembers('shop', { shape: 'isolate', node: 'west' })).toEqual(['n1', 'n2']);
    expect(listCutMembers('shop', { shape: 'isolate', node: 'n3' })).toEqual(['n3']);
  });

  it('cuts the same links between members with and without clients', () => {
    const partition = { shape: 'isolate', node: 'n1' } as const;
    expect(planPartition(lab, partition).links).toEqual(planPartition({ ...lab, clients: [] }, partition).links);
    expect(planPartition(lab, { shape: 'isolate', node: 'app' }).links).toEqual([]);
  });
});

describe('a new client', () => {
  const between = (one: string, others: readonly string[], fault: Partial<LabLink>) =>
    others
      .flatMap((other) => [
        { from: one, to: other },
        { from: other, to: one },
      ])
      .map((ends) => ({ ...ends, network: 'mgmt', delayMs: 0, loss: 0, ...fault }));

  it('joins the larger side of a partition, or its zone', () => {
    const cuts = between('n3', ['n1', 'n2'], { loss: 100 });
    expect(listPeers('app', listInheritedLinkFaults('app', cuts, members, []))).toEqual(['n3']);
    expect(listPeers('app', listInheritedLinkFaults('app', cuts, members, ['n3']))).toEqual(['n1', 'n2']);
  });

  it('gets the delay of its zone, but not that of a single link', () => {
    const inherit = (faults: readonly LabLink[]) => listInheritedLinkFaults('app', faults, members, ['n1', 'n2']);
    expect(inherit(between('n3', ['n1', 'n2'], { delayMs: 40 }))).toEqual(
      expect.arrayContaining(between('app', ['n3'], { delayMs: 40 })),
    );
    expect(inherit(between('n3', ['n1'], { delayMs: 40 }))).toEqual([]);
  });
});
