import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { renderDot, buildNetworkGraph } from '../../shared/network/graph-text.ts';
import { findStoppingHop, type TraceInput } from '../../shared/network/trace.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { buildFixtureNetwork, waitForChassisSync } from './traces.ts';

/**
 * A Northbound as Neutron fills it: UUIDs as names, a trunk, and ports that ask for chassis which the lab does not
 * have.
 */
const name = `cloud-${process.pid}`;
let lab: ManualFailoverLab;
let networks: Networks;

const trace = (from: string, to: string, packet: string, more: Partial<TraceInput> = {}) => {
  const [protocol, port] = packet.split(' ') as [TraceInput['protocol'], string?];
  const asked = { from, to, protocol, ...(port === undefined ? {} : { port: Number(port) }), ...more };
  return networks.trace(name, asked, new AbortController().signal);
};

beforeAll(async () => {
  lab = await openManualFailoverLab(name, ovnRaft);
  networks = new Networks({ ...lab.open, recipes });
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-raft', name, nodes: 2, settings: { demo: false } }));
  await buildFixtureNetwork(lab, 'neutron');
  await waitForChassisSync(lab);
}, 300_000);

afterAll(() => lab.open.close());

it('has the names of the owners, and the children of a trunk', async () => {
  const dot = renderDot(buildNetworkGraph(await networks.inspect(name)));
  expect(dot).toMatch(/label="front 10\.1\.0\.0\/24/);
  expect(dot).toContain('label="shop-router');
  expect(dot).toContain('pod 10.2.0.30 VLAN 101 of web');
});

describe('without workloads', () => {
  it('stops at the sender, and offers to ask the rules', async () => {
    expect(await trace('web', 'db', 'tcp 5432')).toMatchObject({ headline: 'Dropped at web', rulesMayDiffer: true });
  });

  it.each([
    ['web', 'db', 'tcp 5432', 'works', 'The rules let it through to db', 'Routes 10.2.0.0/24 to back'],
    ['web', 'db', 'tcp 22', 'fails', 'The rules drop it at back', 'drops the packet'],
    ['pod', 'web', 'icmp', 'works', 'The rules let it through to web', 'Forwards to shop-router'],
    ['web', '192.0.2.99', 'tcp 443', 'works', 'The rules let it through to uplink', 'MAC address of 198.18.0.1'],
    ['198.18.0.50', '198.18.0.20', 'tcp 443', 'works', 'The rules let it through to web', 'destination to 10.1.0.10'],
    ['192.0.2.99', '198.18.0.20', 'tcp 23', 'fails', 'The rules drop it at front', 'from 192.0.2.99, outside'],
    ['uplink', '198.18.0.30', 'tcp 80', 'works', 'The rules let it through to web', 'Load balancer shop sends it'],
    ['web', '255.255.255.255', 'udp 67', 'works', 'The rules let it through to the ports of front', 'OVN answers'],
    ['bare', '10.1.0.255', 'udp 9', 'works', 'The rules let it through to the ports of front', 'Floods it to'],
    ['bare', 'web', 'icmp', 'works', 'The rules let it through to web', 'from 10.1.0.2'],
  ])('the rules for %s to %s, %s', async (from, to, packet, verdict, headline, says) => {
    const result = await trace(from, to, packet, { rules: true });
    const texts = [...result.hops, ...result.answer].map((hop) => `${hop.name}: ${hop.text}`).join('\n');
    expect(result, texts).toMatchObject({ verdict, headline });
    expect(texts).toContain(says);
  });
});

describe('with workloads', () => {
  beforeAll(async () => {
    await lab.action('add-workload', 'node-1', { switch: 'front', name: 'web' });
    await lab.action('add-workload', 'node-2', { switch: 'back', name: 'pod' });
    await waitForChassisSync(lab);
  }, 120_000);

  it('carries a ping from the child of a trunk', async () => {
    expect(await lab.on('node-2', 'ping', '-c1', '-w30', '-I', '10.2.0.30', '10.1.0.10')).toContain('1 received');
    expect(await trace('pod', 'web', 'icmp', { send: true })).toMatchObject({
      verdict: 'works',
      sent: { text: 'A real packet arrived at web on node-1, as the trace says.' },
    });
  });

  it('gives no verdict where a host outside has to answer', async () => {
    expect(findStoppingHop((await trace('web', '192.0.2.99', 'icmp')).hops)?.text).toContain('No chassis has claimed');
    await lab.on('node-1', 'ovn-nbctl', '--wait=hv', 'lrp-set-gateway-chassis', 'lrp-7c1e0003', 'node-1', '9');
    const { verdict, hops } = await trace('web', '192.0.2.99', 'icmp');
    expect([verdict, findStoppingHop(hops)?.text]).toEqual([
      'unknown',
      expect.stringContaining('if that host answers'),
    ]);
  });
});

describe('with what ovn-trace does not see', () => {
  const sh = (script: string) => lab.on('node-1', 'sh', '-ec', `${script}\novn-nbctl --wait=hv sync`);
  const stop = async (...asked: Parameters<typeof trace>) => {
    const { verdict, hops, answer } = await trace(...asked);
    return `${verdict}: ${findStoppingHop([...hops, ...answer])?.text}`;
  };

  beforeAll(() =>
    sh(`ovn-nbctl lr-add other -- ls-add far -- lsp-add far guest -- lsp-set-addresses guest 'fa:16:3e:00:09:0a 10.9.0.10' \
      -- lsp-set-options guest iface-id-ver=7f3a \
      -- lrp-add other o-far fa:16:3e:00:09:01 10.9.0.1/24 fd09::1/64 -- lrp-add other o-out fa:16:3e:00:09:02 198.18.0.3/24 \
      -- lsp-add far far-o -- set logical_switch_port far-o type=router addresses=router options:router-port=o-far \
      -- lsp-add neutron-53f0 out-o -- set logical_switch_port out-o type=router addresses=router options:router-port=o-out \
      -- lrp-set-gateway-chassis o-out nowhere 1 -- lr-nat-add other dnat_and_snat 198.18.0.21 10.9.0.10 \
      -- lsp-add far six -- lsp-set-addresses six 'fa:16:3e:00:09:06 fd09::6' \
      -- lsp-add far metadata -- lsp-set-type metadata localport -- lsp-set-addresses metadata 'fa:16:3e:00:09:03 10.9.0.2'`),
  );

  it("follows a packet to another project's floating address", async () => {
    expect(await stop('guest', '198.18.0.20', 'tcp 23', { rules: true })).toMatch(/^fails: ACL .* drops/);
    const { hops } = await trace('guest', '198.18.0.20', 'tcp 443', { rules: true });
    expect(hops.map(({ name }) => name).join(' ')).toBe('guest far other public shop-router front web');
    expect(await stop('guest', '198.18.0.20', 'tcp 443', { rules: true })).toBe('works: undefined');
  });

  it('stops at a gateway without a chassis, and at a node without a bridge', async () => {
    expect(await stop('198.18.0.50', '198.18.0.21', 'icmp')).toBe('fails: No chassis has claimed the gateway o-out');
    expect(await stop('198.18.0.50', '198.18.0.20', 'icmp')).toContain('fails: node-1 has no bridge for the network');
    await sh('ovs-vsctl add-br br-ex -- set open . external_ids:ovn-bridge-mappings=physnet1:br-ex');
    await expect.poll(() => stop('198.18.0.50', '198.18.0.20', 'icmp'), { timeout: 30_000 }).toBe('works: undefined');
  });

  it('connects a pod with a version, and a port with only IPv6', async () => {
    for (const port of ['guest', 'six']) await lab.action('add-workload', 'node-2', { switch: 'far', name: port });
    expect(await lab.on('node-2', 'ping', '-c1', '-w30', '-I', 'guest', '10.9.0.1')).toContain('1 received');
    expect(await lab.on('node-2', 'ping', '-c1', '-w30', '-I', 'fd09::6', 'fd09::1')).toContain('1 received');
  });

  it('gives no verdict for a local port, for DHCP without options, or without ARP', async () => {
    expect(await stop('guest', 'metadata', 'tcp 80')).toContain('unknown: metadata is a local port');
    expect(await stop('guest', '255.255.255.255', 'udp 67')).toContain('unknown: OVN gives no address');
    await sh('ovn-nbctl --name=all acl-add far from-lport 1 1 drop -- acl-add far from-lport 2 ip allow');
    expect(await stop('guest', '10.9.0.1', 'icmp')).toContain('unknown: ACL all drops ARP');
  });

  it('follows each backend, and knows where the load balancer of a router is', async () => {
    await sh('ovn-nbctl lb-add half 10.8.0.1:80 10.1.0.10:443,10.1.0.99:443 -- ls-lb-add neutron-52f0 half');
    await sh('ovn-nbctl lb-add inner 10.8.0.2:80 10.1.0.10:443 -- lr-lb-add neutron-9a0b inner');
    expect(await trace('pod', '10.8.0.1', 'tcp 80')).toMatchObject({
      verdict: 'unknown',
      headline: 'Works for 1 of 2 backends. For 10.1.0.99:443: Dropped at shop-router',
    });
    expect(await stop('pod', '10.8.0.2', 'tcp 80')).toContain('unknown: Its load balancer only exists');
  });

  it('does not count a packet that arrives at another MAC address', async () => {
    await sh(`ovs-vsctl set interface e3d10001 mac='"02:00:00:00:09:09"'`);
    expect((await trace('pod', 'web', 'icmp', { send: true })).sent).toMatchObject({ arrived: false, agrees: false });
  });
});
