import { expect, it } from 'vitest';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listVirtualIpAddresses } from './addresses.ts';

const address: EntityView = {
  kind: 'address',
  name: 'VirtualIP',
  state: 'Started',
  pending: false,
  on: [{ node: 'node-2', state: 'Started' }],
  facts: [{ id: 'address' as const, label: 'Address', value: '172.28.31.100' }],
};
const found = (change: Partial<EntityView>, answers = true) => {
  const entities = { source: 'crm_mon', observedAt: 1, answers, entities: [{ ...address, ...change }] };
  return listVirtualIpAddresses({ entities } as unknown as LabView);
};
const virtualIp = { name: 'VirtualIP', address: '172.28.31.100', isKnown: true };

it('the virtual IP address is on the node that has it on an interface', () => {
  expect(found({})).toEqual([{ ...virtualIp, nodes: ['node-2'] }]);
});

it('the virtual IP address is on no node if Pacemaker stopped it, or started it without effect', () => {
  expect(found({ state: 'Stopped', on: [] })).toEqual([{ ...virtualIp, nodes: [] }]);
  expect(found({ on: [{ node: 'node-2', state: 'Started', absent: true }] })).toEqual([{ ...virtualIp, nodes: [] }]);
});

it('the location of the virtual IP address is unknown if no node responds, even if it was on a node before', () => {
  const unknown = [{ ...virtualIp, nodes: [], isKnown: false }];
  expect(found({}, false)).toEqual(unknown);
  expect(found({ state: 'unknown', on: [] })).toEqual(unknown);
});
