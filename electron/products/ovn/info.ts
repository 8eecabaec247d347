import type { Privilege } from '../../../shared/model/recipe.ts';
import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { OvnSources } from './observe/sources.ts';
import { managementNetwork, type NodeKind, type NodeAddresses } from '../../core/recipes/lab-objects.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { rootPrivilege } from '../../core/recipes/root-privilege.ts';
import { getDatapathEnvironment } from './datapath.ts';
import { ovsdbRaft } from './traits.ts';
import { ovnServices } from './services.ts';
import type { Service } from '../../core/recipes/service-commands.ts';

/** One sentence on what OVN does, shown for every OVN recipe. */
export const ovnPurpose = 'OVN builds virtual switches and routers across many hosts.';

/** The Northbound database as a Raft cluster. It holds the logical network that clients configure. */
export const northbound = {
  id: 'nb',
  title: 'OVN Northbound',
  short: 'OVN NB',
  ...ovsdbRaft,
  ports: { peers: 6643, clients: 6641 },
} as const;
/** The Southbound database as a Raft cluster. It holds the logical flows, chassis and port bindings. */
export const southbound = {
  id: 'sb',
  title: 'OVN Southbound',
  short: 'OVN SB',
  ...ovsdbRaft,
  ports: { peers: 6644, clients: 6642 },
} as const;

/**
 * Where the observer finds OVN's sockets, files and logs in a node that uses Debian's packages of OVN and Open vSwitch.
 */
export const ovnSources: OvnSources = {
  databases: [
    { ...northbound, name: 'OVN_Northbound', ...buildDatabasePaths('nb') },
    { ...southbound, name: 'OVN_Southbound', ...buildDatabasePaths('sb') },
  ],
  northd: { runFolder: '/var/run/ovn', logPath: '/var/log/ovn/ovn-northd.log', startedBy: 'runit' },
  chassis: {
    controller: buildDaemonPaths('ovn', 'ovn-controller', ovnServices.controller),
    vswitchd: buildDaemonPaths('openvswitch', 'ovs-vswitchd', ovnServices.vswitchd),
    database: buildDaemonPaths('openvswitch', 'ovsdb-server', ovnServices.switchDatabase),
  },
};

function buildDaemonPaths(folder: string, program: string, { runitName: service, unit }: Service) {
  return { program, service, unit, runFolder: `/var/run/${folder}`, log: `/var/log/${folder}/${program}.log` };
}

/**
 * Returns the paths and the service of a database server. The service is disabled until the deploy starts it, and then
 * creates the file `started`.
 */
function buildDatabasePaths(id: 'nb' | 'sb') {
  return {
    socket: `/var/run/ovn/ovn${id}_db.sock`,
    controlSocket: `/var/run/ovn/ovn${id}_db.ctl`,
    file: `/var/lib/ovn/ovn${id}_db.db`,
    service: { name: ovnServices[id].runitName, unit: ovnServices[id].unit },
    unstartedMarkerPath: `/etc/service/ovn-${id}/down`,
    startedMarkerPath: `/etc/service/ovn-${id}/started`,
    log: `/var/log/ovn/ovsdb-server-${id}.log`,
  };
}

/** The lab setting that deploys demo workloads. */
export const demoParameter: Parameter = {
  key: 'demo',
  title: 'Demo workloads',
  help: 'Creates a logical switch with a workload port on each node, so that you can ping between nodes.',
  type: 'boolean',
  default: true,
};

/** The lab setting that makes `ip netns` work in the nodes. */
export const namespacesParameter: Parameter = {
  key: 'namespaces',
  title: 'Network namespaces',
  help: 'Allows `ip netns`, which most tutorials use for their workloads. With Docker or Podman, this grants SYS_ADMIN: root in a node can take over your machine.',
  type: 'boolean',
  default: false,
  rare: true,
};

/** The privileges of a node with Open vSwitch in userspace. */
export const openVswitchPrivileges: readonly Privilege[] = [
  rootPrivilege,
  { text: 'NET_ADMIN: create bridges and addresses inside the node' },
  { text: 'NET_RAW: open packet sockets on the underlay network' },
  { text: '/dev/net/tun: create ports of the userspace datapath' },
  { text: 'NET_BIND_SERVICE: DHCP clients and servers of workloads use ports below 1024' },
  {
    text: 'SYS_ADMIN, writable /proc/sys/net, no AppArmor profile: anyone who is root in such a node can take over this machine',
    overHost: true,
    with: namespacesParameter.key,
    need: 'namespaces',
  },
];

/** The networks of a lab with OVN. */
export const ovnNetworks = [managementNetwork, { role: 'underlay', title: 'Underlay' }] as const;
type OvnNetwork = (typeof ovnNetworks)[number]['role'];
/** A lab with OVN's management and underlay networks. */
export type OvnLab = LabContext<OvnNetwork>;
export type OvnSubnets = LabSubnets<OvnNetwork>;

/** Gives a lab's subnets the type that OVN's plans take. A network that the lab lacks gets an empty prefix. */
export const toOvnSubnets = (subnets: LabSubnets): OvnSubnets => ({ mgmt: '', underlay: '', ...subnets });
/** A node's name and number, and its addresses on the management and underlay networks. */
export type OvnNodeAddresses = NodeAddresses<OvnNetwork>;

/** Declares the container of an OVN node, with the fewest privileges that work. */
export function buildOvnNodeKind(
  request: Pick<LabRequest, 'settings'>,
  image: string,
  environment: Readonly<Record<string, string>> = {},
): NodeKind {
  const hasNamespaces = request.settings[namespacesParameter.key] === true;
  return {
    image,
    networks: ovnNetworks,
    needs: [
      'root',
      'net-admin',
      'net-raw',
      'tun',
      'low-ports',
      ...(hasNamespaces ? (['namespaces', 'net-settings'] as const) : []),
    ],
    ipv6: true,
    maxProcesses: 512,
    getEnvironment: ({ addressByRole }) => ({
      QUORATE_MGMT: addressByRole['mgmt'] ?? '',
      QUORATE_UNDERLAY: `${addressByRole['underlay']}/24`,
      ...getDatapathEnvironment(request),
      ...environment,
    }),
  };
}
