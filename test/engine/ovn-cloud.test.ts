import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { dotOf, graphOf } from '../../shared/network/graph-text.ts';
import { stopOf, type TraceInput } from '../../shared/network/trace.ts';
import { openByHand, type ByHandLab } from './by-hand-lab.ts';
import { build, sync } from './traces.ts';

/** A Northbound as Neutron fills it: UUIDs as names, a trunk, and ports that ask for chassis which the lab does not have. */
const name = `cloud-${process.pid}`;
let lab: ByHandLab;
let networks: Networks;

const trace = (from: string, to: string, packet: string, more: Partial<TraceInput> = {}) => {
  const [protocol, port] = packet.split(' ') as [TraceInput['protocol'], string?];
  const asked = { from, to, protocol, ...(port === undefined ? {} : { port: Number(port) }), ...more };
  return networks.trace(name, asked, new AbortController().signal);
};

beforeAll(async () => {
  lab = await openByHand(name, ovnRaft);
  networks = new Networks({ ...lab.open, recipes });
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-raft', name, nodes: 2, settings: { demo: false } }));
  await build(lab, 'neutron');
  await sync(lab);
}, 300_000);

afterAll(() => lab.open.close());

it('has the names of the owners, and the children of a trunk', async () => {
  const dot = dotOf(graphOf(await networks.inspect(name)));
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
    await sync(lab);
  }, 120_000);

  it('carries a ping from the child of a trunk', async () => {
    expect(await lab.on('node-2', 'ping', '-c1', '-w30', '-I', '10.2.0.30', '10.1.0.10')).toContain('1 received');
    expect(await trace('pod', 'web', 'icmp', { send: true })).toMatchObject({
      verdict: 'works',
      sent: { text: 'A real packet arrived at web on node-1, as the trace says.' },
    });
  });

  it('gives no verdict where a host outside has to answer', async () => {
    expect(stopOf((await trace('web', '192.0.2.99', 'icmp')).hops)?.text).toContain('No chassis has claimed');
    await lab.on('node-1', 'ovn-nbctl', '--wait=hv', 'lrp-set-gateway-chassis', 'lrp-7c1e0003', 'node-1', '9');
    const { verdict, hops } = await trace('web', '192.0.2.99', 'icmp');
    expect([verdict, stopOf(hops)?.text]).toEqual(['unknown', expect.stringContaining('if that host answers')]);
  });
});
