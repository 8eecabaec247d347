import { text } from 'node:stream/consumers';
import Docker from 'dockerode';
import { quorate } from './commands.ts';

const docker = new Docker();

const ovn = (sockets: string) => `
ovs-appctl -t ${sockets}/ovnnb_db.ctl cluster/status OVN_Northbound
ovs-appctl -t ${sockets}/ovnsb_db.ctl cluster/status OVN_Southbound
ovn-appctl -t ovn-northd status
ovn-appctl -t ovn-controller connection-status
ovn-nbctl show
ovn-sbctl show`;

/**
 * The status commands, by recipe, that an operator would type on each node. They gather part of the data behind a
 * headline.
 */
export const ownChecks = {
  'ovn-raft': ovn('/var/run/ovn'),
  microovn: `microovn cluster list${ovn('/var/snap/microovn/common/run/ovn')}`,
  postgres: "psql -c 'TABLE pg_stat_replication' -c 'TABLE pg_stat_wal_receiver'",
  etcd: 'etcdctl endpoint status; etcdctl member list',
  valkey: 'valkey-cli INFO replication; valkey-cli -p 26379 SENTINEL SENTINELS lab',
};

const triedWrite = (port: number, schema: string, table: string) =>
  `ovsdb-client transact tcp:$peer:${port} '["${schema}",{"op":"insert","table":"${table}","row":{}},{"op":"abort"}]'`;

/**
 * The questions of `inspect` about `ovn-raft` for which OVN has a command. Unlike {@link ownChecks}, they include a
 * client's write to each server, a packet into the tunnels and the connections of ovn-northd, and they read the logical
 * network only once.
 */
export const inspectChecks = `
read node </etc/hostname; peer=\${QUORATE_MGMT%.*}.$((11 + \${node#node-} % 3))
ovs-appctl -t /var/run/ovn/ovnnb_db.ctl cluster/status OVN_Northbound
ovs-appctl -t /var/run/ovn/ovnsb_db.ctl cluster/status OVN_Southbound
for question in status nb-connection-status sb-connection-status; do ovn-appctl -t ovn-northd $question; done
ovn-appctl -t ovn-controller connection-status
ovs-vsctl list open_vswitch -- list interface
${triedWrite(6641, 'OVN_Northbound', 'DNS')}
${triedWrite(6642, 'OVN_Southbound', 'MAC_Binding')}
ovs-ofctl --no-names packet-out br-int controller all ffffffffffff02000000000088b5
ovs-ofctl --no-names dump-ports br-int
if [ $node = node-1 ]; then ovn-nbctl show; ovn-sbctl show; fi`;

/**
 * The baseline for `list` and `inspect`: starts Quorate once, then runs a command in all three nodes of each lab in
 * parallel.
 * @param labs each lab's name with its command
 */
export async function lookByHand(labs: readonly (readonly [lab: string, command: readonly string[]])[]): Promise<void> {
  await quorate('--version');
  await Promise.all(labs.map(([lab, command]) => execInAll(lab, command)));
}

export async function execInAll(lab: string, command: readonly string[]): Promise<void> {
  await Promise.all([1, 2, 3].map((k) => execIn(`${lab}-node-${k}`, command)));
}

export const checksOf = (script: string): readonly string[] => ['sh', '-ec', `exec >/dev/null; ${script}`];

async function execIn(node: string, command: readonly string[]): Promise<void> {
  const exec = await docker.getContainer(node).exec({ Cmd: [...command], AttachStderr: true });
  const error = await text(await exec.start({}));
  if (error !== '') throw new Error(`${node}: ${error}`);
}
