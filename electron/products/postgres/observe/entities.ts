import type { EntitiesView, EntityView } from '../../../../shared/model/entity.ts';
import type { PostgresServerFacts } from './server-facts.ts';

/**
 * Builds the views of PostgreSQL's databases and login roles (the entities), as the primary lists them. In a split
 * brain, the lists of all primaries are merged. Without a primary, a standby's list is used.
 */
export function buildPostgresEntities(servers: readonly PostgresServerFacts[]): EntitiesView {
  const reportingServers = servers.filter(({ report }) => report !== null);
  // A server that responds ranks highest, and among those a primary.
  const getRank = (server: PostgresServerFacts) => (server.answers ? 2 : 0) + (isPrimary(server) ? 1 : 0);
  const [bestServer] = reportingServers.toSorted((a, b) => getRank(b) - getRank(a));
  const clusterId = bestServer?.report?.system;
  const otherPrimaries = reportingServers.filter(
    (server) => server !== bestServer && server.answers && isPrimary(server),
  );
  const reports = [bestServer, ...otherPrimaries].flatMap((server) => server?.report ?? []);
  // Lists the responding servers of the same cluster that have an entity. A standby that lags, or that is on the other
  // side of a split brain, may lack it.
  const listServersWithEntity = (kind: string, name: string) =>
    reportingServers
      .filter(({ answers, report: serverReport }) => answers && serverReport?.system === clusterId)
      .filter(({ report: serverReport }) =>
        (kind === 'role' ? serverReport?.roles : serverReport?.databases)?.some((entity) => entity.name === name),
      )
      .map(({ node }) => ({ node: node.name, state: null }));
  const buildEntity = (kind: string, name: string, factLabel: string, factValue: string): EntityView => ({
    kind,
    name,
    on: listServersWithEntity(kind, name),
    state: null,
    pending: false,
    facts: [{ label: factLabel, value: factValue }],
    command: kind === 'role' ? `psql -c '\\du'` : 'psql -l',
  });
  return {
    source: bestServer === undefined ? 'PostgreSQL' : `PostgreSQL on ${bestServer.node.name}`,
    observedAt: bestServer?.lastAnswerAt ?? null,
    answers: bestServer?.answers === true,
    replicated: true,
    entities: [
      ...uniqueByName(reports.flatMap(({ databases }) => databases)).map(({ name, owner }) =>
        buildEntity('database', name, 'Owner', owner),
      ),
      ...uniqueByName(reports.flatMap(({ roles }) => roles)).map((role) =>
        buildEntity('role', role.name, 'For', describePurpose(role)),
      ),
    ],
  };
}

/** Whether a server is a primary. PostgreSQL calls a standby "in recovery". */
function isPrimary({ report }: PostgresServerFacts): boolean {
  return report?.recovery === false;
}

function describePurpose(role: { readonly superuser: boolean; readonly replication: boolean }): string {
  if (role.superuser) return 'administration';
  return role.replication ? 'replication' : 'clients';
}

const uniqueByName = <T extends { readonly name: string }>(items: readonly T[]) =>
  items.filter(({ name }, index) => items.findIndex((item) => item.name === name) === index);
