import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import { withLinkFaultEffects } from '../../../../shared/verdict/mark-links.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { ProblemDebouncer, type HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { LeaderlessTimer } from '../../../core/observers/leaderless.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import { toObserved } from '../../../core/observers/poll-nodes.ts';
import { shouldSetUpServers } from '../deploy.ts';
import { streamingReplication } from '../traits.ts';
import { watchPostgresClients } from './client-watch.ts';
import type { PostgresClientProfile } from './clients.ts';
import { assessCommits, listWaitingPrimaries } from './commits.ts';
import { buildPostgresReplicas, type AddressBook, type PostgresServerFacts } from './database-view.ts';
import { buildPostgresEntities } from './entities.ts';
import { PostgresServerSource } from './server-source.ts';
import { replicationLinkCommands } from './stream.ts';
import { buildPostgresWarnings } from './warnings.ts';

/** The ID and the titles that a recipe gives its PostgreSQL database. */
export type PostgresDatabaseIdentity = Pick<DatabaseView, 'id' | 'title' | 'short'>;

const port = 5432;

/** The timeout for a command in a node. */
const commandTimeoutMs = 5000;

/**
 * How long after the initial poll views are held back, so that the first view already shows a server that was stalled
 * from the beginning.
 */
const initialStallWaitMs = 6000;

/**
 * How long a server must make no progress before it counts as stalled. A working standby confirms a write within
 * milliseconds, but a slow link must not count as a broken one. The primary's threshold is shorter, because it only
 * starts after a query has timed out.
 */
const stallThresholdMs = { standby: 4000, primary: 2000 };

/**
 * Starts observing a PostgreSQL primary and its standbys: polls each server, probes it as a client, and derives the
 * database view and the warnings.
 */
export function watchPostgres(
  lab: ObservedLab,
  identity: PostgresDatabaseIdentity,
  clients: PostgresClientProfile,
): ProductWatch {
  const { nodes } = lab;
  const sources = lab.openSources((options, { id }) => {
    const exec = (command: readonly string[]) =>
      lab.engine.exec(id, command, { timeoutMs: commandTimeoutMs * options.sockets.timeoutFactor });
    return new PostgresServerSource({ ...options, exec }, clients.name);
  });
  // Do not probe as a client if the user sets up the servers by hand, because the clients are then unknown.
  const applyClientProbes = shouldSetUpServers(lab.request) ? watchPostgresClients(lab, clients) : null;
  const stallDebouncer = new ProblemDebouncer(lab.reportChange);
  lab.addPart({
    // Holds back views while a stall is suspected, but only at the start: a busy standby is always behind, so it would
    // hold them back for ever.
    get waiting() {
      return stallDebouncer.waiting && lab.getSettledMs() < initialStallWaitMs;
    },
    close: () => stallDebouncer.close(),
  });
  const leaderlessTimer = new LeaderlessTimer();
  const addressBook: AddressBook = {
    findNodeByHost: (host) => nodes.findNameByAddress(host) ?? nodes.findByName(host.split('.')[0] ?? '')?.node ?? null,
    findNodeAddress: (node) => nodes.listAddresses(node)[0] ?? null,
    isCut: (a, b) => lab.links.isCut(a, b, { port }),
  };

  // Each call is one round of the stall detection, which forgets the conditions that the round no longer reports.
  const collectServerFacts = () =>
    stallDebouncer.runRound(lab.now(), (hasStallPersisted) =>
      markStalledServers(readServerFacts(sources), addressBook, hasStallPersisted),
    );

  const buildDatabaseView = (facts: readonly PostgresServerFacts[]): DatabaseView => {
    const { since } = leaderlessTimer;
    const waitingPrimaries = listWaitingPrimaries(facts, addressBook);
    const database = {
      ...identity,
      ...streamingReplication,
      ports: { peers: port, clients: port },
      electionTimer: null,
      linkCommands: replicationLinkCommands,
      ...assessCommits(facts, addressBook),
      ...(since === null ? {} : { leaderlessSince: since }),
      replicas: buildPostgresReplicas(facts, addressBook).map((replica): Replica =>
        waitingPrimaries.includes(replica.node)
          ? { ...replica, commitsWait: true, status: 'commits wait for a standby' }
          : replica,
      ),
    };
    return withLinkFaultEffects(database, lab.links);
  };

  /** A node counts as responding even if its server does not, as long as its files show why. */
  const getResponseStatus = (server: PostgresServerFacts) => {
    const answers = sources.get(server.node.name)?.answers === true || server.absenceReason !== 'unknown';
    return toObserved('PostgreSQL', { ...server, answers });
  };

  return {
    reactToChange: () => {
      const { state } = getQuorum(buildDatabaseView(collectServerFacts()));
      // If no server responds, it is unknown whether there is a primary.
      if (state === 'unknown') return;
      const hasPrimary = state !== 'no-leader';
      leaderlessTimer.record(hasPrimary, lab.now());
    },
    getObservations: (hasPersisted) => {
      const servers = collectServerFacts();
      const database = buildDatabaseView(servers);
      const probed = applyClientProbes?.(database, servers, hasPersisted) ?? { database, warnings: [] };
      return {
        databases: [probed.database],
        entities: buildPostgresEntities(servers),
        services: new Map(nodes.names.map((node) => [node, sources.get(node)?.answers === true ? ['postgresql'] : []])),
        answers: new Map(servers.map((server) => [server.node.name, getResponseStatus(server)])),
        warnings: [
          ...probed.warnings,
          ...buildPostgresWarnings({ lab: lab.request.name, database, servers }, hasPersisted),
        ],
      };
    },
  };
}

