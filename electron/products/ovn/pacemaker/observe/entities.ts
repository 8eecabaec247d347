import type { EntityView, EntityFact, FactId } from '../../../../../shared/model/entity.ts';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import type { Cib } from './cib.ts';
import { isFenceAgent, type CrmMon } from './crm-mon.ts';
import { formatFenceHistory } from './fence-history.ts';
import {
  groupInstancesByResource,
  listReportedRoles,
  listUnresponsivePacemakers,
  chooseBestReport,
  type ReportedRole,
  type NodeReport,
} from './node-reports.ts';
import type { PlacementInputs } from './node-cluster-view.ts';
import { explainResourcePlacement } from './placement.ts';
import { buildParametersFact } from '../agent-parameters.ts';

/**
 * Converts the nodes' reports into entities, the objects that Quorate displays: one for each Pacemaker resource,
 * including the virtual IP address. An entity's `on` lists the nodes that have it, `pending` means that it is defined
 * but runs nowhere, and its `facts` are labelled lines of detail.
 * @param placementInputs the configuration (CIB) and scores that explain why a resource runs where it does. Null while
 *   they are read again after a change
 * @param lastCib the previous configuration, which supplies the IP address meanwhile
 */
export function buildPacemakerEntities(
  reports: readonly NodeReport[],
  placementInputs: PlacementInputs | null,
  lastCib: Cib | null = null,
): readonly EntityView[] {
  const clusterStatus = chooseBestReport(reports)?.clusterView?.pacemaker ?? null;
  if (clusterStatus === null) return buildEntitiesFromDisk(reports);
  const roles = listReportedRoles(reports);
  return [...groupInstancesByResource(clusterStatus.instances)].map(([resource, instances]) => {
    // A resource that runs on several nodes is wrapped in a *clone*, and has one instance for each. All instances share
    // the agent (the script that controls the resource) and the clone.
    const [firstInstance] = instances;
    const agent = firstInstance?.agent ?? '';
    const resourceConfig = (placementInputs?.cib ?? lastCib)?.resources.find(({ id }) => id === resource);
    const ip = resourceConfig?.parameters['ip'];
    const resourceRoles = roles.filter((role) => role.resource === resource);
    // Every node can use a fence device. The one on which it is started only monitors it.
    const placementExplanation = isFenceAgent(agent)
      ? null
      : explainPlacement(resource, resourceRoles, placementInputs, clusterStatus);
    return {
      kind: getEntityKind(agent),
      name: resource,
      command: formatShellLine(['pcs', 'resource', 'config', resource]),
      state: getResourceState(resourceRoles),
      pending: resourceRoles.length === 0,
      on:
        ip === undefined
          ? resourceRoles.map(({ node, role }) => ({ node, state: role }))
          : listAddressHolders(reports, resourceRoles, ip),
      facts: [
        ...buildFact('Address', ip, 'address'),
        ...buildFact('Agent', agent),
        ...buildFact('Clone', firstInstance?.clone ?? undefined, 'clone'),
        ...buildParametersFact(resourceConfig?.parameters),
        ...buildExplanatoryFact('Why here', placementExplanation ?? undefined, 'placement'),
        ...buildConstraintsFact(placementInputs?.cib, [resource, firstInstance?.clone]),
        ...buildExplanatoryFact('Fail count', formatFailCounts(resource, clusterStatus)),
        ...buildExplanatoryFact('Failed', formatFailedActions(resource, clusterStatus)),
        ...(isFenceAgent(agent)
          ? buildExplanatoryFact('History', formatFenceHistory(clusterStatus.fencingEvents))
          : []),
        ...(firstInstance?.managed === false ? [{ label: 'Managed', value: 'no' }] : []),
      ],
    };
  });
}

/** A resource with the agent `IPaddr2` is a virtual IP address. */
const getEntityKind = (agent: string): string => (agent.endsWith(':IPaddr2') ? 'address' : 'resource');

/**
 * Explains why a resource is promoted on its node or, if it is promoted nowhere, why it is started there. Returns null
 * if it is neither, or if the configuration or the scores are not known.
 */
function explainPlacement(
  resource: string,
  resourceRoles: readonly ReportedRole[],
  placementInputs: PlacementInputs | null,
  clusterStatus: CrmMon,
): string | null {
  const host =
    resourceRoles.find(({ role }) => role === 'Promoted') ?? resourceRoles.find(({ role }) => role === 'Started');
  const { cib, scores } = placementInputs ?? { cib: null, scores: null };
  if (host === undefined || cib === null || scores === null) return null;
  return explainResourcePlacement(resource, host.node, { cib, scores, status: clusterStatus });
}

/** Formats how often a resource has failed on each node, e.g. `2 on node-1, blocked after a failure on node-3`. */
function formatFailCounts(resource: string, { failureHistories }: CrmMon): string {
  return failureHistories
    .filter((entry) => entry.resource === resource && entry.failCount > 0)
    .map(
      ({ node, failCount, hasReachedThreshold }) =>
        `${hasReachedThreshold ? 'blocked after a failure' : failCount} on ${node}`,
    )
    .join(', ');
}

