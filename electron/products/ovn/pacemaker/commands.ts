import type { NodeCommand, CommandArgument } from '../../../core/steps/step.ts';
import type { OvnNodeAddresses, OvnSubnets } from '../info.ts';
import { buildDemoInterfaceArgs } from '../workloads/demo-ports.ts';
import { nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';
import type { Service } from '../../../core/recipes/service-commands.ts';
import type { PacemakerSettings } from './settings.ts';

/** The name of the Pacemaker resource for OVN's databases, as in OVN's documentation. */
export const ovndbResource = 'ovndb_servers';
/** The name of the promotable clone of that resource. */
export const ovndbClone = 'ovndb_servers-master';
/** The name of the resource for the virtual IP address. */
export const virtualIpResource = 'VirtualIP';

/** Builds a `pcs` command from a line that is split at spaces, and further arguments that may contain spaces. */
export const pcs = (node: string, line: string, ...extraArgs: readonly CommandArgument[]): NodeCommand =>
  nodeCommand(node, 'pcs', ...line.split(' '), ...extraArgs);

/** Returns the master IP, which clients connect to: the virtual IP address, or the address of the load balancer. */
export const getVirtualIp = (subnets: OvnSubnets, { masterIp, masterIpLastOctet: lastOctet }: PacemakerSettings) =>
  masterIp ?? `${subnets.mgmt}.${lastOctet}`;

/** Returns the remotes at which clients find the Northbound and the Southbound, e.g. `tcp:172.28.31.100:6641`. */
export const formatMasterRemotes = (
  masterIp: string,
  { nbPort, sbPort, nbProtocol, sbProtocol }: PacemakerSettings,
) => ({
  nb: `${nbProtocol}:${masterIp}:${nbPort}`,
  sb: `${sbProtocol}:${masterIp}:${sbPort}`,
});

/**
 * Builds a command that generates a password for hacluster, the user of pcs. Later commands can use its output as
 * `{ captured: 'hacluster' }`.
 * @param isRepeatable whether it prints the same password each time, for commands that the user types one by one
 */
export const buildPasswordCommand = (node: string, isRepeatable = false): NodeCommand => ({
  ...(isRepeatable
    ? nodeCommand(
        node,
        'sh',
        '-c',
        'umask 077; [ -s "$0" ] || cat /proc/sys/kernel/random/uuid >"$0"; cat "$0"',
        '/dev/shm/hacluster',
      )
    : nodeCommand(node, 'cat', '/proc/sys/kernel/random/uuid')),
  capture: { name: 'hacluster', secret: true },
});

/** Builds the commands that set hacluster's password on a node, and wait until the node's pcsd accepts connections. */
export const buildPcsdSetupCommands = (node: string): readonly NodeCommand[] => [
  { ...nodeCommand(node, 'chpasswd'), stdin: ['hacluster:', { captured: 'hacluster' }] },
  nodeCommand(node, 'socat', '-u', 'OPEN:/dev/null', 'TCP:127.0.0.1:2224,retry=1000,interval=0.02'),
];

/**
 * Builds the command that lets pcs on one node control others. The password is read from stdin, because `ps` shows
 * arguments.
 */
export const buildHostAuthCommand = (node: string, labNodes: readonly OvnNodeAddresses[]): NodeCommand => ({
  ...pcs(
    node,
    'host auth',
    ...labNodes.flatMap((labNode) => [labNode.node, `addr=${labNode.addressByRole.mgmt}`]),
    ...['-u', 'hacluster'],
  ),
  stdin: [{ captured: 'hacluster' }],
});

/**
 * Builds a command that waits up to 30 s until Pacemaker serves the CIB. It checks for the CIB's socket before each
 * query, which saves processor time.
 */
export const buildWaitForCibCommand = (node: string): NodeCommand =>
  withOwnTimeout(
    nodeCommand(
      node,
      ...['timeout', '30', 'sh', '-c'],
      'until grep -q @cib_rw /proc/net/unix && cibadmin --query >/dev/null 2>&1; do sleep 0.2; done',
    ),
  );

/**
 * Builds a command that makes Pacemaker on `executingNode` forget a removed node, which would otherwise return to the
 * CIB with the next change of membership.
 * The command retries for up to 30 s, because `crm_node --remove` does not wait for a response: 12 of 20 requests were
 * lost with Pacemaker 2.1.5.
 */
export const buildForgetNodeCommand = (executingNode: string, removedNode: string): NodeCommand =>
  nodeCommand(
    executingNode,
    ...['timeout', '30', 'sh', '-c'],
    'until crm_node --force --remove "$1" && ! crm_node --list | grep -w "$1"; do sleep 0.2; done',
    ...['sh', removedNode],
  );

/**
 * Builds the command that configures a node as a chassis that connects to the master IP. With the setting `demo`, it
 * also adds the node's workload port.
 */
export function buildPacemakerChassisCommand(
  labNode: OvnNodeAddresses,
  masterIp: string,
  settings: PacemakerSettings,
): NodeCommand {
  const { nb, sb } = formatMasterRemotes(masterIp, settings);
  return nodeCommand(
    labNode.node,
    ...'ovs-vsctl --timeout=20 set open_vswitch .'.split(' '),
    `external-ids:system-id=${labNode.node}`,
    `external-ids:hostname=${labNode.node}`,
    `external-ids:ovn-remote="${sb}"`,
    `external-ids:ovn-nb="${nb}"`,
    'external-ids:ovn-encap-type=geneve',
    `external-ids:ovn-encap-ip=${labNode.addressByRole.underlay}`,
    ...'-- --may-exist add-br br-int -- set bridge br-int datapath_type=netdev fail_mode=secure'.split(' '),
    ...(settings.demo ? buildDemoInterfaceArgs(labNode) : []),
  );
}

/** Lists the services that are clients of the databases, and that Pacemaker does not manage. */
export const listClientServices = ({ manageNorthd }: PacemakerSettings): readonly Service[] =>
  (manageNorthd ? ['ovn-controller'] : ['ovn-northd', 'ovn-controller']).map((unit) => ({ unit, runitName: unit }));

/** Builds a probe that succeeds if the cluster's configuration has an element that matches this XPath. */
export const buildCibProbe = (node: string, xpath: string): NodeCommand =>
  nodeCommand(node, 'cibadmin', '--query', '--xpath', xpath);
