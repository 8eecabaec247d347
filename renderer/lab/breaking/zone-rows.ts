import Activity from '@lucide/svelte/icons/activity';
import Focus from '@lucide/svelte/icons/focus';
import OctagonX from '@lucide/svelte/icons/octagon-x';
import { planPartition } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Partition } from '../../../shared/model/link.ts';
import { listZones, type NodeGroup } from '../../../shared/model/zones.ts';
import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
import type { LinkTasks } from '../links/link-tasks.svelte.ts';
import { labWords } from '../words.ts';
import type { BreakRow, BreakRows } from './break-row.ts';
import { forecastFault } from './fault-forecast.ts';
import type { NodeTasks } from './node-tasks.svelte.ts';
import { getZoneIsolationOutlook } from './outlook.ts';
import { addIsolatedInstances } from './workload-effects.ts';

const words = labWords.break;

/** Builds the rows of the Break menu that kill a zone, isolate it, and impair its links to another zone. */
export function buildZoneRows(
  view: LabView,
  zone: NodeGroup,
  { nodeTasks, linkTasks }: { readonly nodeTasks: NodeTasks; readonly linkTasks: LinkTasks },
): BreakRows {
  const killableNodes = view.nodes
    .filter((node) => node.zone === zone.name && nodeTasks.listAllowedActions(node).includes('kill'))
    .map(({ name }) => name);
  const { outlook, sentences } = forecastFault(view, { kind: 'kill', nodes: killableNodes });
  const killRow: BreakRow = {
    id: 'kill',
    title: words.withEllipsis(words.titles.kill),
    icon: OctagonX,
    outlook,
    listDetails: () => [words.zone.killExplanation(killableNodes), ...sentences],
    run: () => void nodeTasks.killZone({ ...zone, nodes: killableNodes }),
  };
  const isolation: Partition = { shape: 'groups', groups: [[...zone.nodes]] };
  const isolationForecast = addIsolatedInstances(view, zone.nodes, getZoneIsolationOutlook(view, zone));
  const isolateRow: BreakRow = {
    id: 'isolate',
    title: words.isolate,
    icon: Focus,
    outlook: isolationForecast.outlook,
    listDetails: () => [
      words.zone.isolateExplanation,
      ...forecastLinkFaults(view, planPartition(view, isolation).links, 'partition'),
      ...isolationForecast.sentences,
    ],
    run: () => linkTasks.openPartitionDialog(isolation),
  };
  const otherZones = listZones(view.nodes).filter(({ name }) => name !== zone.name);
  const linkRow: BreakRow = {
    id: 'link',
    title: words.zone.link,
    icon: Activity,
    outlook: { text: words.linkKinds },
    listDetails: () => [words.zone.linkExplanation],
    items: otherZones.map((other) => ({
      id: other.name,
      title: other.name,
      run: () => linkTasks.editZoneLinks(zone, other),
    })),
  };
  const hasOtherMembers = view.nodes.some((node) => node.auxiliary === undefined && node.zone !== zone.name);
  return {
    node: [killRow],
    links: [...(hasOtherMembers ? [isolateRow] : []), ...(otherZones.length > 0 ? [linkRow] : [])],
  };
}