function readServerFacts(sources: NodeSources<PostgresServerSource>): readonly PostgresServerFacts[] {
  return sources.nodes.map((node) => {
    const source = sources.get(node.name);
    return {
      node,
      answers: node.state === 'running' && source?.answers === true,
      asking: sources.isAwaitingFirstResponse(node.name),
      absenceReason: source?.absenceReason ?? 'unknown',
      startsAsPrimary: source?.startsAsPrimary ?? null,
      stopReason: source?.stopReason ?? null,
      hasLostData: source?.hasLostData === true,
      lowDisk: source?.lowDisk ?? null,
      sessionRefusal: source?.refusal ?? null,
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
export function markStalledServers(
  servers: readonly PostgresServerFacts[],
  { findNodeByHost }: AddressBook,
  hasPersisted: HasPersisted,
): readonly PostgresServerFacts[] {
  const reportedConnections = servers.flatMap(({ answers, report }) => (answers ? (report?.standbys ?? []) : []));
  const isStalled = ({
    node,
    answers,
    absenceReason,
    report,
    startsAsPrimary,
    sessionRefusal,
  }: PostgresServerFacts) => {
    // A server that only locks out the superuser may still serve clients.
    if (node.state !== 'running' || /pg_hba\.conf|authentication failed/.test(sessionRefusal ?? '')) return false;
    const isOutOfRecovery = report?.recovery === false;
    const isPrimary = startsAsPrimary ?? isOutOfRecovery;
    if (isPrimary) return !answers && absenceReason === 'unknown' && hasPersisted(node.name, stallThresholdMs.primary);
    if (report === null) return false;
    const { isDeaf: hasReceivedNothingForTooLong } = report;
    if (answers && hasReceivedNothingForTooLong) return true;
    // A standby can have several entries: after a restart, the primary lists the old connection beside the new one.
    const connections = reportedConnections.filter(
      ({ address, state }) => address !== null && state !== 'backup' && findNodeByHost(address) === node.name,
    );
    // The confirmed positions are part of the key of the timer, so any progress restarts it.
    const positions = connections.map(({ behindAt: confirmedPositionIfBehind }) => confirmedPositionIfBehind);
    const isBehind = connections.length > 0 && positions.every((position) => position != null);
    return isBehind && hasPersisted(`${node.name} ${positions.join()}`, stallThresholdMs.standby);
  };
  return servers.map((facts) => (isStalled(facts) ? { ...facts, isStalled: true } : facts));
}
