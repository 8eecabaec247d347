import type Docker from 'dockerode';
import { dirname } from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { buildContainerBody } from '../../electron/engines/docker/nodes.ts';
import { pacemakerNode } from '../../electron/products/ovn/pacemaker/nodes.ts';
import { ignoreMissing } from './ignore-missing.ts';

/** Names and addresses of one reference lab of three nodes, e.g. `bench-raw` on `172.27.104` and `172.27.105`. */
interface ReferenceLab {
  readonly name: string;
  readonly mgmt: string;
  readonly underlay: string;
}

const members = [1, 2, 3] as const;

/**
 * Runs on node-1 before the cluster starts: the commands of the recipe in the same order. `$1` is the first three bytes
 * of the network.
 */
const prepare = `set -e
corosync-keygen -l
dd if=/proc/sys/kernel/random/uuid of=/var/lib/pcsd/token bs=36 count=1 status=none
pcs pcsd accept_token /var/lib/pcsd/token
pcs host auth node-1 addr=$1.11 node-2 addr=$1.12 node-3 addr=$1.13 --token /var/lib/pcsd/token
pcs cluster setup reference node-1 node-2 node-3 totem token=1000 --corosync_conf /etc/corosync/corosync.conf
cd /root
cibadmin --empty >cluster-before.xml
cp cluster-before.xml cluster.xml
pcs -f cluster.xml resource create ovndb_servers ocf:ovn:ovndb-servers master_ip=$1.100 op start timeout=90s op stop timeout=60s op monitor interval=10s op monitor role=Promoted interval=15s promotable ovndb_servers-master notify=true
pcs -f cluster.xml resource create VirtualIP ocf:heartbeat:IPaddr2 ip=$1.100 op start timeout=90s op stop timeout=60s op monitor interval=30s
pcs -f cluster.xml constraint order promote ovndb_servers-master then VirtualIP
pcs -f cluster.xml constraint colocation add VirtualIP with Promoted ovndb_servers-master score=INFINITY`;
const files = [
  ...['/var/lib/pcsd/known-hosts', '/var/lib/pcsd/pcs_users.conf'],
  ...['/etc/corosync/authkey', '/etc/corosync/corosync.conf'],
];
const start = 'systemctl enable corosync pacemaker && systemctl start corosync pacemaker';

/** Runs on node-1 after the cluster has started. */
const form = `set -e
until grep -q @cib_rw /proc/net/unix && cibadmin -Q >/dev/null 2>&1; do sleep 0.1; done
crm_attribute --type crm_config --name dc-deadtime --update 2s
crm_attribute --type crm_config --name stonith-enabled --update false
crm_attribute --type crm_config --name no-quorum-policy --update stop
crm_attribute --type crm_config --name load-threshold --update 0%
pcs cluster cib-push /root/cluster.xml diff-against=/root/cluster-before.xml
until [ "$(crm_mon -1 --output-as=xml | grep -cE '<resource id=.*role="(Promoted|Unpromoted|Started)"')" = 4 ]; do sleep 0.3; done`;

/**
 * Runs on every node once the virtual IP address exists. `$1`: the network, `$2`: the node's name, `$3`: the local
 * address of its tunnels.
 */
const chassis = `set -e
ovs-vsctl --timeout=20 set open_vswitch . external-ids:system-id=$2 external-ids:hostname=$2 \
  external-ids:ovn-remote="\\"tcp:$1.100:6642\\"" external-ids:ovn-nb="\\"tcp:$1.100:6641\\"" \
  external-ids:ovn-encap-type=geneve external-ids:ovn-encap-ip=$3 \
  -- --may-exist add-br br-int -- set bridge br-int datapath_type=netdev fail_mode=secure
sv up ovn-northd ovn-controller`;

/** Waits until all backups follow, and the Southbound lists all nodes. */
const healthy = `until [ $(ovn-sbctl --bare --columns=name list chassis | grep -c node-) = 3 ]; do sleep 0.1; done`;
const follows = `until ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/sync-status | grep -qE 'state: active|replicating' &&
  ovn-appctl -t /var/run/ovn/ovnsb_db.ctl ovsdb-server/sync-status | grep -qE 'state: active|replicating'; do sleep 0.1; done`;

