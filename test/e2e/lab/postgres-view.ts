import {
  readCommits,
  readReplicas,
  type ServerFacts,
} from '../../../electron/products/postgres/observe/database-view.ts';
import { place } from '../../fakes/products/postgres-servers.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { labView } from './views.ts';
import { streaming } from '../../fakes/shared/traits.ts';

/** A lab with these servers, as their observer shows it. Only for tests. */
export function postgresView(all: readonly ServerFacts[], facts: Partial<LabView> = {}): LabView {
  const base = labView({ nodes: all.length });
  const subject = { id: 'postgres', title: 'PostgreSQL', short: 'PostgreSQL', ...streaming } as const;
  const replicas = readReplicas(all, place).map((one) => ({ ...one, observedAt: base.at }));
  const databases = [{ ...subject, electionTimer: null, ...readCommits(all, place), replicas }];
  const nodes = base.nodes.map((node) => ({ ...node, services: ['postgresql'] }));
  const more = { recipeTitle: 'PostgreSQL', members: [], tunnels: [], warnings: [], nodes, databases };
  return { ...base, ...more, ...facts };
}
