import { assessCommits } from '../../../electron/products/postgres/observe/commits.ts';
import { buildPostgresReplicas } from '../../../electron/products/postgres/observe/database-view.ts';
import type { PostgresServerFacts } from '../../../electron/products/postgres/observe/server-facts.ts';
import { buildPostgresEntities } from '../../../electron/products/postgres/observe/entities.ts';
import { replicationLinkCommands } from '../../../electron/products/postgres/observe/stream.ts';
import { postgresAddressBook } from '../../fakes/products/postgres-servers.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { labView } from './views.ts';
import { streaming } from '../../fakes/shared/traits.ts';

/** Builds the view of a PostgreSQL lab with these servers, as their observer would report it. Only for tests. */
export function postgresView(all: readonly PostgresServerFacts[], facts: Partial<LabView> = {}): LabView {
  const base = labView({ nodes: all.length });
  const subject = { id: 'postgres', title: 'PostgreSQL', short: 'PostgreSQL', ...streaming } as const;
  const replicas = buildPostgresReplicas(all, postgresAddressBook).map((one) => ({ ...one, observedAt: base.at }));
  const databases = [
    {
      ...subject,
      electionTimer: null,
      linkCommands: replicationLinkCommands,
      ...assessCommits(all, postgresAddressBook),
      replicas,
    },
  ];
  const nodes = base.nodes.map((node) => ({ ...node, services: ['postgresql'] }));
  const more = { recipeTitle: 'PostgreSQL', members: [], tunnels: [], warnings: [], nodes, databases };
  const entities = { ...buildPostgresEntities(all), observedAt: base.at };
  const networks = base.networks.filter(({ role }) => role === 'mgmt');
  return { ...base, ...more, entities, networks, ...facts };
}
