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

/** The time after its start during which a node may still be connecting its port. */
const startupGraceMs = 10_000;

/** The logical switch that a deploy creates, with a port `vmK` for each node-K. */
const demoSwitch = 'ls0';

/**
 * Marks as unfinished, with a warning, the members whose workload port is not connected because the run that added them
 * was interrupted. Finishing the lab connects the port.
 */
export function addUnfinishedMembers(
  observations: Observations,
  { request, nodes, now }: Pick<ObservedLab, 'request' | 'nodes' | 'now'>,
): Observations {
  const unfinished = listNodesWithoutPort(observations.logical ?? null, nodes.all, request, now());
  if (unfinished.length === 0) return observations;
  return {
    ...observations,
    unfinished: new Set(unfinished),
    warnings: [...observations.warnings, ...unfinished.map((node) => unboundPortWarning(request.name, node))],
  };
}

/**
 * Lists the running nodes that have a chassis but no connected workload port. Both databases must respond, because
 * earlier responses may be stale. If the user has replaced the demo switch, no workload ports are expected.
 */
function listNodesWithoutPort(
  logical: LogicalView | null,
  nodes: readonly FoundNode[],
  request: LabRequest,
  now: Millis,
): readonly string[] {
  if (request.settings['demo'] !== true || logical === null || !logical.nb.answers || !logical.sb.answers) return [];
  const { switches, chassis, ports } = logical;
  const isDemoReplaced = switches.length > 0 && !switches.some(({ name }) => name === demoSwitch);
  if (isDemoReplaced) return [];
  const chassisNames = new Set(chassis.flatMap(({ name, hostname }) => [name, hostname]));
  const boundPortNames = new Set(ports.filter(({ node }) => node !== null).map(({ name }) => name));
  return nodes
    .filter((node) => node.state === 'running' && now - (node.since ?? 0) >= startupGraceMs)
    .filter((node) => listDetachedAddresses(node).length === 0)
    .map(({ node }) => node)
    .filter((node) => chassisNames.has(node) && !boundPortNames.has(getDemoPortName(node)));
}

const unboundPortWarning = (lab: string, node: string): Warning => ({
  code: 'port/unbound',
  unfinished: true,
  message: `${node} is a member, but its workload port ${getDemoPortName(node)} is not connected.`,
  ...advise(lab, '', { do: 'finish' }),
  node,
});

/** The warning for a node whose deploy was interrupted before there was a cluster. */
export const unformedWarning = (lab: string, node: string): Warning => ({
  code: 'node/not-a-member',
  unfinished: true,
  message: `The database servers of ${node} were never started.`,
  ...advise(lab, '', { do: 'finish' }),
  node,
});
