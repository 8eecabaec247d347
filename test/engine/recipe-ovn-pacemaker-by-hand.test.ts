import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';

/** With `form=false`, the commands of Clusters from Scratch and of OVN's integration guide build a working lab. */
const name = `rec-pcm-hand-${process.pid}`;
const nodes = ['node-1', 'node-2'];
let lab: PacemakerLab;

beforeAll(async () => {
  lab = await openPacemaker(name);
  const settings = { form: false, fencing: true };
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, nodes: 2, settings }));
}, 600_000);
afterAll(() => lab.open.close());

it('adds and removes a node before there is a cluster', async () => {
  await lab.open.done(lab.open.runs.addMember(name));
  expect(await lab.type('node-1', 'fence_lab -o status -n node-3')).toContain('ON');
  await lab.open.done(lab.open.runs.removeMember(name, 'node-3', false));
  expect(await lab.open.nodes()).toEqual(nodes);
});

it('sets up and starts the cluster', async () => {
  for (const node of nodes)
    await lab.type(
      node,
      'systemctl start pcsd.service',
      'systemctl enable pcsd.service',
      `printf 'Of1a-lab\\nOf1a-lab\\n' | passwd hacluster`,
    );
  await lab.type(
    'node-1',
    'pcs host auth node-1 node-2 -u hacluster -p Of1a-lab',
    'pcs cluster setup mycluster node-1 node-2',
    'pcs cluster start --all',
  );
  await lab.waitUntilOnline(nodes);
  const status = await lab.type('node-1', 'corosync-cfgtool -s', 'pcs status corosync', 'pcs status');
  for (const line of ['No stonith devices', 'corosync: active/disabled', 'pcsd: active/enabled'])
    expect(status).toContain(line);
  expect(await lab.type('node-1', 'journalctl -b')).toContain('pacemaker-controld');
}, 300_000);

it('configures fencing, and tests it', async () => {
  const output = await lab.type(
    'node-1',
    'pcs stonith list',
    'pcs stonith describe fence_lab',
    'pcs cluster cib stonith_cfg',
    'pcs -f stonith_cfg stonith create lab-fencing fence_lab pcmk_host_list="node-1 node-2" op monitor interval=60s',
    'pcs -f stonith_cfg property set stonith-enabled=true',
    'pcs cluster cib-push stonith_cfg --config',
    'pcs cluster verify --full',
    'pcs cluster stop node-2',
    'pcs stonith fence node-2',
  );
  expect(output).toContain('fence_lab - Fence agent');
  await lab.waitFor(({ warnings }) => (warnings.some(({ code }) => code === 'node/fenced') ? null : 'node-2 is on'));
  await lab.act('node-2', 'start');
  await lab.type('node-2', 'pcs cluster start');
  await lab.waitUntilOnline(nodes);
}, 300_000);

it("runs OVN's databases as its guide says, and fails over", async () => {
  const address = (await lab.look()).nodes[0]?.addresses[0]?.address.replace(/\d+$/, '100');
  await lab.type(
    'node-1',
    `pcs resource create ovndb_servers ocf:ovn:ovndb-servers master_ip=${address} ovn_ctl=/usr/share/ovn/scripts/ovn-ctl op monitor interval="10s" op monitor role=Master interval="15s"`,
    'pcs resource promotable ovndb_servers ovndb_servers-master meta notify=true',
    `pcs resource create VirtualIP ocf:heartbeat:IPaddr2 ip=${address} op monitor interval=30s`,
    'pcs constraint order promote ovndb_servers-master then VirtualIP',
    'pcs constraint colocation add VirtualIP with master ovndb_servers-master score=INFINITY',
  );
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, nodes), 120_000);
  const promoted = await lab.promoted();
  const backup = nodes.find((node) => node !== promoted) ?? '';
  await lab.nbctl(backup, '--may-exist', '--wait=sb', 'ls-add', 'before');
  await lab.copyIs(backup, 'before');
  await lab.act(promoted, 'kill');
  await lab.nbctl(backup, '--may-exist', 'ls-add', 'after');
  await lab.copyIs(backup, 'after before');
}, 300_000);
