import type { EntitiesView, EntityView } from '../../../../shared/model/entity.ts';
import type { PostgresServerFacts } from './database-view.ts';

/**
 * Builds the views of PostgreSQL's databases and login roles, as the primary lists them. In a split brain, it lists
 * those of all primaries, and without a primary those of a standby.
 */
export function buildPostgresEntities(servers: readonly PostgresServerFacts[]): EntitiesView {
  const withReport = servers.filter(({ report }) => report !== null);
  // A server that responds ranks highest, and among those a primary (a server that is not in recovery).
  const rank = ({ answers, report }: PostgresServerFacts) => (answers ? 2 : 0) + (report?.recovery === false ? 1 : 0);
  const [bestServer] = withReport.toSorted((a, b) => rank(b) - rank(a));
  const report = bestServer?.report ?? null;
  const otherPrimaries = withReport.filter(
    (one) => one !== bestServer && one.answers && one.report?.recovery === false,
  );
  const reports = [bestServer, ...otherPrimaries].flatMap((one) => one?.report ?? []);
  // List only the servers that have the object: a standby that lags, or is on the other side of a split brain, may lack
  // it.
  const listServersWithObject = (kind: string, name: string) =>
    withReport
      .filter(({ answers, report: serverReport }) => answers && serverReport?.system === report?.system)
      .filter(({ report: serverReport }) =>
        (kind === 'role' ? serverReport?.roles : serverReport?.databases)?.some((one) => one.name === name),
      )
      .map(({ node }) => ({ node: node.name, state: null }));
  const entity = (kind: string, name: string, label: string, value: string): EntityView => ({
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
        entity('database', name, 'Owner', owner),
      ),
      ...uniqueByName(reports.flatMap(({ roles }) => roles)).map((role) =>
        entity('role', role.name, 'For', describePurpose(role)),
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
