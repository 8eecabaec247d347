import type { NodeCommand } from '../../../core/steps/step.ts';
import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { OvnNodeAddresses } from '../info.ts';

type NumberedNode = Pick<OvnNodeAddresses, 'number'>;

/** Returns the name of a node's demo workload port, e.g. `vm2` for node-2. */
export const getDemoPortName = (node: string): string => node.replace('node-', 'vm');

/**
 * Builds a command that waits until ovn-controller on this node has bound its workload port and installed the flows.
 */
export function buildWaitForPortCommand(node: string, timeoutSeconds = 60): NodeCommand {
  return nodeCommand(
    node,
    'ovs-vsctl',
    `--timeout=${timeoutSeconds}`,
    'wait-until',
    'interface',
    getDemoPortName(node),
    ovnInstalledCondition,
  );
}

/** The last argument of {@link buildWaitForPortCommand}: the condition that it waits for. */
export const ovnInstalledCondition = 'external-ids:ovn-installed=true';

/**
 * Returns the arguments of `ovs-vsctl` that add the internal port `vmK` of node-K. At each start, the node gives the
 * port the IP address in `quorate-address`.
 */
export function buildDemoInterfaceArgs(labNode: NumberedNode): readonly string[] {
  const port = `vm${labNode.number}`;
  return [
    ...splitArgs(`-- --may-exist add-port br-int ${port} -- set interface ${port} type=internal`),
    `mac="${getWorkloadMac(labNode)}"`,
    `external-ids:iface-id=${port}`,
    `external-ids:quorate-address=10.0.0.${labNode.number}/24`,
  ];
}

/**
 * Returns the arguments of `ovn-nbctl` that create the logical switch ls0 with the ports of these nodes, if they do not
 * exist.
 */
export function buildDemoSwitchArgs(labNodes: readonly NumberedNode[]): readonly string[] {
  return [
    ...splitArgs('--may-exist ls-add ls0'),
    ...labNodes.flatMap((labNode) => [
      ...splitArgs(`-- --may-exist lsp-add ls0 vm${labNode.number} -- lsp-set-addresses vm${labNode.number}`),
      `${getWorkloadMac(labNode)} 10.0.0.${labNode.number}`,
    ]),
  ];
}

const getWorkloadMac = (labNode: NumberedNode) => `02:00:00:00:00:${String(labNode.number).padStart(2, '0')}`;

const splitArgs = (line: string) => line.split(' ');
