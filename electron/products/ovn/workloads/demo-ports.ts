import type { NodeCommand } from '../../../core/steps/step.ts';
import { on } from '../../../core/recipes/commands.ts';
import type { OvnPlace } from '../info.ts';

type Numbered = Pick<OvnPlace, 'number'>;

/** Name of the workload port of a node. */
export const portOf = (node: string): string => node.replace('node-', 'vm');

/** Waits until ovn-controller on this node has bound its workload port and installed the flows. */
export function waitForPort(node: string, seconds = 60): NodeCommand {
  return on(node, 'ovs-vsctl', `--timeout=${seconds}`, 'wait-until', 'interface', portOf(node), installed);
}

/** The last word of {@link waitForPort}. */
export const installed = 'external-ids:ovn-installed=true';

/** The internal port `vmK` of node-K. The node sets its address at each start. */
export function workloadPort(place: Numbered): readonly string[] {
  const port = `vm${place.number}`;
  return [
    ...words(`-- --may-exist add-port br-int ${port} -- set interface ${port} type=internal`),
    `mac="${workloadMac(place)}"`,
    `external-ids:iface-id=${port}`,
    `external-ids:quorate-address=10.0.0.${place.number}/24`,
  ];
}

/** Creates the logical switch ls0 with the ports of these nodes, if they do not exist. */
export function logicalPorts(places: readonly Numbered[]): readonly string[] {
  return [
    ...words('--may-exist ls-add ls0'),
    ...places.flatMap((place) => [
      ...words(`-- --may-exist lsp-add ls0 vm${place.number} -- lsp-set-addresses vm${place.number}`),
      `${workloadMac(place)} 10.0.0.${place.number}`,
    ]),
  ];
}

const workloadMac = (place: Numbered) => `02:00:00:00:00:${String(place.number).padStart(2, '0')}`;

const words = (line: string) => line.split(' ');
