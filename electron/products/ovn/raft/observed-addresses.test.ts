import { expect, it } from 'vitest';
import {
  buildSamplePlanInput,
  buildSamplePlanView,
  listPlannedNodeCommands,
  sampleFoundNode,
  sampleListing,
} from '../../../../test/fakes/products/plans.ts';
import { ovnRaft } from './ovn-raft.ts';

const names = ['node-1', 'node-2', 'node-3'];

/** Plans the addition of node-4 to a lab whose servers use these protocols, and the ports 9641 to 9644. */
function planAddition(deployed: string, raft: string, clients: string): string {
  const view = buildSamplePlanView(names, []);
  const databases = view.databases
    .filter(({ id }) => id !== 'cluster')
    .map((database, offset) => ({
      ...database,
      replicas: database.replicas.map((replica, index) => ({
        ...replica,
        address: `${raft}:172.28.0.${11 + index}:${9643 + offset}`,
        clientAddress: `${clients}:172.28.0.${11 + index}:${9641 + offset}`,
      })),
    }));
  const resources = sampleListing(...names.map((name) => sampleFoundNode(name, 'running')));
  const lab = buildSamplePlanInput('ovn-raft', { resources, view: { ...view, databases } });
  const request = { ...lab.request, settings: { ...lab.request.settings, transport: deployed } };
  return listPlannedNodeCommands(ovnRaft.planAddMember({ ...lab, request, node: 'node-4' })).join('\n');
}

it('gives a new node the ports of the other servers', () => {
  const commands = planAddition('tcp', 'tcp', 'tcp');
  expect(commands).toContain('OVN_Northbound tcp:172.28.0.14:9643 tcp:172.28.0.11:9643');
  expect(commands).toContain("node-4: sed -i 's/ 6642$/ 9642/' /etc/service/ovn-sb/run");
  expect(commands).toContain('tcp:172.28.0.13:9642,tcp:172.28.0.14:9642');
  expect(commands).not.toContain(':664');
});

it('only issues a certificate if the servers still use TLS', () => {
  expect(planAddition('ssl', 'ssl', 'ssl')).toContain('req+sign node-4');
  expect(planAddition('ssl', 'tcp', 'tcp')).not.toMatch(/ovs-pki|ssl:/);
});

it('refuses a node that could not use the protocols of the others', () => {
  expect(() => planAddition('tcp', 'tcp', 'ssl')).toThrow('TLS was set up after the deploy');
  expect(() => planAddition('ssl', 'ssl', 'tcp')).toThrow('use plain TCP');
});
