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

/** The ID and the titles that a recipe gives its PostgreSQL database. */
export type PostgresSubject = Pick<DatabaseView, 'id' | 'title' | 'short'>;

const port = 5432;

/** The timeout for a command in a node. */
const commandTimeoutMs = 5000;

/**
 * How long after the initial poll a view may wait for the stall detection, which finds a server that has hung from the
 * beginning.
 */
const initialStallWaitMs = 6000;

/**
 * How long a server must make no progress before it counts as stalled. A working standby confirms a write within
 * milliseconds, but a slow link must not count as a broken one. A primary has already missed its response timeout
 * before this time begins.
 */
const stallThresholdMs = { standby: 4000, primary: 2000 };

/**
 * Starts observing a PostgreSQL primary and its standbys: polls each server, probes it as a client, and derives the
 * database view and the warnings.
 */
export function watchPostgres(lab: ObservedLab, subject: PostgresSubject, clients: Clients): Watch {
  const { nodes } = lab;
  const sources = lab.sources((options, { id }) => {
    const exec = (command: readonly string[]) =>
      lab.engine.exec(id, command, { timeout: commandTimeoutMs * options.sockets.timeoutFactor });
    return new ServerSource({ ...options, exec }, clients.name);
  });
  // Do not probe as a client if the user sets up the servers by hand, because the clients are then unknown.
  const applyClientProbes = forms(lab.request) ? watchClients(lab, clients) : null;
  const stalls = new Lasting(lab.changed);
  lab.add({
    // Limit the wait: a busy standby is always behind, each time at a new position, which must not keep a view waiting
    // forever.
    get waiting() {
      return stalls.waiting && lab.settledFor() < initialStallWaitMs;
    },
    close: () => stalls.close(),
  });
  const leaderless = new Leaderless();
  const addressBook: AddressBook = {
    nodeAt: (host) => nodes.at(host) ?? nodes.named(host.split('.')[0] ?? '')?.node ?? null,
    addressOf: (node) => nodes.addressesOf(node)[0] ?? null,
    isCut: (a, b) => lab.links.isCut(a, b, { port }),
  };

  const collectServerFacts = () =>
    stalls.round(lab.now(), (lasts) => withStalls(readServerFacts(sources), addressBook, lasts));

  const buildDatabaseView = (facts: readonly ServerFacts[]): DatabaseView => {
    const { since } = leaderless;
    const waiting = waitingPrimaries(facts, addressBook);
    const database = {
      ...subject,
      ...streaming,
      ports: { peers: port, clients: port },
      electionTimer: null,
      linkCommands,
      ...readCommits(facts, addressBook),
      ...(since === null ? {} : { leaderlessSince: since }),
      replicas: readReplicas(facts, addressBook).map((one): Replica =>
        waiting.includes(one.node) ? { ...one, commitsWait: true, status: 'commits wait for a standby' } : one,
      ),
    };
    return markLinks(database, lab.links);
  };

  /** A node counts as responding even if its server does not, as long as its files show why. */
  const getResponseStatus = (server: ServerFacts) => {
    const answers = sources.of(server.node.name)?.answers === true || server.absence !== 'unknown';
    return observedBy('PostgreSQL', { ...server, answers });
  };

  return {
    react: () => {
      const { state } = quorumOf(buildDatabaseView(collectServerFacts()));
      // If no server responds, it is unknown whether there is a primary.
      if (state !== 'unknown') leaderless.see(state !== 'no-leader', lab.now());
    },
    current: (lasts) => {
      const servers = collectServerFacts();
      const database = buildDatabaseView(servers);
      const probed = applyClientProbes?.(database, servers, lasts) ?? { database, warnings: [] };
      return {
        databases: [probed.database],
        entities: readEntities(servers),
        services: new Map(nodes.names.map((node) => [node, sources.of(node)?.answers === true ? ['postgresql'] : []])),
        answers: new Map(servers.map((server) => [server.node.name, getResponseStatus(server)])),
        warnings: [...probed.warnings, ...postgresWarnings({ lab: lab.request.name, database, servers }, lasts)],
      };
    },
  };
}

function readServerFacts(sources: NodeSources<ServerSource>): readonly ServerFacts[] {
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
 * Marks the servers that are stalled: a primary that has stopped responding, and standbys that confirm none of its new
 * writes. PostgreSQL itself reports such a connection as `streaming` on both sides for another minute
 * (`wal_sender_timeout`).
 */
export function withStalls(
  servers: readonly ServerFacts[],
  { nodeAt }: AddressBook,
  lasts: Lasts,
): readonly ServerFacts[] {
  const standbys = servers.flatMap(({ answers, report }) => (answers ? (report?.standbys ?? []) : []));
  const isStalled = ({ node, answers, absence, report, startsAsPrimary, refusal }: ServerFacts) => {
    // A server that only locks out the superuser may still serve clients.
    if (node.state !== 'running' || /pg_hba\.conf|authentication failed/.test(refusal ?? '')) return false;
    if (startsAsPrimary ?? report?.recovery === false)
      return !answers && absence === 'unknown' && lasts(node.name, stallThresholdMs.primary);
    if (report === null) return false;
    if (answers && report.isDeaf) return true;
    // A standby can have several entries: after a restart, the primary lists the old connection beside the new one.
    const connections = standbys.filter(
      ({ address, state }) => address !== null && state !== 'backup' && nodeAt(address) === node.name,
    );
    const positions = connections.map(({ behindAt }) => behindAt);
    return (
      connections.length > 0 &&
      positions.every((one) => one != null) &&
      lasts(`${node.name} ${positions.join()}`, stallThresholdMs.standby)
    );
  };
  return servers.map((facts) => (isStalled(facts) ? { ...facts, isStalled: true } : facts));
}
