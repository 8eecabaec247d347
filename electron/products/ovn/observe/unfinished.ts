import type { LogicalView } from '../../../../shared/model/logical-view.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { listDetachedAddresses } from '../../../engines/nodes/addresses.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { getDemoPortName } from '../workloads/demo-ports.ts';

/** How long after its start a node may still be connecting its workload port. */
const startupGraceMs = 10_000;

/** The logical switch that a deploy creates, with a port `vmK` for each node-K. */
const demoSwitchName = 'ls0';

/**
 * Finds the members whose workload port is not connected, because the run that added them was interrupted. Marks them
 * as unfinished, and adds a warning for each. `quorate finish` connects the port.
 */
export function addUnfinishedMembers(
  observations: Observations,
  { request, nodes, now }: Pick<ObservedLab, 'request' | 'nodes' | 'now'>,
): Observations {
  const unfinishedNodes = listNodesWithoutPort(observations.logical ?? null, nodes.all, request, now())
    // A chassis that does not work releases its ports, and its repair binds them again.
    .filter((node) => !observations.warnings.some((one) => one.node === node && one.code === 'chassis/not-working'));
  if (unfinishedNodes.length === 0) return observations;
  return {
    ...observations,
    unfinishedMembers: new Set(unfinishedNodes),
    warnings: [...observations.warnings, ...unfinishedNodes.map((node) => buildUnboundPortWarning(request.name, node))],
  };
}

/**
 * Lists the running nodes that have a chassis but no connected workload port. Nodes that have just started or are cut
 * are left out. The list is empty if the lab has no demo network, or if a database does not respond, since its earlier
 * responses may be stale.
 */
function listNodesWithoutPort(
  logical: LogicalView | null,
  nodes: readonly FoundNode[],
  request: LabRequest,
  now: Millis,
): readonly string[] {
  if (request.settings['demo'] !== true || logical === null || !logical.nb.answers || !logical.sb.answers) return [];
  const { switches, chassis, ports } = logical;
  const isDemoReplaced = switches.length > 0 && !switches.some(({ name }) => name === demoSwitchName);
  if (isDemoReplaced) return [];
  const chassisNames = new Set(chassis.flatMap(({ name, hostname }) => [name, hostname]));
  const boundPortNames = new Set(ports.filter(({ node }) => node !== null).map(({ name }) => name));
  return nodes
    .filter((node) => node.state === 'running' && now - (node.since ?? 0) >= startupGraceMs)
    .filter((node) => listDetachedAddresses(node).length === 0)
    .map(({ node }) => node)
    .filter((node) => chassisNames.has(node) && !boundPortNames.has(getDemoPortName(node)));
}

const buildUnboundPortWarning = (lab: string, node: string): Warning => ({
  code: 'port/unbound',
  unfinished: true,
  message: `${node} is a member, but its workload port ${getDemoPortName(node)} is not connected.`,
  ...advise(lab, '', { do: 'finish' }),
  node,
});

/** The warning for a node whose deploy was interrupted before there was a cluster. */
export const buildUnformedWarning = (lab: string, node: string): Warning => ({
  code: 'node/not-a-member',
  unfinished: true,
  message: `The database servers of ${node} were never started.`,
  ...advise(lab, '', { do: 'finish' }),
  node,
});