/** Formats the failed operations of a resource, such as a start. An operation's key begins with the resource's name. */
function formatFailedActions(resource: string, { failedActions }: CrmMon): string {
  return failedActions
    .filter(({ operationKey }) => operationKey.startsWith(`${resource}_`))
    .map(({ actionName, node, result, reason, at }) => {
      const reasonSuffix = reason === '' ? '' : ` (${reason})`;
      return `${actionName} on ${node}: ${result}${reasonSuffix} at ${at}`;
    })
    .join('; ');
}

/**
 * Builds the entities from the configuration on disk, for when Pacemaker responds on no node. If it does not run at
 * all, the resources are stopped. If it runs but does not respond, their state is unknown.
 */
function buildEntitiesFromDisk(reports: readonly NodeReport[]): readonly EntityView[] {
  const isUnresponsive = listUnresponsivePacemakers(reports).length > 0;
  const storedCibs = reports.flatMap(({ answers, clusterView }) =>
    answers && clusterView !== null ? (clusterView.storedCib ?? []) : [],
  );
  // The nodes' configurations can differ, so the most complete one is used.
  const countEntries = ({ resources, constraints }: Cib) => resources.length + constraints.length;
  const [cib] = storedCibs.toSorted((a, b) => countEntries(b) - countEntries(a));
  return (cib?.resources ?? []).map(({ id, clone, agent, parameters }) => ({
    kind: getEntityKind(agent),
    name: id,
    state: isUnresponsive ? 'unknown' : 'Stopped',
    pending: !isUnresponsive,
    on: [],
    facts: [
      ...buildFact('Address', parameters['ip'], 'address'),
      ...buildFact('Agent', agent),
      ...buildFact('Clone', clone ?? undefined, 'clone'),
      ...buildParametersFact(parameters),
      ...buildConstraintsFact(cib, [id, clone]),
    ],
  }));
}

/**
 * Returns one fact that lists all constraints on a resource and its clone. The fact's `parts` map each relation (order
 * or colocation) to the resource that this one depends on.
 */
function buildConstraintsFact(
  cib: Cib | null | undefined,
  resourceAndCloneIds: readonly (string | null | undefined)[],
): readonly EntityFact[] {
  const constraints = (cib?.constraints ?? []).filter(({ resources }) =>
    resources.some((id) => resourceAndCloneIds.includes(id)),
  );
  // In a colocation, the first resource depends on the second. In an order, the second depends on the first.
  const dependencies = constraints.flatMap(({ relation, resources: [first = '', second = ''] }) => {
    const [dependent, dependency] = relation === 'colocated' ? [first, second] : [second, first];
    return relation !== undefined && resourceAndCloneIds.includes(dependent) ? [[relation, dependency] as const] : [];
  });
  const constraintsText = constraints.map(({ text }) => text).join('; ');
  return buildExplanatoryFact('Constraints', constraintsText, 'constraints').map((fact) => ({
    ...fact,
    parts: Object.fromEntries(dependencies),
  }));
}

/** Returns a list with one fact, or an empty list if there is no value. */
const buildFact = (label: string, value: string | undefined, id?: FactId): readonly EntityFact[] =>
  value === undefined || value === '' ? [] : [{ ...(id === undefined ? {} : { id }), label, value }];

/**
 * Like {@link buildFact}, for a fact that says why a resource is where it is, or what went wrong. `quorate inspect`
 * prints such facts.
 */
const buildExplanatoryFact = (label: string, value: string | undefined, id?: FactId): readonly EntityFact[] =>
  buildFact(label, value, id).map((fact) => ({ ...fact, explains: true }));

/**
 * Returns `Promoted` if any instance of a resource is, else `Started` if any is, else the role of the first instance.
 * Without instances, it returns `Stopped`.
 */
function getResourceState(reportedRoles: readonly ReportedRole[]): string {
  const roles = reportedRoles.map(({ role }) => role);
  return roles.find((role) => role === 'Promoted') ?? roles.find((role) => role === 'Started') ?? roles[0] ?? 'Stopped';
}

/** Lists the nodes that have the address on an interface, and those that should have it according to Pacemaker. */
function listAddressHolders(
  reports: readonly NodeReport[],
  roles: readonly ReportedRole[],
  ip: string,
): EntityView['on'] {
  return reports.flatMap((report) => {
    const reportedRole = roles.find(({ node }) => node === report.node);
    const hasAddress = report.answers && report.clusterView?.addresses.includes(ip) === true;
    if (reportedRole === undefined && !hasAddress) return [];
    const isAddressMissing = reportedRole !== undefined && report.answers && !hasAddress;
    let state = 'has the address';
    if (reportedRole !== undefined)
      state = isAddressMissing ? `${reportedRole.role}, not on an interface` : reportedRole.role;
    return [
      {
        node: report.node,
        state,
        ...(isAddressMissing ? { absent: true as const } : {}),
      },
    ];
  });
}
