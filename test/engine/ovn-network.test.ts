import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import { ovnRaft } from '../../electron/products/ovn/raft/ovn-raft.ts';
import { listTraceWarnings } from '../../shared/network/trace.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { expectDownload } from './tunnels.ts';
import { buildFixtureNetwork, expectTrace, waitForChassisSync, traceAndSendPacket, type TraceCase } from './traces.ts';

const name = `network-${process.pid}`;
const signal = new AbortController().signal;
let lab: ManualFailoverLab;
let networks: Networks;

const ping = (node: string, from: string, to: string) =>
  lab.on(node, 'ping', '-c', '1', '-i', '0.1', '-w', '30', '-I', from, to);
const web1 = { node: 'node-1', device: 'web-1', address: '10.1.0.11' };
const check = (...one: TraceCase) => expectTrace(lab, one);

beforeAll(async () => {
  lab = await openManualFailoverLab(name, ovnRaft);
  networks = new Networks({ ...lab.open, recipes });
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-raft', name, settings: { example: true } }));
}, 300_000);

afterAll(() => lab.open.close());

describe('the example network, with a second router', () => {
  beforeAll(async () => {
    await buildFixtureNetwork(lab, 'provider');
    const bridge =
      'add-br br-ex -- set bridge br-ex datapath_type=netdev -- set open . external-ids:ovn-bridge-mappings=street:br-ex';
    await lab.on(
      'node-2',
      'sh',
      '-ec',
      `ovs-vsctl ${bridge}; ip address add 198.51.100.1/24 dev br-ex; ip link set br-ex up`,
    );
    await lab.action('add-workload', 'node-1', { switch: 'web', name: 'say "hi" <b>' });
    await waitForChassisSync(lab);
  }, 120_000);

  it.each<TraceCase>([
    ['web-1', 'web-2', 'icmp', 'web-1 web web-2', 'Forwards to web-2', true],
    ['10.1.0.11', '10.2.0.11', 'tcp 5432', 'web-1 web edge db db-1', 'ACL db-postgres allows', true],
    ['web-1', 'db-1', 'tcp 22', 'web-1 web edge db', 'ACL db-default drops', false],
    ['web-1', 'db-1', 'udp 53', 'web-1 web', 'ACL 900 (udp.dst == 53) rejects', false],
    ['web-1', 'db-1', 'tcp 25', 'web-1 web edge', 'Policy 100 (tcp.dst == 25) drops', false],
    ['web-1', 'db-2', 'icmp', 'web-1 web edge db db-2', 'db-2 is not bound', null],
    ['web-1', '10.77.0.1', 'icmp', 'web-1 web edge', 'The route for 10.77.0.0/16 discards', null],
    ['web-1', '10.0.0.2', 'icmp', 'web-1 web edge', 'No route', false],
    ['web-1', '10.1.0.99', 'icmp', 'web-1 web', 'No port of web has 10.1.0.99', null],
    ['vm1', 'web-2', 'icmp', 'vm1 ls0', 'it has no router', null],
    ['web-1', 'edge-db', 'icmp', 'web-1 web edge', 'Answers the ping', true],
    ['web-1', 'outside', 'udp 9', 'web-1 web edge public outside', 'NAT changes the source to 203.0.113.1', true],
    ['outside', '203.0.113.21', 'tcp 80', 'outside public edge web web-2', 'the destination to 10.1.0.12', true],
    ['web-1', '203.0.113.21', 'tcp 80', 'web-1 web edge edge web web-2', 'the destination to 10.1.0.12', true],
    [
      'web-1',
      '198.51.100.1',
      'icmp',
      'web-1 web edge border provider uplink',
      'Leaves OVN to the network street',
      true,
    ],
    ['say "hi" <b>', 'web-1', 'udp 9', 'say "hi" <b> web web-1', 'Receives', true],
    ['say "hi" <b>', 'fd00::11', 'tcp 80', 'say "hi" <b> web web-1', 'to [fd00::11]:80', true],
  ])('%s to %s, %s', check);

  it('carries bulk TCP through ACLs, and through NAT on a gateway', async () => {
    await expectDownload(lab.open.exec, web1, { node: 'node-3', device: 'db-1', address: '10.2.0.11' }, { port: 5432 });
    await expectDownload(lab.open.exec, web1, { node: 'node-3', device: 'outside', address: '203.0.113.10' });
  });

  it('has logical flows', async () => {
    const id = (await networks.inspect(name)).switches.find((one) => one.name === 'db')?.id ?? '';
    const { flows } = await networks.listFlows(name, id, signal);
    const acl = flows.find(({ match }) => match.includes('tcp.dst == 5432'));
    expect(acl).toMatchObject({ pipeline: 'egress', stage: 'ls_out_acl_eval', priority: 2002 });
    expect(String(flows.length)).toBe(
      await lab.on('node-1', 'sh', '-c', 'ovn-sbctl lflow-list db | grep -c "^  table="'),
    );
  });

  it('says so if a real packet does not do what the trace says', async () => {
    await lab.on('node-2', 'ip', 'link', 'set', 'dev', 'web-2', 'down');
    expect(await traceAndSendPacket(lab, 'web-1', 'web-2', 'icmp')).toMatchObject({
      delivered: true,
      sent: { arrived: false, agrees: false },
    });
    await lab.on('node-2', 'workload-ports');
  });
});

