import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { listReplicaFacts } from './replica-facts.ts';
import { ovsdbRaft } from '../../../test/fakes/shared/traits.ts';

const replica: Replica = {
  source: 'ovn-appctl cluster/status',
  observedAt: 1,
  answers: true,
  node: 'node-2',
  kind: 'voter',
  role: 'follower',
  status: 'cluster member',
  connected: true,
  leads: false,
  votes: true,
  term: 3,
  index: 1402,
  leader: 'node-1',
  vote: '03a5',
  serverId: 'a8c0',
  clusterId: null,
  address: 'ssl:172.28.31.12:6643',
  log: '[2, 1403]',
  notCommitted: 0,
  connections: ['->03a5', '<-03a5'],
  servers: [{ id: '03a5', address: 'ssl:172.28.31.11:6643', node: 'node-1' }],
};
const database: DatabaseView = {
  id: 'nb',
  title: 'OVN Northbound',
  short: 'OVN NB',
  ...ovsdbRaft,
  electionTimer: 1000,
  replicas: [replica],
};

it('shows the node that got the vote, shows 0, and leaves out unknown values', () => {
  const facts = new Map(listReplicaFacts(replica, database).main.map((fact) => [fact.name, fact]));
  expect(facts.get('Vote')).toMatchObject({ value: '03a5', dimmedNote: 'node-1' });
  expect(facts.get('Not committed')?.value).toBe('0');
  expect(facts.get('Connections')?.value).toBe('->03a5 <-03a5');
  const names = listReplicaFacts(replica, database).collapsed.map(({ name }) => name);
  expect([names.includes('Term'), names.includes('Cluster ID')]).toEqual([true, false]);
});

it('has the facts of a status script, and says why a copy would not be promoted', () => {
  const own = { ...replica, facts: [{ label: 'Size', value: '20 kB' }], passedOver: 'node-2 has the priority 0' };
  expect(listReplicaFacts(own, database).main).toEqual(
    expect.arrayContaining([
      { name: 'Size', value: '20 kB' },
      { name: 'Not promoted', value: 'node-2 has the priority 0', plain: true },
    ]),
  );
});
