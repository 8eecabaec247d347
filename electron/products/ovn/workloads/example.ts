import { stripPrefixLength } from '../../../../shared/network/network.ts';
import { deriveMacAddress } from '../../../../shared/network/mac-address.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { Step } from '../../../core/steps/step.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import { hasNoLeader } from '../health.ts';
import type { OvnLab, OvnNodeAddresses } from '../info.ts';
import { withQuickArp } from './quick-arp.ts';
import {
  waitUntilInstalledCommand,
  buildLogicalPortArgs,
  buildPlugCommands,
  type OvnProgramPrefix,
  type Workload,
} from './workload.ts';

/** The lab setting that deploys the routed example network of {@link exampleNetworkSteps}. */
export const exampleParameter: Parameter = {
  key: 'example',
  title: 'Routed example network',
  help: 'Creates the router edge with a gateway and NAT, the switches web, db and public, their workloads, and ACLs that guard the database.',
  type: 'boolean',
  default: false,
};

/** The first three bytes of each switch's subnet. The router has `.1`. */
const subnetPrefixes = { web: '10.1.0', db: '10.2.0', public: '203.0.113' } as const;
type Switch = keyof typeof subnetPrefixes;

/**
 * The example's workloads. `web-1` and `outside` avoid the node of the preferred gateway (index 1), so that a ping
 * between them can survive the failure of that node.
 */
const workloads = [
  { name: 'web-1', switchName: 'web', lastAddressByte: 11, nodeIndex: 0 },
  { name: 'web-2', switchName: 'web', lastAddressByte: 12, nodeIndex: 1 },
  { name: 'db-1', switchName: 'db', lastAddressByte: 11, nodeIndex: 2 },
  { name: 'outside', switchName: 'public', lastAddressByte: 10, nodeIndex: 2 },
] as const;

/** The indexes of the nodes that can host the router's gateway, from the highest priority to the lowest. */
const gatewayNodeIndexes = [1, 2, 0];

/** A workload with its node and addresses, and the switch that it is on. */
interface PlacedWorkload {
  readonly switchName: Switch;
  readonly workload: Workload;
}

/** Splits one command of ovn-nbctl into arguments, after the `--` that separates it from the previous command. */
const toCommandArgs = (line: string) => ['--', ...line.split(' ')];

/**
 * Plans the creation of the example network, or of its missing parts: the router `edge` connects the switches `web`,
 * `db` and `public`, which have the workloads. Returns no steps unless the lab has the setting `example`.
 */
export function exampleNetworkSteps(
  { request, view }: OvnLab,
  programPrefix: OvnProgramPrefix,
  labNodes: readonly OvnNodeAddresses[],
): readonly Step[] {
  if (request.settings['example'] !== true) return [];
  // In a lab with fewer than three nodes, the indexes wrap around.
  const nodeAt = (index: number) => labNodes[index % labNodes.length]?.node ?? '';
  const placedWorkloads = placeWorkloads(nodeAt);
  const gatewayNodes = [...new Set(gatewayNodeIndexes.map(nodeAt))];
  const networkCommands = listNetworkTransactions(placedWorkloads, gatewayNodes).map((args) =>
    nodeCommand(nodeAt(0), `${programPrefix}ovn-nbctl`, '--timeout=20', ...args),
  );
  const workloadNodes = [...new Set(placedWorkloads.map(({ workload }) => workload.node))];
  const connectWorkloadChains = workloadNodes.map((node) =>
    placedWorkloads
      .filter(({ workload }) => workload.node === node)
      .flatMap(({ workload }) => [
        ...buildPlugCommands(request, programPrefix, workload),
        waitUntilInstalledCommand(programPrefix, workload),
      ]),
  );
  // Only a new lab, which has no view yet, is tested with pings. In any other, the user may have added ACLs, and a
  // failed ping would roll back the run.
  const isNewLab = view === null;
  return [
    commandsStep('example', 'Create the example network', [networkCommands], {
      timeout: 90_000,
      isTemporaryRefusal: hasNoLeader,
    }),
    commandsStep('example-workloads', 'Connect its workloads', connectWorkloadChains, { timeout: 90_000 }),
    ...(isNewLab ? [buildPingStep(nodeAt(0), placedWorkloads)] : []),
  ];
}

