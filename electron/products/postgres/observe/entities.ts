import type { EntitiesView, EntityView } from '../../../../shared/model/entity.ts';
import type { PostgresServerFacts } from './database-view.ts';

/**
 * Builds the views of PostgreSQL's databases and login roles (the entities), as the primary lists them. In a split
 * brain, the lists of all primaries are merged. Without a primary, a standby's list is used.
 */
export function buildPostgresEntities(servers: readonly PostgresServerFacts[]): EntitiesView {
  const reportingServers = servers.filter(({ report }) => report !== null);
  // A server that responds ranks highest, and among those a primary (a server that is not in recovery).
  const rank = ({ answers, report }: PostgresServerFacts) => (answers ? 2 : 0) + (report?.recovery === false ? 1 : 0);
  const [bestServer] = reportingServers.toSorted((a, b) => rank(b) - rank(a));
  const bestReport = bestServer?.report ?? null;
  const otherPrimaries = reportingServers.filter(
    (one) => one !== bestServer && one.answers && one.report?.recovery === false,
  );
  const reports = [bestServer, ...otherPrimaries].flatMap((one) => one?.report ?? []);
  // List only the servers that have the object: a standby that lags, or is on the other side of a split brain, may lack
  // it.
  const listServersWithObject = (kind: string, name: string) =>
    reportingServers
      .filter(({ answers, report: serverReport }) => answers && serverReport?.system === bestReport?.system)
      .filter(({ report: serverReport }) =>
        (kind === 'role' ? serverReport?.roles : serverReport?.databases)?.some((one) => one.name === name),
      )
      .map(({ node }) => ({ node: node.name, state: null }));
  const buildEntity = (kind: string, name: string, label: string, value: string): EntityView => ({
    kind,
    name,
    on: listServersWithObject(kind, name),
    state: null,
    pending: false,
    facts: [{ label, value }],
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

function describePurpose(role: { readonly superuser: boolean; readonly replication: boolean }): string {
  if (role.superuser) return 'administration';
  return role.replication ? 'replication' : 'clients';
}

const uniqueByName = <T extends { readonly name: string }>(items: readonly T[]) =>
  items.filter(({ name }, index) => items.findIndex((one) => one.name === name) === index);
