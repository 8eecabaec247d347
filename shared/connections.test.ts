import { expect, it } from 'vitest';
import { labView, type Shape } from '../test/e2e/lab/views.ts';
import { listLabConnections } from './connections.ts';
import type { ConnectionTemplate } from './model/recipe.ts';

const leaders = { cluster: 1, nb: 2, sb: 3 };
function labWith(fate: Shape['fate'] = {}, leaderless = false) {
  const view = labView({ nodes: 3, name: 'demo', leaders, fate });
  const databases = view.databases.map((one, at) => ({
    ...one,
    ports: { peers: 1, clients: 7000 + at },
    traits: { ...one.traits, ...(leaderless ? { leaderless } : {}) },
  }));
  return { ...view, databases, request: { ...view.request, settings: { tls: false, api: 60_000 } } };
}
const client: ConnectionTemplate = { title: 'A', port: 7001, commands: ['c $lab-key ${node} :$port $ports $HOME'] };

it('fills in the three values and no others, and follows the leader of the port', () => {
  expect(listLabConnections([client], labWith())).toEqual([
    {
      title: 'A',
      port: 7001,
      forward: 'quorate forward demo leader 7001:17001',
      commands: ['c demo-key node-1 :17001 $ports $HOME'],
    },
  ]);
});

it('names a node that works if the port has no leader', () => {
  const lab = labWith({ 1: 'killed', 2: 'cut' }, true);
  expect(listLabConnections([client], lab)[0]?.forward).toBe('quorate forward demo node-3 7001:17001');
  expect(listLabConnections([{ ...client, port: 'api' }], labWith())[0]?.forward).toBe(
    'quorate forward demo node-1 60000:60000',
  );
});

it('leaves out what needs another setting, and everything while no node runs', () => {
  expect(listLabConnections([{ ...client, where: { setting: 'tls', is: true } }], labWith())).toEqual([]);
  expect(listLabConnections([client], labWith({ 1: 'killed', 2: 'killed', 3: 'paused' }))).toEqual([]);
});

it('takes the port and the protocol from the database, whatever was deployed', () => {
  const lab = labWith();
  const databases = lab.databases.map((one) => ({
    ...one,
    replicas: one.replicas.map((replica) => ({ ...replica, clientAddress: 'ssl:10.0.0.1:7001' })),
  }));
  const templates = [false, true].map((tls) => ({
    ...client,
    title: tls ? 'ssl' : 'tcp',
    port: 6641,
    database: 'nb',
    protocol: tls ? 'ssl' : 'tcp',
    where: { setting: 'tls', is: tls },
  }));
  expect(listLabConnections(templates, { ...lab, databases })).toMatchObject([{ title: 'ssl', port: 7001 }]);
});
