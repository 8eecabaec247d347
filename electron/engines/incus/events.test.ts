import { beforeEach, expect, it } from 'vitest';
import type { FoundNode } from '../found-resources.ts';
import { IncusEventTranslator } from './events.ts';
import type { IncusApi } from './api.ts';
import type { IncusRecord } from './records.ts';

const node: IncusRecord = {
  name: 'a-node-1',
  kind: 'node',
  facts: { id: 'a-node-1.f00d', host: 'm1' },
  labels: { 'io.quorate.lab': 'a', 'io.quorate.node': 'node-1', 'io.quorate.addresses': '{"a-mgmt":"10.0.0.11"}' },
  isUsedByInstance: true,
};
let attached: readonly string[];
let reader: IncusEventTranslator;
beforeEach(() => {
  attached = ['a-mgmt'];
  const profile = { name: 'a-node-1', config: { 'user.quorate.kind': 'node' } };
  const api = { requestJson: () => Promise.resolve(profile) } as unknown as IncusApi;
  const look = () =>
    Promise.resolve({ attachedNetworks: attached.map((network) => ({ network })) } as unknown as FoundNode);
  reader = new IncusEventTranslator(api, new Map([[node.name, node]]), look);
});

async function actions(action: string, requestor?: object): Promise<readonly string[]> {
  const source = '/1.0/instances/a-node-1?project=anna';
  const metadata = { action, source, ...(requestor === undefined ? {} : { requestor }) };
  const events = await reader.translateLifecycleEvent({
    type: 'lifecycle',
    timestamp: '2026-01-01T00:00:00Z',
    metadata,
  });
  return events.map((event) => event.action);
}

it('names what happened to a node as a container engine does', async () => {
  expect(await actions('instance-started')).toEqual(['start']);
  expect(await actions('instance-stopped')).toEqual(['kill', 'die']);
  expect(await actions('instance-shutdown', { username: 'anna' })).toEqual(['die', 'stop']);
  // Nobody asked for it, so the node was not stopped.
  expect(await actions('instance-shutdown')).toEqual(['die']);
  expect(await actions('instance-exec')).toEqual([]);
});

it('finds out which network a node lost or got back', async () => {
  expect(await actions('instance-updated')).toEqual([]);
  attached = [];
  expect(await actions('instance-updated')).toEqual(['disconnect']);
  attached = ['a-mgmt'];
  expect(await actions('instance-updated')).toEqual(['connect']);
});

it('reports the nodes of a host that was lost', () => {
  expect(reader.translateHostChange('m2', false)).toEqual([]);
  expect(reader.translateHostChange('m1', false)).toMatchObject([
    { kind: 'node', action: 'unreachable', lab: 'a', name: 'node-1', id: 'a-node-1.f00d' },
  ]);
  expect(reader.translateHostChange('m1', true)).toMatchObject([{ action: 'reachable' }]);
});
