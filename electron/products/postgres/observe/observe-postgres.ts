import type { DatabaseView } from '../../../../shared/model/database.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { Lasting } from '../../../observe/lasting.ts';
import { Leaderless } from '../../../observe/leaderless.ts';
import type { NodeSources } from '../../../observe/node-sources.ts';
import type { ObservedLab, Watch } from '../../../observe/observed-lab.ts';
import { observedBy } from '../../../observe/poll-nodes.ts';
import { streaming } from '../traits.ts';
import { readCommits, readReplicas, type AddressBook, type ServerFacts } from './database-view.ts';
import { readEntities } from './entities.ts';
import { ServerSource } from './server-source.ts';
import { withStalls } from './stalls.ts';
import { linkCommands } from './stream.ts';
import { postgresWarnings } from './warnings.ts';

/** How a recipe calls its database. */
export type PostgresSubject = Pick<DatabaseView, 'id' | 'title' | 'short'>;

/** Watches a primary and its standbys. */
export function watchPostgres(lab: ObservedLab, subject: PostgresSubject): Watch {
  const { nodes } = lab;
  const sources = lab.sources((options) => new ServerSource(options));
  const stalls = lab.add(new Lasting(lab.changed));
  const leaderless = new Leaderless();
  const book: AddressBook = {
    nodeAt: (host) => nodes.at(host) ?? nodes.named(host.split('.')[0] ?? '')?.node ?? null,
    addressOf: (node) => nodes.addressesOf(node)[0] ?? null,
  };

  const databaseOf = (servers: readonly ServerFacts[]): DatabaseView => {
    const facts = stalls.round(lab.now(), (lasts) => withStalls(servers, book, lasts));
    const { since } = leaderless;
    return {
      ...subject,
      ...streaming,
      electionTimer: null,
      linkCommands,
      ...readCommits(facts, book),
      ...(since === null ? {} : { leaderlessSince: since }),
      replicas: readReplicas(facts, book),
    };
  };

  /** A node also responds if it can tell why its server does not. */
  const answersOf = (server: ServerFacts) => {
    const answers = sources.of(server.node.name)?.answers === true || server.absence !== 'unknown';
    return observedBy('PostgreSQL', { ...server, answers });
  };

  return {
    react: () => {
      const { state } = quorumOf(databaseOf(serversOf(sources)));
      // If nobody responds, it is unknown whether there is a primary.
      if (state !== 'unknown') leaderless.see(state !== 'no-leader', lab.now());
    },
    current: (lasts) => {
      const servers = serversOf(sources);
      const database = databaseOf(servers);
      return {
        databases: [database],
        entities: readEntities(servers),
        services: new Map(nodes.names.map((node) => [node, sources.of(node)?.answers === true ? ['postgresql'] : []])),
        answers: new Map(servers.map((server) => [server.node.name, answersOf(server)])),
        warnings: postgresWarnings({ lab: lab.request.name, database, servers }, lasts),
      };
    },
  };
}

function serversOf(sources: NodeSources<ServerSource>): readonly ServerFacts[] {
  return sources.nodes.map((node) => {
    const source = sources.of(node.name);
    return {
      node,
      answers: node.state === 'running' && source?.answers === true,
      asking: sources.asking(node.name),
      absence: source?.absence ?? 'unknown',
      startsAsPrimary: source?.startsAsPrimary ?? null,
      refusal: source?.refusal ?? null,
      report: source?.report ?? null,
      lastAnswerAt: source?.lastAnswerAt ?? null,
    };
  });
}
