import type { EntityView, EntityFact, FactId } from '../../../../../shared/model/entity.ts';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import type { Cib } from './cib.ts';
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

/**
 * Converts the nodes' reports into entities, the objects that Quorate displays: one for each Pacemaker resource,
 * including the virtual IP address. An entity has a state, the nodes that it is `on`, and *facts*, which are labelled
 * lines of detail.
 * @param reasons the configuration (CIB) and scores that explain the placement; null until they have been read, which
 *   happens after each change
 * @param lastCib the previous configuration. It supplies the address while `reasons` is null
 */
export function buildPacemakerEntities(
  reports: readonly NodeReport[],
  reasons: PlacementInputs | null,
  lastCib: Cib | null = null,
): readonly EntityView[] {
  const mon = chooseBestReport(reports)?.clusterView?.pacemaker ?? null;
  if (mon === null) return storedEntities(reports);
  const roles = listReportedRoles(reports);
  return [...groupInstancesByResource(mon.instances)].map(([resource, instances]) => {
    const [firstInstance] = instances;
    const agent = firstInstance?.agent ?? '';
    const configured = (reasons?.cib ?? lastCib)?.resources.find(({ id }) => id === resource);
    const ip = configured?.parameters['ip'];
    const resourceRoles = roles.filter((one) => one.resource === resource);
    const primaryPlacement =
      resourceRoles.find(({ role }) => role === 'Promoted') ?? resourceRoles.find(({ role }) => role === 'Started');
    const { cib, scores } = reasons ?? { cib: null, scores: null };
    const placementExplanation =
      primaryPlacement === undefined || cib === null || scores === null
        ? null
        : explainResourcePlacement(resource, primaryPlacement.node, { cib, scores, mon });
    const failures = mon.failures.filter(({ key }) => key.startsWith(`${resource}_`));
    return {
      kind: agent.endsWith(':IPaddr2') ? 'address' : 'resource',
      name: resource,
      command: formatShellLine(['pcs', 'resource', 'config', resource]),
      state: getResourceState(resourceRoles),
      pending: resourceRoles.length === 0,
      on:
        ip === undefined
          ? resourceRoles.map(({ node, role }) => ({ node, state: role }))
          : listAddressHolders(reports, resourceRoles, ip),
      facts: [
        ...fact('Address', ip, 'address'),
        ...fact('Agent', agent),
        ...fact('Clone', firstInstance?.clone ?? undefined, 'clone'),
        ...explanatoryFact('Why here', placementExplanation ?? undefined, 'placement'),
        ...describeConstraints(cib, [resource, firstInstance?.clone]),
        ...explanatoryFact(
          'Fail count',
          mon.history
            .filter((one) => one.resource === resource && one.failCount > 0)
            .map(({ node, failCount, blocked }) => `${blocked ? 'blocked after a failure' : failCount} on ${node}`)
            .join(', '),
        ),
        ...explanatoryFact(
          'Failed',
          failures
            .map(({ task, node, result, reason, at }) => {
              const why = reason === '' ? '' : ` (${reason})`;
              return `${task} on ${node}: ${result}${why} at ${at}`;
            })
            .join('; '),
        ),
        ...(firstInstance?.managed === false ? [{ label: 'Managed', value: 'no' }] : []),
      ],
    };
  });
}

/**
 * Returns the resources in the configuration on disk, for when Pacemaker responds on no node. If it does not run at
 * all, they are stopped. If it runs but does not respond, their state is unknown.
 */
function storedEntities(reports: readonly NodeReport[]): readonly EntityView[] {
  const isUnresponsive = listUnresponsivePacemakers(reports).length > 0;
  const stored = reports.flatMap(({ answers, clusterView }) =>
    answers && clusterView !== null ? (clusterView.storedCib ?? []) : [],
  );
  // The nodes' copies can differ, so the most complete one is used.
  const countEntries = ({ resources, constraints }: Cib) => resources.length + constraints.length;
  const [cib] = stored.toSorted((a, b) => countEntries(b) - countEntries(a));
  return (cib?.resources ?? []).map(({ id, clone, agent, parameters }) => ({
    kind: agent.endsWith(':IPaddr2') ? 'address' : 'resource',
    name: id,
    state: isUnresponsive ? 'unknown' : 'Stopped',
    pending: !isUnresponsive,
    on: [],
    facts: [
      ...fact('Address', parameters['ip'], 'address'),
      ...fact('Agent', agent),
      ...fact('Clone', clone ?? undefined, 'clone'),
      ...describeConstraints(cib, [id, clone]),
    ],
  }));
}

/**
 * Returns one fact that lists all constraints on a resource and its clone. The fact's `parts` name the resources that
 * it waits for, and is colocated with.
 */
function describeConstraints(
  cib: Cib | null | undefined,
  names: readonly (string | null | undefined)[],
): readonly EntityFact[] {
  const constraints = (cib?.constraints ?? []).filter(({ resources }) => resources.some((id) => names.includes(id)));
  // In a colocation, the first resource depends on the second. In an order, the second depends on the first.
  const dependencies = constraints.flatMap(({ relation, resources: [first = '', second = ''] }) => {
    const [subject, other] = relation === 'colocated' ? [first, second] : [second, first];
    return relation !== undefined && names.includes(subject) ? [[relation, other] as const] : [];
  });
  const line = constraints.map(({ text }) => text).join('; ');
  return explanatoryFact('Constraints', line, 'constraints').map((one) => ({
    ...one,
    parts: Object.fromEntries(dependencies),
  }));
}

/** Returns a list with one fact, or an empty list if there is no value. */
const fact = (label: string, value: string | undefined, id?: FactId): readonly EntityFact[] =>
  value === undefined || value === '' ? [] : [{ ...(id === undefined ? {} : { id }), label, value }];

/** Like {@link fact}, but marks the fact as an explanation. */
const explanatoryFact = (label: string, value: string | undefined, id?: FactId): readonly EntityFact[] =>
  fact(label, value, id).map((one) => ({ ...one, explains: true }));

/**
 * Returns the state of a resource: `Promoted` if any instance is, else `Started` if any is, and `Stopped` if it has no
 * instance.
 */
function getResourceState(reported: readonly ReportedRole[]): string {
  const roles = reported.map(({ role }) => role);
  return roles.find((role) => role === 'Promoted') ?? roles.find((role) => role === 'Started') ?? roles[0] ?? 'Stopped';
}

/** Lists the nodes that have the address on an interface, and those that should have it according to Pacemaker. */
function listAddressHolders(
  reports: readonly NodeReport[],
  roles: readonly ReportedRole[],
  ip: string,
): EntityView['on'] {
  return reports.flatMap((report) => {
    const reported = roles.find(({ node }) => node === report.node);
    const hasAddress = report.answers && report.clusterView?.addresses.includes(ip) === true;
    if (reported === undefined && !hasAddress) return [];
    const isAddressMissing = reported !== undefined && report.answers && !hasAddress;
    let state = 'has the address';
    if (reported !== undefined) state = isAddressMissing ? `${reported.role}, not on an interface` : reported.role;
    return [
      {
        node: report.node,
        state,
        ...(isAddressMissing ? { absent: true as const } : {}),
      },
    ];
  });
}
