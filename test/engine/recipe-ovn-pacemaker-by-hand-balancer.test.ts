import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeMissingPacemakerHealth } from '../../electron/products/ovn/pacemaker/health.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';

/** With `form=false` and `address=haproxy`, the load balancer setup of OVN's integration guide builds a working lab. */
const name = `rec-pcm-hand-lb-${process.pid}`;
const nodes = ['node-1', 'node-2'];
let lab: PacemakerLab;

beforeAll(async () => {
  lab = await openPacemaker(name);
  const settings = { form: false, address: 'haproxy' };
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, nodes: 2, settings }));
}, 600_000);
afterAll(() => lab.open.close());

it("runs OVN's databases behind the load balancer, and fails over", async () => {
  for (const node of nodes) await lab.type(node, 'echo hacluster:Of1a-lab | chpasswd');
  const [address] = (await lab.type('node-1', 'getent hosts balancer')).split(' ');
  await lab.type(
    'node-1',
    'pcs host auth node-1 node-2 -u hacluster -p Of1a-lab',
    'pcs cluster setup mycluster node-1 node-2',
    'pcs cluster start --all',
  );
  await lab.waitUntilOnline(nodes);
  await lab.type(
    'node-1',
    'pcs property set stonith-enabled=false',
    `pcs resource create ovndb_servers ocf:ovn:ovndb-servers master_ip="${address}" listen_on_master_ip_only="no" ovn_ctl=/usr/share/ovn/scripts/ovn-ctl op monitor interval="10s" op monitor role=Master interval="15s"`,
    'pcs resource promotable ovndb_servers ovndb_servers-master meta notify=true',
  );
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, nodes), 120_000);
  const promoted = await lab.promoted();
  const backup = nodes.find((node) => node !== promoted) ?? expect.fail('There is no backup.');
  await lab.nbctl(backup, '--may-exist', '--wait=sb', 'ls-add', 'before');
  await lab.copyIs(backup, 'before');
  await lab.act(promoted, 'kill');
  await lab.nbctl(backup, '--may-exist', 'ls-add', 'after');
  await lab.copyIs(backup, 'after before');
}, 400_000);
