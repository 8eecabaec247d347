import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { buildFixtureNetwork, expectTrace, waitForChassisSync, traceAndSendPacket, type TraceCase } from './traces.ts';

const name = `network-tenant-${process.pid}`;
let lab: ManualFailoverLab;

const check = (...one: TraceCase) => expectTrace(lab, one);
const sh = (node: string, script: string) => lab.on(node, 'sh', '-ec', script);
const nbctl = (...words: string[]) => lab.on('node-1', 'ovn-nbctl', '--timeout=60', '--wait=hv', ...words);

/** The provider network is a bridge on each node, with VXLAN links as its cables. */
async function cable(node: string, peers: readonly string[]): Promise<void> {
  const links = peers.map(
    (peer) => `-- add-port br-ex to-${peer} -- set interface to-${peer} type=vxlan \
      options:remote_ip=$(ovn-sbctl --bare --columns=ip find encap chassis_name=${peer})`,
  );
  const bridge = 'add-br br-ex -- set bridge br-ex datapath_type=netdev';
  await sh(
    node,
    `ovs-vsctl ${bridge} -- set open . external-ids:ovn-bridge-mappings=provider:br-ex ${links.join(' ')}`,
  );
}

beforeAll(async () => {
  lab = await openManualFailoverLab(name, ovnRaft);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-raft', name }));
  await buildFixtureNetwork(lab, 'tenant');
  await Promise.all([cable('node-1', ['node-3']), cable('node-2', ['node-3']), cable('node-3', ['node-1', 'node-2'])]);
  await sh('node-3', 'ip address add 203.0.113.1/24 dev br-ex; ip link set br-ex up');
  const nodes = { 'web-1': 'node-1', 'web-2': 'node-2', 'db-2': 'node-2', 'web-3': 'node-3', 'db-1': 'node-3' };
  for (const [port, node] of Object.entries(nodes))
    await lab.action('add-workload', node, { switch: port.replace(/-\d$/, ''), name: port });
  await waitForChassisSync(lab);
}, 400_000);

afterAll(() => lab.open.close());

describe('a network with port groups, port security and a provider network', () => {
  it.each<TraceCase>([
    ['web-1', 'web-3', 'icmp', 'web-1 web web-3', 'Forwards to web-3', true],
    ['web-1', 'db-1', 'tcp 5432', 'web-1 web edge db db-1', 'ACL db-postgres allows', true],
    ['web-2', 'db-2', 'icmp', 'web-2 web edge db db-2', 'ACL db-ping allows', true],
    ['web-2', 'db-2', 'tcp 22', 'web-2 web edge db', 'ACL db-default drops', false],
    ['web-3', 'db-2', 'udp 5432', 'web-3 web edge db', 'ACL db-default drops', false],
    ['db-1', 'db-2', 'tcp 5432', 'db-1 db', 'ACL db-default drops', false],
    ['db-1', 'web-1', 'tcp 80', 'db-1 db edge web web-1', 'ACL db-out allows', true],
    ['db-1', 'edge-db', 'icmp', 'db-1 db edge', 'Answers the ping', true],
    ['web-1', 'edge-public', 'icmp', 'web-1 web edge( edge)?', 'Answers the ping', true],
    ['web-1', 'db-3', 'tcp 5432', 'web-1 web edge db db-3', 'db-3 is not bound', null],
    ['web-1', '203.0.113.1', 'icmp', 'web-1 web edge public uplink', 'the source to 203.0.113.10', true],
    ['web-2', '203.0.113.1', 'udp 9', 'web-2 web edge public uplink', 'the source to 203.0.113.21', true],
    ['db-1', '203.0.113.1', 'tcp 443', 'db-1 db edge public uplink', 'the source to 203.0.113.10', true],
    ['db-1', '203.0.113.21', 'tcp 80', 'db-1 db edge edge web web-2', 'the destination to 10.1.0.12', true],
    ['web-2', '203.0.113.21', 'udp 9', 'web-2 web edge edge web web-2', 'the destination to 10.1.0.12', true],
  ])('%s to %s, %s', check);

  it('has a default route', async () => {
    await sh('node-3', 'ip address add 198.51.100.7/32 dev br-ex');
    await check('web-1', '198.51.100.7', 'udp 9', 'web-1 web edge public uplink', 'via 203.0.113.1', true);
  });

  it('drops what port security does not allow', async () => {
    await nbctl('lsp-set-port-security', 'web-3', '02:00:00:01:00:13 10.1.0.99');
    await check('web-3', 'web-1', 'icmp', 'web-3 web', 'Port security drops', false);
    await check('web-1', 'web-3', 'icmp', 'web-1 web', 'Port security drops', false);
  });
});

describe('an ICMP error that quotes the packet', () => {
  it('is not the answer of a router', async () => {
    await nbctl('--name=no-ping', 'acl-add', 'web', 'from-lport', '900', 'icmp4 && ip4.dst == 10.2.0.1', 'reject');
    await check('web-1', 'edge-db', 'icmp', 'web-1 web', 'ACL no-ping rejects', false);
  });

  it('is not the packet that a load balancer sends back to its sender', async () => {
    await nbctl('lb-add', 'own', '10.96.0.1:53', '10.1.0.11:53', 'udp', '--', 'ls-lb-add', 'web', 'own');
    expect((await traceAndSendPacket(lab, 'web-1', '10.96.0.1', 'udp 53')).sent?.text).toBe(
      'A real packet arrived at web-1 on node-1, as the trace says.',
    );
    await nbctl('--name=no-dns', 'acl-add', 'web', 'from-lport', '900', 'udp.dst == 53', 'reject');
    await check('web-1', '10.96.0.1', 'udp 53', 'web-1 web', 'ACL no-dns rejects', false);
  });
});
