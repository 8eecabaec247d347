import { expect, it } from 'vitest';
import { buildHostWarnings } from './host-warnings.ts';
import { listPossibleHosts, buildStorageEntities, buildHostMembers, type AgentFacts } from './inventory.ts';
import type { KnownNodes } from '../../../core/recipes/service-commands.ts';

const hosts = [1, 2].map((n) => ({ name: `openattic0${n}`, address: `172.28.0.1${n}`, version: '2.0.20' }));
const volume = { name: 'data', host: 'openattic02', megs: 100, type: 'sparse file', pool: 'pool2' };
const inventory = { hosts, disks: [], pools: [], volumes: [volume] };
const nodeAt = (address: string) => `node-${address.slice(-1)}`;

const agent = (n: number, error: string | null): AgentFacts => ({
  node: `node-${n}`,
  answers: true,
  lastAnswerAt: 1,
  status: { name: `openattic0${n}`, isSetUp: true, database: 'a', error, inventory: error === null ? inventory : null },
});

it('shows each object on the host that owns it, and hosts that lost the database', () => {
  const all = [agent(1, null), agent(2, 'Connection refused')];
  expect(buildHostMembers(all, nodeAt).map(({ name, status }) => `${name} ${status}`)).toEqual([
    'node-1 online',
    'node-2 no database',
  ]);
  expect(buildStorageEntities(all, nodeAt).entities.map(({ name, on }) => [name, on[0]?.node])).toEqual([
    ['data', 'node-2'],
  ]);
});

it('warns of a host without the database or an agent, and points it at the primary if it names another node', () => {
  const warned = (hosts: AgentFacts[], meant: string, nodes: KnownNodes = []) =>
    buildHostWarnings(
      { lab: 'oa', nodes, hosts, primary: 'node-1', primaryPort: 5432, findNode: () => meant },
      () => true,
    ).map(({ code, node, remedies }) => [code, node, remedies?.[0]?.do]);
  const blind = [agent(1, null), agent(2, 'connection to server at "a", port 5432 failed')];
  expect(warned(blind, 'node-1')).toEqual([['host/no-database', 'node-2', undefined]]);
  expect(warned(blind, 'node-2')).toEqual([['host/no-database', 'node-2', 'action']]);
  const silent = [{ ...agent(2, null), answers: false }];
  expect(warned(silent, 'node-1')).toEqual([['host/silent', 'node-2', 'type']]);
  expect(warned(silent, 'node-1', [{ name: 'node-2', hasOlderImage: true }])).toEqual([
    ['host/silent', 'node-2', 'restart'],
  ]);
});

it('still knows its hosts without any database, but none of their objects', () => {
  const all = [agent(1, 'Connection refused'), agent(2, 'Connection refused')];
  expect(buildHostMembers(all, nodeAt).map(({ name }) => name)).toEqual(['node-1', 'node-2']);
  expect(buildStorageEntities(all, nodeAt)).toMatchObject({ answers: false, entities: [] });
});

it('only rules out that a silent node is a host if it has read the shared list', () => {
  const silent = { node: 'node-1', answers: false, lastAnswerAt: null, status: null };
  expect(listPossibleHosts([silent, agent(2, 'timeout expired')])).toEqual(['node-1']);
  expect(listPossibleHosts([silent, agent(2, null)])).toEqual([]);
  expect(listPossibleHosts([silent])).toEqual([]);
});
