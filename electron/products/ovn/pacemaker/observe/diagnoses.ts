import { listSubjects, type Warning } from '../../../../../shared/model/warning.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { getFailedResourceId, type CrmMon, type ResourceInstance } from './crm-mon.ts';
import { describeFencingEvent, getFencer } from './fence-history.ts';
import { findResourceNeeds } from './needed-resources.ts';
import { chooseBestReport, groupInstancesByResource } from './node-reports.ts';
import type { PacemakerWarningFacts } from './warning-facts.ts';

/** Longer than a transition of Pacemaker, and than the delay of the warnings that would know a cause. */
const debounceMs = 6000;

const code = 'product/diagnosis';

/**
 * Passes on what `crm_mon` and `corosync-cfgtool` rate as abnormal, and no other warning covers.
 * @param otherWarnings the warnings that are shown anyway
 */
export function listPacemakerDiagnoses(
  facts: PacemakerWarningFacts,
  otherWarnings: readonly Warning[],
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const status = chooseBestReport(facts.reports)?.clusterView?.pacemaker;
  if (status?.hasQuorum !== true) return [];
  const faults = otherWarnings.filter(({ informational }) => informational !== true);
  const isCovered = ({ node }: Warning) => faults.some((fault) => fault.node === node);
  const namedResources = otherWarnings.flatMap(listSubjects);
  return [
    ...listBrokenLinks(facts),
    ...[...listUnhealthyNodes(status), ...listFailCounts(status), ...listFailedFencings(status)].filter(
      (warning) => !isCovered(warning),
    ),
    // Many faults of the cluster, such as maintenance mode, show on every resource.
    ...(faults.length > 0 ? [] : listResourceStates(facts, status, namedResources)),
  ].filter(({ message }) => hasPersisted(message, debounceMs));
}

/** Reports each link that is disconnected between members of one partition, which therefore use another link. */
function listBrokenLinks({ reports, nodePowers }: PacemakerWarningFacts): readonly Warning[] {
  const pairsByLink = new Map<string, readonly (readonly string[])[]>();
  for (const { node, answers, cut, clusterView } of reports) {
    const links = answers && !cut ? (clusterView?.corosyncLinks?.links ?? []) : [];
    for (const link of links.length > 1 ? links : [])
      for (const { id } of link.nodes.filter(({ state }) => state === 'disconnected')) {
        const peer = clusterView?.corosync?.members.find((member) => member.id === id)?.name;
        const isPeerUp = nodePowers.some((one) => one.node === peer && one.state === 'running');
        const pairs = pairsByLink.get(link.id) ?? [];
        if (peer !== undefined && isPeerUp && !pairs.some((pair) => pair.includes(node) && pair.includes(peer)))
          pairsByLink.set(link.id, [...pairs, [node, peer]]);
      }
  }
  return [...pairsByLink].map(([id, pairs]): Warning => {
    const nodes = [...new Set(pairs.flat())].toSorted();
    const [suspect, otherSuspect] = nodes.filter((node) => pairs.every((pair) => pair.includes(node)));
    return {
      code,
      message: `Corosync calls link ${id} disconnected between ${pairs.map((pair) => formatList(pair)).join(', and ')}.`,
      fix: `The cluster uses its other links. Check the network of this one: \`corosync-cfgtool -s\``,
      ...(suspect !== undefined && otherSuspect === undefined && { node: suspect }),
      subjects: nodes,
    };
  });
}

const listUnhealthyNodes = ({ nodes }: CrmMon): readonly Warning[] =>
  nodes
    .filter(({ online, health }) => online && health !== undefined)
    .map(({ name, health = '' }) => ({
      code,
      message: `Pacemaker says that the health of ${name} is ${health.toUpperCase()}.`,
      fix: `Its attributes that begin with #health say why: \`cibadmin --query --scope status | grep '#health'\``,
      node: name,
    }));

/** Reports the fail counts whose failed action is no longer listed. They still count towards the threshold. */
const listFailCounts = ({ failureHistories, failedActions }: CrmMon): readonly Warning[] =>
  failureHistories
    .filter(({ failCount }) => failCount > 0)
    .filter(({ node, resource }) =>
      failedActions.every((action) => action.node !== node || getFailedResourceId(action) !== resource),
    )
    .map(({ node, resource, failCount }) => ({
      code,
      message: `Pacemaker has the fail count ${failCount} for ${resource} on ${node}.`,
      fix: `To reset it: \`pcs resource cleanup ${resource}\``,
      node,
      subjects: [resource],
      informational: true,
    }));

/** Reports the last fencing of an online node if it has failed. For a node that is lost, that is `fencing/failed`. */
const listFailedFencings = ({ nodes, fencingEvents }: CrmMon): readonly Warning[] =>
  nodes.flatMap(({ name, status }): readonly Warning[] => {
    const event = fencingEvents.find(({ target }) => target === name);
    if (event?.status !== 'failed' || status !== 'online') return [];
    return [
      {
        code,
        message: `Pacemaker lists a failed fencing action: ${describeFencingEvent(event)}.`,
        fix: `Check the fence device. To clear the entry: \`pcs stonith history cleanup ${name}\``,
        ...(event.reason !== '' && { quote: { node: getFencer(event), text: event.reason } }),
        node: name,
        informational: true,
      },
    ];
  });

function listResourceStates(
  facts: PacemakerWarningFacts,
  { instances }: CrmMon,
  namedResources: readonly string[],
): readonly Warning[] {
  return [...groupInstancesByResource(instances)].flatMap(([id, group]): readonly Warning[] => {
    const state = findAbnormalState(group);
    if (state === null || namedResources.includes(id)) return [];
    const isNeeded = findResourceNeeds(facts).isNeeded(id);
    return [
      {
        code,
        message: `Pacemaker lists ${id} as ${state}.${isNeeded ? '' : ` OVN does not depend on ${id}.`}`,
        fix: `Pacemaker's reasons: \`crm_resource --why --resource ${id}\``,
        subjects: [id],
        ...(!isNeeded && { informational: true }),
      },
    ];
  });
}

/** Returns the word with which `crm_mon` marks a resource that is not as configured, or that it would not repair. */
function findAbnormalState(instances: readonly ResourceInstance[]): string | null {
  if (instances.some(({ failed }) => failed)) return 'FAILED';
  if (instances.some(({ blocked }) => blocked)) return 'blocked';
  if (instances.some(({ managed }) => !managed)) return 'unmanaged';
  return instances.every(({ role, targetRole }) => role === 'Stopped' && targetRole !== 'Stopped') ? 'Stopped' : null;
}
