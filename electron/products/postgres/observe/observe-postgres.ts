import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { markLinks } from '../../../../shared/verdict/mark-links.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { Lasting, type Lasts } from '../../../core/observers/lasting.ts';
import { Leaderless } from '../../../core/observers/leaderless.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, Watch } from '../../../core/observers/observed-lab.ts';
import { observedBy } from '../../../core/observers/poll-nodes.ts';
import { forms } from '../deploy.ts';
import { streaming } from '../traits.ts';
import { watchClients } from './client-watch.ts';
import type { Clients } from './clients.ts';
import { readCommits, waitingPrimaries } from './commits.ts';
import { readReplicas, type AddressBook, type ServerFacts } from './database-view.ts';
import { readEntities } from './entities.ts';
import { ServerSource } from './server-source.ts';
import { linkCommands } from './stream.ts';
import { postgresWarnings } from './warnings.ts';

/** How a recipe calls its database. */
export type PostgresSubject = Pick<DatabaseView, 'id' | 'title' | 'short'>;

const port = 5432;

/** Milliseconds. */
const commandLimit = 5000;

/** Milliseconds after the first answers in which a server that hung from the beginning is found. */
const firstLook = 6000;

/**
 * Milliseconds. A working standby confirms a write within a few, but a slow link must not count as a broken one. A
 * primary has already missed its time limit before this begins.
 */
const limits = { standby: 4000, primary: 2000 };

/** Watches a primary and its standbys. */
export function watchPostgres(lab: ObservedLab, subject: PostgresSubject, clients: Clients): Watch {
  const { nodes } = lab;
  const sources = lab.sources((options, { id }) => {
    const exec = (command: readonly string[]) =>
      lab.engine.exec(id, command, { timeout: commandLimit * options.sockets.timeoutFactor });
    return new ServerSource({ ...options, exec }, clients.name);
  });
  // Whoever sets up the servers by hand also chooses the clients.
  const asClients = forms(lab.request) ? watchClients(lab, clients) : null;
  const stalls = new Lasting(lab.changed);
  lab.add({
    // A busy standby is always behind, and each time at a new position. That must not keep a view waiting forever.
    get waiting() {
      return stalls.waiting && lab.settledFor() < firstLook;
    },
    close: () => stalls.close(),
  });
  const leaderless = new Leaderless();
  const book: AddressBook = {
    nodeAt: (host) => nodes.at(host) ?? nodes.named(host.split('.')[0] ?? '')?.node ?? null,
    addressOf: (node) => nodes.addressesOf(node)[0] ?? null,
    isCut: (a, b) => lab.links.isCut(a, b, { port }),
  };

  const factsNow = () => stalls.round(lab.now(), (lasts) => withStalls(serversOf(sources), book, lasts));

  const databaseOf = (facts: readonly ServerFacts[]): DatabaseView => {
    const { since } = leaderless;
    const waiting = waitingPrimaries(facts, book);
    const database = {
      ...subject,
      ...streaming,
      ports: { peers: port, clients: port },
      electionTimer: null,
      linkCommands,
      ...readCommits(facts, book),
      ...(since === null ? {} : { leaderlessSince: since }),
      replicas: readReplicas(facts, book).map((one): Replica =>
        waiting.includes(one.node) ? { ...one, commitsWait: true, status: 'commits wait for a standby' } : one,
      ),
    };
    return markLinks(database, lab.links);
  };

  /** A node also responds if it can tell why its server does not. */
  const answersOf = (server: ServerFacts) => {
    const answers = sources.of(server.node.name)?.answers === true || server.absence !== 'unknown';
    return observedBy('PostgreSQL', { ...server, answers });
  };

  return {
    react: () => {
      const { state } = quorumOf(databaseOf(factsNow()));
      // If nobody responds, it is unknown whether there is a primary.
      if (state !== 'unknown') leaderless.see(state !== 'no-leader', lab.now());
    },
    current: (lasts) => {
      const servers = factsNow();
      const database = databaseOf(servers);
      const probed = asClients?.(database, servers, lasts) ?? { database, warnings: [] };
      return {
        databases: [probed.database],
        entities: readEntities(servers),
        services: new Map(nodes.names.map((node) => [node, sources.of(node)?.answers === true ? ['postgresql'] : []])),
        answers: new Map(servers.map((server) => [server.node.name, answersOf(server)])),
        warnings: [...probed.warnings, ...postgresWarnings({ lab: lab.request.name, database, servers }, lasts)],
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
      stop: source?.stop ?? null,
      hasLostData: source?.hasLostData === true,
      lowDisk: source?.lowDisk ?? null,
      refusal: source?.refusal ?? null,
      report: source?.report ?? null,
      lastAnswerAt: source?.lastAnswerAt ?? null,
    };
  });
}

/**
 * Marks servers that hang: a primary that no longer responds, and standbys that confirm none of its new writes. Both
 * sides call such a connection `streaming` for another minute (`wal_sender_timeout`).
 */
export function withStalls(all: readonly ServerFacts[], { nodeAt }: AddressBook, lasts: Lasts): readonly ServerFacts[] {
  const standbys = all.flatMap(({ answers, report }) => (answers ? (report?.standbys ?? []) : []));
  const isStalled = ({ node, answers, absence, report, startsAsPrimary, refusal }: ServerFacts) => {
    // That the superuser is locked out says nothing about clients.
    if (node.state !== 'running' || /pg_hba\.conf|authentication failed/.test(refusal ?? '')) return false;
    if (startsAsPrimary ?? report?.recovery === false)
      return !answers && absence === 'unknown' && lasts(node.name, limits.primary);
    if (report === null) return false;
    if (answers && report.isDeaf) return true;
    // After a restart, the primary lists the old connection beside the new one.
    const own = standbys.filter(
      ({ address, state }) => address !== null && state !== 'backup' && nodeAt(address) === node.name,
    );
    const positions = own.map(({ behindAt }) => behindAt);
    return (
      own.length > 0 &&
      positions.every((one) => one != null) &&
      lasts(`${node.name} ${positions.join()}`, limits.standby)
    );
  };
  return all.map((facts) => (isStalled(facts) ? { ...facts, isStalled: true } : facts));
}
