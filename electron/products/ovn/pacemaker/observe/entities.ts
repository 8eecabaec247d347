import type { EntityView, Fact, FactId } from '../../../../../shared/model/entity.ts';
import { shellLine } from '../../../../../shared/text/shell-line.ts';
import type { Cib } from './cib.ts';
import {
  byResource,
  reportedRoles,
  silentNodes,
  bestReport,
  type ReportedRole,
  type NodeReport,
} from './node-reports.ts';
import type { Reasons } from './opinion.ts';
import { placementReason } from './placement.ts';

/**
 * Pacemaker's resources and where they run, including the virtual IP address.
 * @param lastCib for the address, so that it does not disappear after each change until the reasons have arrived
 */
export function readEntities(
  all: readonly NodeReport[],
  reasons: Reasons | null,
  lastCib: Cib | null = null,
): readonly EntityView[] {
  const mon = bestReport(all)?.opinion?.pacemaker ?? null;
  if (mon === null) return storedEntities(all);
  const roles = reportedRoles(all);
  return [...byResource(mon.instances)].map(([resource, instances]) => {
    const [first] = instances;
    const agent = first?.agent ?? '';
    const configured = (reasons?.cib ?? lastCib)?.resources.find(({ id }) => id === resource);
    const ip = configured?.parameters['ip'];
    const own = roles.filter((one) => one.resource === resource);
    const where = own.find(({ role }) => role === 'Promoted') ?? own.find(({ role }) => role === 'Started');
    const { cib, scores } = reasons ?? { cib: null, scores: null };
    const why =
      where === undefined || cib === null || scores === null
        ? null
        : placementReason(resource, where.node, { cib, scores, mon });
    const failures = mon.failures.filter(({ key }) => key.startsWith(`${resource}_`));
    return {
      kind: agent.endsWith(':IPaddr2') ? 'address' : 'resource',
      name: resource,
      command: shellLine(['pcs', 'resource', 'config', resource]),
      state: stateOf(own),
      pending: own.length === 0,
      on: ip === undefined ? own.map(({ node, role }) => ({ node, state: role })) : holders(all, own, ip),
      facts: [
        ...fact('Address', ip, 'address'),
        ...fact('Agent', agent),
        ...fact('Clone', first?.clone ?? undefined, 'clone'),
        ...reason('Why here', why ?? undefined, 'placement'),
        ...constraintsOf(cib, [resource, first?.clone]),
        ...reason(
          'Fail count',
          mon.history
            .filter((one) => one.resource === resource && one.failCount > 0)
            .map(({ node, failCount, blocked }) => `${blocked ? 'blocked after a failure' : failCount} on ${node}`)
            .join(', '),
        ),
        ...reason(
          'Failed',
          failures
            .map(({ task, node, result, reason, at }) => {
              const why = reason === '' ? '' : ` (${reason})`;
              return `${task} on ${node}: ${result}${why} at ${at}`;
            })
            .join('; '),
        ),
        ...(first?.managed === false ? [{ label: 'Managed', value: 'no' }] : []),
      ],
    };
  });
}

/**
 * The resources in the configuration on disk, for when Pacemaker responds on no node. If it does not run at all, they
 * are stopped. If it runs but does not respond, their state is unknown.
 */
function storedEntities(all: readonly NodeReport[]): readonly EntityView[] {
  const isSilent = silentNodes(all).length > 0;
  const stored = all.flatMap(({ answers, opinion }) => (answers && opinion !== null ? (opinion.stored ?? []) : []));
  const weight = ({ resources, constraints }: Cib) => resources.length + constraints.length;
  const [cib] = stored.toSorted((a, b) => weight(b) - weight(a));
  return (cib?.resources ?? []).map(({ id, clone, agent, parameters }) => ({
    kind: agent.endsWith(':IPaddr2') ? 'address' : 'resource',
    name: id,
    state: isSilent ? 'unknown' : 'Stopped',
    pending: !isSilent,
    on: [],
    facts: [
      ...fact('Address', parameters['ip'], 'address'),
      ...fact('Agent', agent),
      ...fact('Clone', clone ?? undefined, 'clone'),
      ...constraintsOf(cib, [id, clone]),
    ],
  }));
}

/**
 * All constraints on a resource and its clone, in one line. Its parts name the resources that it waits for, and is kept
 * with.
 */
function constraintsOf(cib: Cib | null | undefined, names: readonly (string | null | undefined)[]): readonly Fact[] {
  const own = (cib?.constraints ?? []).filter(({ resources }) => resources.some((id) => names.includes(id)));
  const tied = own.flatMap(({ ties, resources: [first = '', second = ''] }) => {
    const [subject, other] = ties === 'colocated' ? [first, second] : [second, first];
    return ties !== undefined && names.includes(subject) ? [[ties, other] as const] : [];
  });
  const line = own.map(({ text }) => text).join('; ');
  return reason('Constraints', line, 'constraints').map((one) => ({ ...one, parts: Object.fromEntries(tied) }));
}

const fact = (label: string, value: string | undefined, id?: FactId): readonly Fact[] =>
  value === undefined || value === '' ? [] : [{ ...(id === undefined ? {} : { id }), label, value }];

const reason = (label: string, value: string | undefined, id?: FactId): readonly Fact[] =>
  fact(label, value, id).map((one) => ({ ...one, explains: true }));

/** `Promoted` if any instance is, else `Started` if any is. `Stopped` if there is none. */
function stateOf(reported: readonly ReportedRole[]): string {
  const roles = reported.map(({ role }) => role);
  return roles.find((role) => role === 'Promoted') ?? roles.find((role) => role === 'Started') ?? roles[0] ?? 'Stopped';
}

/** Nodes that have the address on an interface, and nodes that should have it according to Pacemaker. */
function holders(all: readonly NodeReport[], roles: readonly ReportedRole[], ip: string): EntityView['on'] {
  return all.flatMap((report) => {
    const reported = roles.find(({ node }) => node === report.node);
    const has = report.answers && report.opinion?.addresses.includes(ip) === true;
    if (reported === undefined && !has) return [];
    const missing = reported !== undefined && report.answers && !has;
    return [
      {
        node: report.node,
        state:
          reported === undefined
            ? 'has the address'
            : missing
              ? `${reported.role}, not on an interface`
              : reported.role,
        ...(missing ? { absent: true as const } : {}),
      },
    ];
  });
}
