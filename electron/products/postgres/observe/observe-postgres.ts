import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import { withLinkFaultEffects } from '../../../../shared/verdict/mark-links.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { ProblemDebouncer, type HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { LeaderlessTimer } from '../../../core/observers/leaderless.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import { toObserved } from '../../../core/observers/poll-nodes.ts';
import { streamingReplication } from '../traits.ts';
import { watchPostgresClients } from './client-watch.ts';
import type { PostgresClientProfile } from './clients.ts';
import { assessCommits, listWaitingPrimaries } from './commits.ts';
import { buildPostgresReplicas, type AddressBook, isPrimaryServer } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { buildPostgresEntities } from './entities.ts';
import { PostgresServerSource } from './server-source.ts';
import { replicationLinkCommands } from './stream.ts';
import { buildPostgresWarnings } from './warnings.ts';
import { defaultPostgresPort } from '../commands.ts';

/** The ID and the titles that a recipe gives its PostgreSQL database. */
export type PostgresDatabaseIdentity = Pick<DatabaseView, 'id' | 'title' | 'short'>;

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
  const applyClientProbes = watchPostgresClients(lab, clients);
  const stallDebouncer = new ProblemDebouncer(lab.reportChange, lab.pace);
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
    isCut: (a, b) => lab.links.isCut(a, b, { port: sources.get(a)?.location.port ?? defaultPostgresPort }),
  };

  // Each call is one round of the stall detection, which forgets the conditions that the round no longer reports.
  const collectServerFacts = () =>
    stallDebouncer.runRound(lab.now(), (hasStallPersisted) =>
      markStalledServers(readServerFacts(sources), addressBook, hasStallPersisted),
    );

  const buildDatabaseView = (facts: readonly PostgresServerFacts[]): DatabaseView => {
    const { since } = leaderlessTimer;
    const waitingPrimaries = listWaitingPrimaries(facts, addressBook);
    const port = facts.find((server) => isPrimaryServer(server) === true)?.port ?? defaultPostgresPort;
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

  /**
   * A node counts as responding even if its server does not, as long as its files show why: the server is stopped, or
   * has no data. In all other cases, `absenceReason` is `unknown`.
   */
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
      const probed = applyClientProbes(database, servers, hasPersisted);
      return {
        databases: [probed.database],
        entities: buildPostgresEntities(servers),
        services: new Map(nodes.names.map((node) => [node, sources.get(node)?.answers === true ? ['postgresql'] : []])),
        versions: new Map(
          servers.map(({ node, answers, report }) => [
            node.name,
            { postgresql: answers ? report?.version : undefined },
          ]),
        ),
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
      ...source?.location,
      startMode: source?.startMode ?? null,
      isStarting: source?.isStarting === true,
      isLockedOut: source?.isLockedOut === true,
      stopReason: source?.stopReason ?? null,
      hasLostData: source?.hasLostData === true,
      lowDisk: source?.lowDisk ?? null,
      sessionRefusal: source?.refusal ?? null,
      report: source?.report ?? null,
      diagnoses: source?.diagnoses ?? [],
      lastAnswerAt: source?.lastAnswerAt ?? null,
    };
  });
}

/**
 * Marks the servers that are stalled: a primary that hangs, and standbys that no longer replicate. PostgreSQL itself
 * reports such a connection as `streaming` on both sides for another minute (`wal_sender_timeout`).
 * @param hasPersisted records that the condition with a key holds now, and returns whether it has held for a given time
 */
export function markStalledServers(
  servers: readonly PostgresServerFacts[],
  { findNodeByHost }: AddressBook,
  hasPersisted: HasPersisted,
): readonly PostgresServerFacts[] {
  const reportedConnections = servers.flatMap(({ answers, report }) => (answers ? (report?.standbys ?? []) : []));
  const isPrimaryStalled = ({ node, answers, absenceReason }: PostgresServerFacts) => {
    // The server does not respond, although its files show neither that it is stopped nor that it has no data.
    const seemsHung = !answers && absenceReason === 'unknown';
    return seemsHung && hasPersisted(node.name, stallThresholdMs.primary);
  };
  const isStandbyStalled = ({ node, answers, report }: PostgresServerFacts) => {
    if (report === null) return false;
    // The standby's own view: `isDeaf` means that it has received nothing from its source for too long.
    if (answers && report.isDeaf) return true;
    // Its source's view. After a restart, the source lists the standby's old connection beside the new one. A
    // connection in the state `backup` copies a base backup, and does not replicate.
    const connections = reportedConnections.filter(
      ({ address, state }) => address !== null && state !== 'backup' && findNodeByHost(address) === node.name,
    );
    // `behindAt` is the last WAL position that the standby has confirmed. It is only set if the source has written
    // more.
    const positions = connections.map(({ behindAt }) => behindAt);
    const isBehind = connections.length > 0 && positions.every((position) => position != null);
    // The positions are part of the key, so any progress restarts the timer.
    return isBehind && hasPersisted(`${node.name} ${positions.join()}`, stallThresholdMs.standby);
  };
  const isStalled = (server: PostgresServerFacts) => {
    if (server.node.state !== 'running' || server.isLockedOut === true) return false;
    return isPrimaryServer(server) === true ? isPrimaryStalled(server) : isStandbyStalled(server);
  };
  return servers.map((facts) => (isStalled(facts) ? { ...facts, isStalled: true } : facts));
}
