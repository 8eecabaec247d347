import { expect, it } from 'vitest';
import { database, replica } from '../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { NodeCardModel } from '../canvas/card.ts';
import { findIncidentParticiple, listContainerFacts, listReplicaRows, listServiceFacts } from './node-facts.ts';

const node = {
  name: 'node-1',
  id: 'f00dfeedf00dfeed',
  services: ['central', 'chassis', 'switch'],
  addresses: [{ network: 'a-mgmt', address: '172.28.31.11', connected: false }],
  usage: null,
  memoryLimitMiB: 256,
  exitCode: 137,
} as unknown as NodeView;
const view = {
  databases: [
    database([replica(1, { kind: 'leader', role: 'leader', leads: true })]),
    database([replica(1, { kind: 'standby', role: 'stand-by', votes: false, leader: null })], { id: 'cluster' }),
  ],
  logical: {
    chassis: [{ name: 'x', hostname: 'node-1', encapType: 'geneve', encapIp: '172.28.32.11' }],
    ports: [{ node: 'node-1' }, { node: 'node-2' }],
  },
  tunnels: [
    { from: 'node-1', to: 'node-2', state: 'up' },
    { from: 'node-3', to: 'node-1', state: 'down' },
    { from: 'node-2', to: 'node-3', state: 'up' },
  ],
} as unknown as LabView;

it('shows the state of each service', () => {
  const facts = listServiceFacts(view, node, listReplicaRows(view, 'node-1'));
  expect(facts.map(({ name, value }) => [name, value])).toEqual([
    ['central', 'OVN NB leader'],
    ['chassis', 'geneve 172.28.32.11, 1 port bound'],
    ['switch', '1 of 2 tunnels up'],
  ]);
});

it('a replica without a vote does not name a leader', () => {
  expect(listReplicaRows(view, 'node-1').map(({ believedLeader }) => believedLeader)).toEqual(['itself', null]);
});

it('shows that a network is cut, and the exit code', () => {
  const { main, collapsed } = listContainerFacts('a', node);
  const facts = new Map([...main, ...collapsed].map(({ name, value }) => [name, value]));
  expect(facts.get('Addresses')).toBe('172.28.31.11 (disconnected)');
  expect(facts.get('Last exit')).toBe('137');
  expect(facts.get('Container')).toBe('a-node-1');
});

it('claims nothing about a node that the engine does not describe', () => {
  const unseen = { ...node, state: 'unreachable', services: ['other'], memoryLimitMiB: 0 } as const;
  const facts = [...listServiceFacts(view, unseen, []), ...listContainerFacts('a', unseen).main];
  expect(facts.filter(({ value }) => value === 'unknown').map(({ name }) => name)).toEqual(['other', 'Memory']);
});

it('says what happened to a node after its last facts', () => {
  const card = (words: string, isParticiple: boolean) =>
    ({ condition: { label: words, canFollowWas: isParticiple } }) as unknown as NodeCardModel;
  expect(
    ['killed', 'paused', 'silent', 'network cut'].map((words, at) => findIncidentParticiple(card(words, at < 2))),
  ).toEqual(['killed', 'paused', null, null]);
});
