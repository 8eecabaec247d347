/** A node image, with the smallest lab that runs it, and what its shell must know about its product. */
export interface NodeImageSubject {
  /** The image's folder in `resources/images` or `resources/recipes`. */
  readonly image: string;
  /** The arguments of `quorate deploy`. */
  readonly deploy: string;
  /** An action that gives the node this image. */
  readonly action?: string;
  /** The default is `node-1`. */
  readonly node?: string;
  /** Manual pages of the product. */
  readonly pages: readonly string[];
  /** A program of the product that has no manual page. */
  readonly programWithoutPage?: string;
  /** Command lines, in which `^` is where Tab is pressed, and is followed by the text that it must add. */
  readonly completions: readonly string[];
  /** A command that creates an object whose name is completed. */
  readonly createObject?: string;
  /** A user, other than root, whose login shell guides open with `sudo -iu`. */
  readonly user?: string;
}

const ovnCentral = {
  createObject: 'ovn-nbctl ls-add tabbed',
  pages: ['ovn-nbctl', 'ovn-architecture', 'ovs-vsctl', 'ovsdb-server'],
  completions: [
    'ovn-nbctl ls-li^st',
    'ovn-nbctl lsp-list tab^bed',
    'sudo ovn-sbctl --no-leader-only chassis-a^dd',
    'ovn-nbctl list Logical_Switch_P^ort',
  ],
};
const ovn = {
  ...ovnCentral,
  completions: [
    ...ovnCentral.completions,
    'ovs-vsctl list-ports br-i^nt',
    'ovs-ofctl dump-ports-d^esc',
    'ovn-appctl -t ovn-controller connection-s^tatus',
  ],
};
const postgres = {
  pages: ['psql', 'pg_basebackup', 'pg_ctlcluster'],
  completions: [
    'psql --tuples-o^nly',
    'psql -d postg^res',
    'sudo pg_ctlcluster 17 main prom^ote',
    'pg_basebackup --write-r^ecovery-conf',
  ],
  user: 'postgres',
};
const lxd = { pages: ['lxc', 'lxd'], completions: ['lxc clu^ster', 'sudo lxc laun^ch'] };
const incus = { pages: ['incus'], completions: ['incus clu^ster', 'sudo incus cluster evac^uate'] };

/** The images that `npm test` builds. */
export const everyCommitSubjects: readonly NodeImageSubject[] = [
  { image: 'ovn', deploy: 'ovn-raft --nodes 1', ...ovn },
  {
    image: 'microovn',
    deploy: 'microovn --nodes 1',
    ...ovn,
    programWithoutPage: 'microovn',
    completions: ['microovn clu^ster', 'microovn.ovn-nbctl ls-li^st', ...ovn.completions],
  },
  { image: 'lxd', deploy: 'lxd --nodes 1', ...lxd },
  { image: 'postgres', deploy: 'postgres --nodes 1', ...postgres },
  {
    image: 'openattic',
    deploy: 'openattic --nodes 1',
    pages: ['psql', 'lvm'],
    programWithoutPage: 'oaconfig',
    completions: ['oaconfig inst^all', 'sudo oaconfig pools cr^eate'],
  },
  {
    image: 'etcd',
    deploy: 'etcd --nodes 1',
    pages: ['etcd', 'etcdctl'],
    completions: ['etcdctl mem^ber', 'sudo etcdctl member prom^ote', 'etcdctl --write-o^ut', 'etcd --snapshot-cou^nt'],
  },
  {
    image: 'valkey',
    deploy: 'valkey --nodes 1 --set quorum=1',
    pages: ['valkey-cli', 'valkey-sentinel'],
    completions: ['valkey-cli replicao^f', 'sudo valkey-cli -p 26379 SENTINEL CKQ^UORUM', 'valkey-cli --bigk^eys'],
  },
];

/** All other node images. */
export const otherSubjects: readonly NodeImageSubject[] = [
  { image: 'ovn-previous', deploy: 'ovn-raft --nodes 1 --set version=previous', ...ovn },
  { image: 'ovn-active-backup', deploy: 'ovn-active-backup --nodes 2', ...ovnCentral },
  {
    image: 'pacemaker',
    deploy: 'ovn-pacemaker --nodes 2',
    ...ovn,
    pages: ['pcs', 'crm_mon', 'corosync.conf', 'ocf_heartbeat_IPaddr2', 'ovn-nbctl'],
    completions: ['pcs reso^urce', 'sudo pcs cluster dest^roy', 'crm_mon --one-s^hot', ...ovn.completions],
  },
  {
    image: 'haproxy',
    deploy: 'ovn-pacemaker --nodes 2 --set address=haproxy',
    node: 'balancer',
    pages: ['haproxy'],
    completions: ['haproxy -c -f /etc/haproxy/haproxy.c^fg'],
  },
  { image: 'incus', deploy: 'incus --nodes 1', ...incus },
  { image: 'lxd-next', deploy: 'lxd --nodes 1', action: 'upgrade', ...lxd },
  { image: 'incus-next', deploy: 'incus --nodes 1', action: 'upgrade', ...incus },
  {
    image: 'incus-ovn',
    deploy: 'incus-ovn --nodes 1 --set demo=false',
    createObject: ovn.createObject,
    pages: [...incus.pages, ...ovn.pages],
    completions: [...incus.completions, ...ovn.completions],
  },
  {
    image: 'uplink-host',
    deploy: 'incus-ovn --nodes 1 --set demo=false',
    node: 'outside',
    pages: ['tcpdump'],
    completions: ['cat /etc/service/dns/r^un'],
  },
  {
    image: 'patroni',
    deploy: 'patroni --nodes 1',
    pages: ['psql', 'etcdctl'],
    programWithoutPage: 'patronictl',
    completions: ['patronictl switcho^ver', 'sudo patronictl list --ext^ended', 'etcdctl mem^ber', 'pg_ctl prom^ote'],
    user: 'postgres',
  },
];

/** The folders in `resources/images` from which no node runs directly: parents of other images, and the sidecar. */
export const imagesWithoutNodes: readonly string[] = ['server', 'server-bookworm', 'node', 'net'];