describe('a network with mistakes', () => {
  const nbctl = (words: string) => lab.on('node-1', 'ovn-nbctl', '--timeout=60', '--wait=hv', ...words.split(' '));

  beforeAll(async () => {
    await buildFixtureNetwork(lab, 'mistakes');
    await lab.action('add-workload', 'node-3', { switch: 'app', name: 'app-1' });
    await waitForChassisSync(lab);
  }, 120_000);

  it.each<TraceCase>([
    ['web-1', '10.66.0.1', 'icmp', 'web-1 web edge r2 edge r2', 'Loop between edge and r2', null],
    ['app-1', 'web-1', 'udp 9', 'app-1 app', 'ACL 900 (udp) drops', false],
  ])('%s to %s, %s', check);

  it.each([
    ['logical_router_port', 'r2-edge', 'app-1 app r2'],
    ['logical_router', 'r2', 'app-1 app'],
  ])('names the disabled %s %s', async (table, row, way) => {
    await nbctl(`set ${table} ${row} enabled=false`);
    await check('app-1', 'web-1', 'icmp', way, `${row} is disabled`, false);
    await nbctl(`clear ${table} ${row} enabled`);
  });

  it('names the rules on the way that cannot be parsed', async () => {
    const { hops } = await traceAndSendPacket(lab, 'web-1', 'web-2', 'tcp 26');
    expect(listTraceWarnings(hops).join()).toContain('cannot parse ACL 1500 (tcp.dst==26 && bogus.field==1) of web');
  });
});

describe('a network like that of Kubernetes', () => {
  beforeAll(async () => {
    await buildFixtureNetwork(lab, 'kubernetes');
    for (const n of [1, 2, 3]) await lab.action('add-workload', `node-${n}`, { switch: `pods-${n}`, name: `pod-${n}` });
    await lab.action('add-workload', 'node-3', { switch: 'ext-1', name: 'internet' });
    await lab.action('add-workload', 'node-1', { switch: 'ext-2', name: 'client' });
    await waitForChassisSync(lab);
  }, 180_000);

  it.each<TraceCase>([
    ['pod-1', 'pod-2', 'tcp 80', 'pod-1 pods-1 cluster pods-2 pod-2', 'Routes 10.244.2.0/24', true],
    ['pod-1', '10.96.0.10', 'tcp 80', 'pod-1 pods-1 cluster pods-(\\d) pod-\\1', 'service picks one of its 2', true],
    ['pod-1', '10.96.0.11', 'tcp 80', 'pod-1 pods-1', 'Load balancer empty has no backend', null],
    ['pod-1', 'internet', 'icmp', 'pod-1 pods-1 cluster join GR_node-1 ext-1 internet', 'source to 172.18.1.1', true],
    ['pod-2', 'internet', 'icmp', 'pod-2 pods-2 cluster join GR_node-2', 'No route', false],
    [
      'client',
      '172.18.2.1',
      'tcp 30080',
      'client ext-2 GR_node-2 join cluster pods-3 pod-3',
      'sends it to 10.244.3.2:8080',
      true,
    ],
    [
      'client',
      '172.18.2.9',
      'udp 9',
      'client ext-2 GR_node-2 join cluster pods-3 pod-3',
      'destination to 10.244.3.2',
      true,
    ],
    ['client', '172.18.2.1', 'tcp 22', 'client ext-2 GR_node-2', 'does not accept', false],
  ])('%s to %s, %s', check);
});

describe('after a node is killed', () => {
  const gateway = (node: string) =>
    lab.waitFor(({ logical }) => {
      const on = logical.gateways?.find(({ port }) => port === 'edge-public')?.node;
      return on === node ? null : `the gateway is on ${on}`;
    });

  it('its ports and routers drop packets, and its gateway moves', async () => {
    await lab.act('node-2', 'kill');
    await gateway('node-3');
    await check('web-1', 'web-2', 'icmp', 'web-1 web web-2', 'web-2 is on node-2, which does not run', null);
    await check('client', '172.18.2.1', 'tcp 30080', 'client ext-2 GR_node-2', 'node-2 does not run', false);
    await check('web-1', 'outside', 'icmp', 'web-1 web edge public outside', 'NAT', true);
    const port = (await networks.inspect(name)).routers
      .flatMap(({ ports }) => ports)
      .find((one) => one.name === 'edge-public');
    expect(port?.gateways.map(({ node, priority, bfd }) => `${node} ${priority} ${bfd}`)).toEqual([
      'node-2 30 down',
      'node-3 20 up',
      'node-1 10 up',
    ]);
  });

  it('its workloads come back with it, with their routes', async () => {
    await lab.act('node-2', 'start');
    await gateway('node-2');
    await ping('node-1', 'pod-1', '10.244.2.2');
    await ping('node-2', 'web-2', '10.2.0.11');
    const pod = (n: number) => ({ node: `node-${n}`, device: `pod-${n}`, address: `10.244.${n}.2` });
    await expectDownload(lab.open.exec, pod(1), pod(2));
  });

  it('a drill measures how long its gateway passes no packets', async () => {
    const { drill } = await lab.open.done(
      lab.open.trials.startDrill(name, { fault: 'kill', target: 'gateway', restore: true, limit: 60 }),
    );
    expect(drill).toMatchObject({ target: { node: 'node-2' }, path: { to: 'outside' } });
    expect(drill?.laps.find(({ id }) => id === 'gateway')?.title).toBe('The gateway edge-public is on node-3');
    // BFD waits for three packets, of which one was due in less than a second.
    expect(drill?.path?.gap).toBeGreaterThan(1500);
  });
});
