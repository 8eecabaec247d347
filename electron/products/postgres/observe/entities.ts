import type { EntitiesView, EntityView } from '../../../../shared/model/entity.ts';
import type { ServerFacts } from './database-view.ts';

/**
 * The databases and login roles, as the primary lists them. In a split, those of both sides. Without a primary, those
 * of a standby.
 */
export function readEntities(all: readonly ServerFacts[]): EntitiesView {
  const known = all.filter(({ report }) => report !== null);
  const rank = ({ answers, report }: ServerFacts) => (answers ? 2 : 0) + (report?.recovery === false ? 1 : 0);
  const [best] = known.toSorted((a, b) => rank(b) - rank(a));
  const report = best?.report ?? null;
  const primaries = known.filter((one) => one !== best && one.answers && one.report?.recovery === false);
  const reports = [best, ...primaries].flatMap((one) => one?.report ?? []);
  // A standby that is behind, or on the other side of a split, may lack an object.
  const holders = (kind: string, name: string) =>
    known
      .filter(({ answers, report: own }) => answers && own?.system === report?.system)
      .filter(({ report: own }) => (kind === 'role' ? own?.roles : own?.databases)?.some((one) => one.name === name))
      .map(({ node }) => ({ node: node.name, state: null }));
  const entity = (kind: string, name: string, label: string, value: string): EntityView => ({
    kind,
    name,
    on: holders(kind, name),
    state: null,
    pending: false,
    facts: [{ label, value }],
    command: kind === 'role' ? `psql -c '\\du'` : 'psql -l',
  });
  return {
    source: best === undefined ? 'PostgreSQL' : `PostgreSQL on ${best.node.name}`,
    observedAt: best?.lastAnswerAt ?? null,
    answers: best?.answers === true,
    replicated: true,
    entities: [
      ...once(reports.flatMap(({ databases }) => databases)).map(({ name, owner }) =>
        entity('database', name, 'Owner', owner),
      ),
      ...once(reports.flatMap(({ roles }) => roles)).map(({ name, replication, superuser }) =>
        entity('role', name, 'For', superuser ? 'administration' : replication ? 'replication' : 'clients'),
      ),
    ],
  };
}

const once = <T extends { readonly name: string }>(all: readonly T[]) =>
  all.filter(({ name }, index) => all.findIndex((one) => one.name === name) === index);
