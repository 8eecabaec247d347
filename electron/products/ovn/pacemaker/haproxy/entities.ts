import type { EntityView, EntityFact } from '../../../../../shared/model/entity.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { WatchedServer } from './balancer-source.ts';
import { describeBalancerProblem, type HaproxyBackend, type BalancerFacts } from './facts.ts';

/**
 * Converts HAProxy's backends into entities of the lab, for display. A backend is shown on each node that gets its
 * traffic, i.e. on all servers that are UP. While the balancer does not respond, it is on no node.
 */
export function buildBackendEntities(facts: BalancerFacts, backends: readonly HaproxyBackend[]): readonly EntityView[] {
  const condition = describeBalancerProblem(facts);
  const isCurrent = facts.answers && !facts.cut;
  return backends.flatMap(({ name, short }): readonly EntityView[] => {
    const stat = facts.stats.find((one) => one.name === name);
    if (stat === undefined && isCurrent) return [];
    const servers = stat?.servers ?? [];
    return [
      {
        kind: 'backend',
        name,
        state: isCurrent ? (stat?.status ?? null) : 'unknown',
        pending: false,
        on: isCurrent
          ? servers.filter(({ up }) => up).map((server) => ({ node: server.name, state: server.status }))
          : [],
        facts: [
          { id: 'database', label: 'Database', value: short },
          ...(condition === null ? [] : [{ label: 'Why', value: `${facts.node} ${condition}` }]),
          ...(isCurrent ? servers : []).map(serverFact),
        ],
      },
    ];
  });
}

/**
 * Describes the state of a server in HAProxy, e.g. `UP since 12:03:04, L7OK, 5 sessions` or
 * `DOWN since 12:03:04, L7TOUT`.
 */
export function describeHaproxyServer({ status, check, since, sessions }: WatchedServer): string {
  const parts = [
    `${status}${since === null ? '' : ` since ${formatTimeOfDay(since)}`}`,
    ...(check === null ? [] : [check]),
    ...(sessions === null || sessions === 0 ? [] : [`${sessions} ${sessions === 1 ? 'session' : 'sessions'}`]),
  ];
  return parts.join(', ');
}

/** Formats a time of day, e.g. `12:03:04`. */
const formatTimeOfDay = (at: Millis): string => new Date(at).toTimeString().slice(0, 8);

function serverFact(server: WatchedServer): EntityFact {
  const { name, status, check } = server;
  return {
    id: 'server',
    label: name,
    value: describeHaproxyServer(server),
    parts: { node: name, status, check: check ?? status },
  };
}
