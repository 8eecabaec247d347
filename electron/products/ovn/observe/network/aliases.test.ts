import { expect, it } from 'vitest';
import { readRowAlias } from './aliases.ts';

it.each([
  ['Logical_Switch', 'neutron-1', { 'neutron:network_name': 'front' }, 'front'],
  ['Logical_Switch_Port', 'e3d1', { 'neutron:network_name': 'neutron-1', 'neutron:port_name': '' }, undefined],
  ['Logical_Switch_Port', 'kube-system_dns-1', { namespace: 'kube-system', pod: 'true' }, 'kube-system/dns-1'],
  ['Load_Balancer', 'Service_default/shop_TCP_cluster', { 'k8s.ovn.org/owner': 'default/shop' }, 'default/shop'],
] as const)('%s %s with %j', (table, name, ids, alias) => {
  expect(readRowAlias(table, { name, external_ids: ['map', Object.entries(ids)] }).alias).toBe(alias);
});
