import { expiredBy, replaceCertificate } from '../../../electron/products/ovn/troubles/layout.ts';
import type { ChangedLab } from './change.ts';

type Id = 'nb' | 'sb';

/** Where the nodes of a recipe have OVN, and how users stop and start its servers. */
export interface OvnLayout {
  /** The folder with sockets and pid files. */
  readonly run: string;
  /** The folder with the database files. */
  readonly data: string;
  /** The remote by which a server listens for clients. */
  remote(id: Id): string;
  stop(id: Id): string;
  start(id: Id): string;
}

/** A recipe whose nodes are chassis, and have runit. */
export interface RaftLayout extends OvnLayout {
  readonly services: { readonly controller: string; readonly vswitchd: string; readonly switchDatabase: string };
}

const ports = { nb: 6641, sb: 6642 } as const;
const common = '/var/snap/microovn/common';
const debian = { run: '/var/run/ovn', data: '/var/lib/ovn' };

export const ovnRaft = (protocol: 'tcp' | 'ssl'): RaftLayout => ({
  ...debian,
  remote: (id) => `p${protocol}:${ports[id]}:0.0.0.0`,
  stop: (id) => `sv -w 10 stop ovn-${id}`,
  start: (id) => `sv -w 10 start ovn-${id}`,
  services: { controller: 'ovn-controller', vswitchd: 'ovs-vswitchd', switchDatabase: 'ovs-db' },
});

export const microovn: RaftLayout = {
  run: `${common}/run/ovn`,
  data: `${common}/data/central/db`,
  remote: (id) => (id === 'nb' ? 'db:OVN_Northbound,NB_Global,connections' : 'db:OVN_Southbound,SB_Global,connections'),
  stop: (id) => `sv -w 10 stop ovn-ovsdb-server-${id}`,
  start: (id) => `sv -w 10 start ovn-ovsdb-server-${id}`,
  services: { controller: 'chassis', vswitchd: 'switch', switchDatabase: 'switch-database' },
};

export const microovnPki = `${common}/data/pki`;

export const activeBackup: OvnLayout = {
  ...debian,
  remote: (id) => `ptcp:${ports[id]}:0.0.0.0`,
  stop: (id) => `ovn-ctl stop_${id}_ovsdb`,
  start: (id) => `. /etc/default/ovn-central && ovn-ctl $OVN_CTL_OPTS start_${id}_ovsdb`,
};

export const control = ({ run }: OvnLayout, id: Id) => `ovs-appctl -t ${run}/ovn${id}_db.ctl`;

export const removeRemote = (layout: OvnLayout, id: Id) =>
  `${control(layout, id)} ovsdb-server/remove-remote ${layout.remote(id)}`;

/** Moves a database to a small file system, and fills that up. */
export const fillDisk = (layout: OvnLayout, id: Id) =>
  [
    layout.stop(id),
    `mv ${layout.data}/ovn${id}_db.db /dev/shm/`,
    `ln -s /dev/shm/ovn${id}_db.db ${layout.data}/`,
    layout.start(id),
    `wait-for ${layout.run}/ovn${id}_db.ctl`,
    // A server that has returned to its cluster has written its new term.
    `timeout 30 sh -c 'while ${control(layout, id)} cluster/status OVN_${id === 'nb' ? 'North' : 'South'}bound 2>&1 | grep -q "Leader: unknown"; do sleep 0.1; done'`,
    '{ head -c 70M /dev/zero >/dev/shm/fill; df --output=avail /dev/shm | grep -qx " *0"; }',
  ].join(' && ');

/** Gives a node of ovn-raft a certificate that has expired. Only node-1 has the key of the authority. */
export async function expireCertificate({ sh }: Pick<ChangedLab, 'sh'>, node: string): Promise<void> {
  const key = await sh('node-1', 'cat /etc/ovn/pki/switchca/private/cakey.pem');
  const replace = replaceCertificate(`/etc/ovn/${node}`, expiredBy('/etc/ovn/cacert.pem', '/tmp/authority'));
  await sh(node, `echo '${key}' >/tmp/authority && ${replace}`);
}

/** Runs a command on all three nodes. */
export const everywhere = (line: string) => (lab: ChangedLab) =>
  Promise.all([lab.leader, ...lab.followers].map((node) => lab.sh(node, line)));

/** Runs a command on the leader, or on the first follower. */
export const onLeader = (line: string) => (lab: ChangedLab) => lab.sh(lab.leader, line);
export const onFollower = (line: string) => (lab: ChangedLab) => lab.sh(lab.followers[0], line);
