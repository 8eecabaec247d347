import type { EntityView, EntityFact } from '../../../../../shared/model/entity.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { WatchedServer } from './balancer-source.ts';
import { describeBalancerProblem, type HaproxyBackend, type BalancerFacts } from './facts.ts';

/**
 * Converts HAProxy's backends into entities of the lab, for display. A backend is shown on each node that gets its
 * traffic, i.e. on all servers that are UP. While the balancer is unresponsive or cut off, its backends are on no node.
 */
export function buildBackendEntities(
  balancer: BalancerFacts,
  backends: readonly HaproxyBackend[],
): readonly EntityView[] {
  const balancerProblem = describeBalancerProblem(balancer);
  const areStatsCurrent = balancer.answers && !balancer.cut;
  return backends.flatMap(({ name, databaseShortName }): readonly EntityView[] => {
    const backendStats = balancer.lastKnownBackends.find((one) => one.name === name);
    if (backendStats === undefined && areStatsCurrent) return [];
    const servers = areStatsCurrent ? (backendStats?.servers ?? []) : [];
    return [
      {
        kind: 'backend',
        name,
        state: areStatsCurrent ? (backendStats?.status ?? null) : 'unknown',
        pending: false,
        on: servers.filter(({ isUp }) => isUp).map((server) => ({ node: server.name, state: server.status })),
        facts: [
          { id: 'database', label: 'Database', value: databaseShortName },
          ...(balancerProblem === null ? [] : [{ label: 'Why', value: `${balancer.node} ${balancerProblem}` }]),
          ...servers.map(buildServerFact),
        ],
      },
    ];
  });
}

/**
 * Describes a server's status, last health check and sessions, e.g. `UP since 12:03:04, L7OK, 5 sessions` or
 * `DOWN since 12:03:04, L7TOUT`.
 */
export function describeHaproxyServer({
  status,
  lastCheckResult: checkResult,
  changedAt,
  sessionCount,
}: WatchedServer): string {
  const parts = [
    `${status}${changedAt === null ? '' : ` since ${formatTimeOfDay(changedAt)}`}`,
    ...(checkResult === null ? [] : [checkResult]),
    ...(sessionCount === null || sessionCount === 0
      ? []
      : [`${sessionCount} ${sessionCount === 1 ? 'session' : 'sessions'}`]),
  ];
  return parts.join(', ');
}

/** Formats a time of day, e.g. `12:03:04`. */
const formatTimeOfDay = (at: Millis): string => new Date(at).toTimeString().slice(0, 8);

function buildServerFact(server: WatchedServer): EntityFact {
  const { name, status, lastCheckResult: checkResult } = server;
  return {
    id: 'server',
    label: name,
    value: describeHaproxyServer(server),
    parts: { node: name, status, check: checkResult ?? status },
  };
}