/**
 * The fewest engine calls we know for OVN on Pacemaker with the same commands and containers. It creates all containers
 * in parallel and starts them in parallel. One shell runs all commands on node-1 before the cluster starts, another one
 * those after it, and then one per node.
 * @returns milliseconds from the first call until one server is promoted, the others replicate and the Southbound lists
 *   three chassis
 */
export async function deployPacemakerReference(docker: Docker, image: string, lab: ReferenceLab): Promise<number> {
  const begun = performance.now();
  await Promise.all(
    [[`${lab.name}-mgmt`, lab.mgmt, false] as const, [`${lab.name}-underlay`, lab.underlay, true] as const].map(
      ([name, prefix, internal]) =>
        docker.createNetwork({
          Name: name,
          Driver: 'bridge',
          Internal: internal,
          IPAM: { Config: [{ Subnet: `${prefix}.0/24` }] },
        }),
    ),
  );
  const nodes = await Promise.all(members.map((k) => createNode(docker, image, lab, k)));
  await Promise.all(nodes.map((node) => node.start()));
  const [first, ...others] = nodes;
  if (first === undefined) throw new Error('no node');
  await run(first, prepare, lab.mgmt);
  for (const path of files) {
    const tar = await buffer(await first.getArchive({ path }));
    await Promise.all(others.map((node) => node.putArchive(tar, { path: dirname(path) })));
  }
  await Promise.all(nodes.map((node) => run(node, start)));
  await run(first, form, lab.mgmt);
  await Promise.all(
    nodes.map((node, index) => run(node, chassis, lab.mgmt, `node-${index + 1}`, `${lab.underlay}.${11 + index}`)),
  );
  await Promise.all([run(first, healthy), ...nodes.map((node) => run(node, follows))]);
  return performance.now() - begun;
}

/** Forced removal with parallel engine calls: containers, then networks. */
export async function removePacemakerReference(docker: Docker, { name }: ReferenceLab): Promise<void> {
  const remove = (k: number) =>
    docker.getContainer(`${name}-node-${k}`).remove({ force: true, v: true }).catch(ignoreMissing);
  await Promise.all(members.map(remove));
  const drop = (part: string) => docker.getNetwork(`${name}-${part}`).remove().catch(ignoreMissing);
  await Promise.all(['mgmt', 'underlay'].map(drop));
}

/** The same container as a lab's, without its labels. */
async function createNode(docker: Docker, image: string, lab: ReferenceLab, k: number): Promise<Docker.Container> {
  const { needs, maxProcesses } = pacemakerNode({ settings: {} }, image);
  const name = `${lab.name}-node-${k}`;
  const underlay = `${lab.underlay}.${10 + k}`;
  const body = buildContainerBody(
    {
      name,
      lab: lab.name,
      node: `node-${k}`,
      image,
      needs,
      pids: maxProcesses,
      memoryMiB: 512,
      labels: {},
      environment: { QUORATE_MGMT: `${lab.mgmt}.${10 + k}`, QUORATE_UNDERLAY: `${underlay}/24` },
      networks: [{ name: `${lab.name}-mgmt`, address: `${lab.mgmt}.${10 + k}` }],
    },
    'docker',
  ) as Docker.ContainerCreateOptions;
  const container = await docker.createContainer({ ...body, Labels: {}, name });
  await docker
    .getNetwork(`${lab.name}-underlay`)
    .connect({ Container: container.id, EndpointConfig: { IPAMConfig: { IPv4Address: underlay } } });
  return container;
}

/** Runs a shell script on a node. @throws with its output if it fails */
async function run(container: Docker.Container, script: string, ...words: readonly string[]): Promise<void> {
  const Cmd = ['timeout', '120', 'sh', '-c', script, 'sh', ...words];
  const exec = await container.exec({ Cmd, AttachStdout: true, AttachStderr: true });
  const stream = await exec.start({});
  const printed = new PassThrough();
  container.modem.demuxStream(stream, printed, printed);
  stream.on('end', () => printed.end());
  const output = await buffer(printed);
  const { ExitCode } = await exec.inspect();
  if (ExitCode !== 0) throw new Error(`${script} ended with ${ExitCode}: ${output.toString()}`);
}
