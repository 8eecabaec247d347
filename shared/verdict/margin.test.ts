import { expect, it } from 'vitest';
import { activeBackup, cluster, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { verdictOf } from './verdict.ts';
import type { Judged } from './judged.ts';

/** The headline of a lab whose nodes are on these hosts. */
function headline(hosts: readonly string[], databases: Judged['databases'], auxiliary?: number): string {
  const nodes = hosts.map((host, index) => ({
    name: `node-${index + 1}`,
    state: 'running' as const,
    host,
    ...(index + 1 === auxiliary ? { auxiliary: 'balancer', entry: true as const } : {}),
  }));
  return verdictOf({ state: 'complete', nodes, databases }, 0).text;
}
const up = (count: number) => [cluster(Array.from({ length: count }, (): VoterCondition => 'up'))];

it('says which hosts a cluster can lose with all their nodes', () => {
  expect(headline(['m1', 'm2', 'm3'], up(3))).toBe('Can lose any 1 node or any 1 host');
  expect(headline(['m1', 'm2', 'm1'], up(3))).toBe('Can lose any 1 node, or host m2');
  expect(headline(['m1', 'm2', 'm3', 'm1', 'm2'], up(5))).toBe('Can lose any 2 nodes or any 1 host');
  expect(headline(['m1', 'm1', 'm2', 'm2'], up(4))).toBe('Can lose any 1 node, but no host');
});

it('says nothing about hosts if all nodes are on one machine', () => {
  expect(headline(['m1', 'm1', 'm1'], up(3))).toBe('Can lose any 1 node');
});

it('counts a host as needed if it has the load balancer, or all backups that could be promoted', () => {
  expect(headline(['m1', 'm2', 'm3', 'm3'], up(3), 4)).toBe('Can lose any 1 node, or host m1 or m2');
  const managed = [activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' })];
  expect(headline(['m1', 'm1', 'm2'], managed)).toBe('Can lose any 2 nodes or any 1 host');
  expect(headline(['m1', 'm1', 'm1', 'm2'], managed)).toBe('Can lose any 2 nodes, or host m2');
});