function placeWorkloads(nodeAt: (index: number) => string): readonly PlacedWorkload[] {
  return workloads.map(({ name, switchName, lastAddressByte, nodeIndex }) => {
    const address = `${subnetPrefixes[switchName]}.${lastAddressByte}`;
    const workload: Workload = {
      name,
      node: nodeAt(nodeIndex),
      mac: deriveMacAddress(address),
      address: `${address}/24`,
      gateway: `${subnetPrefixes[switchName]}.1`,
    };
    return { switchName, workload };
  });
}

/** Returns the arguments for each call of ovn-nbctl: the router, each switch, the gateway with NAT, and the ACLs. */
function listNetworkTransactions(
  placedWorkloads: readonly PlacedWorkload[],
  gatewayNodes: readonly string[],
): readonly (readonly string[])[] {
  const routerArgs = ['--may-exist', 'lr-add', 'edge'];
  const argsOfEachSwitch = (['web', 'db', 'public'] as const).map((name) => [
    ...buildRoutedSwitchArgs(name),
    ...placedWorkloads
      .filter(({ switchName }) => switchName === name)
      .flatMap(({ workload }) => buildLogicalPortArgs(name, workload)),
  ]);
  const gatewayArgs = [
    ...gatewayNodes.flatMap((node, index) => {
      const priority = 30 - 10 * index;
      return toCommandArgs(`lrp-set-gateway-chassis edge-public ${node} ${priority}`);
    }),
    ...toCommandArgs(`--may-exist lr-nat-add edge snat ${subnetPrefixes.public}.1 ${subnetPrefixes.web}.0/24`),
  ];
  const aclArgs = [
    ...buildAclArgs('db-postgres', 1002, `ip4.src == ${subnetPrefixes.web}.0/24 && tcp.dst == 5432`, 'allow-related'),
    ...buildAclArgs('db-ping', 1002, 'icmp4', 'allow-related'),
    ...buildAclArgs('db-default', 1001, 'ip', 'drop'),
  ];
  return [routerArgs, ...argsOfEachSwitch, gatewayArgs, aclArgs];
}

/**
 * Builds the step in which `web-1` pings its router and the workloads of the other switches. Workloads on its own node
 * are skipped, because such a ping would not leave the node's kernel.
 * @param node the node of `web-1`
 */
function buildPingStep(node: string, placedWorkloads: readonly PlacedWorkload[]): Step {
  const targets = placedWorkloads.filter(({ switchName, workload }) => switchName !== 'web' && workload.node !== node);
  const addresses = [`${subnetPrefixes.web}.1`, ...targets.map(({ workload }) => stripPrefixLength(workload.address))];
  const pings = addresses.map((address) =>
    nodeCommand(node, 'ping', '-q', '-c', '1', '-i', '0.05', '-w', '30', '-I', 'web-1', address),
  );
  // The first ARP request of a new port can be lost, and the kernel would only repeat it after a second.
  const commands = withQuickArp(node, 'web-1', /* timeoutSeconds */ 30, pings);
  return commandsStep('example-packet', 'Ping through its router', [commands], { timeout: 100_000 });
}

/** Returns the arguments of ovn-nbctl that create a switch, and connect it to the router `edge`. */
function buildRoutedSwitchArgs(name: Switch): readonly string[] {
  const address = `${subnetPrefixes[name]}.1`;
  return [
    `--may-exist ls-add ${name}`,
    `--may-exist lrp-add edge edge-${name} ${deriveMacAddress(address)} ${address}/24`,
    `--may-exist lsp-add ${name} ${name}-edge`,
    `lsp-set-type ${name}-edge router`,
    `lsp-set-addresses ${name}-edge router`,
    `lsp-set-options ${name}-edge router-port=edge-${name}`,
  ].flatMap(toCommandArgs);
}

/** Returns the arguments that add an ACL for packets to the database workload. */
const buildAclArgs = (name: string, priority: number, match: string, action: string) => [
  ...toCommandArgs(`--may-exist --name=${name} acl-add db to-lport ${priority}`),
  `outport == "db-1" && ${match}`,
  action,
];
