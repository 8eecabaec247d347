import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { probeClients, type ProbedDatabase } from '../../../core/observers/client-probe.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { createClientAttempt, type DeniedSequence } from './client-attempt.ts';
import { adviseOnClientError } from './client-causes.ts';
import type { PostgresClientProfile } from './clients.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { getServerPort } from '../server-location.ts';
import type { ServerReport } from './report.ts';
import { adviseShellCommand } from './shell-advice.ts';

/** The time that a deployment may need from the start of the first server until the clients' database exists. */
const databaseCreationMs = 6000;

/**
 * Adds the probes' results to a database view. `hasPersisted` tells whether a named condition has lasted for a given
 * time.
 */
type AddProbeResults = (
  database: DatabaseView,
  servers: readonly PostgresServerFacts[],
  hasPersisted: HasPersisted,
) => ProbedDatabase;

/**
 * Starts probing each PostgreSQL server as the lab's clients would use it. A probe runs on another node that can run
 * clients or, if there is none, on the server's own node.
 * @param clients how the recipe's clients connect. `clients.name` is the name of their database
 * @returns a function to call with each new observation. It passes the observation to the probes, which run in the
 *   background, and returns the database view with their latest results
 */
export function watchPostgresClients(lab: ObservedLab, clients: PostgresClientProfile): AddProbeResults {
  // The returned function updates these three, and the probes' callbacks read them.
  let servers: readonly PostgresServerFacts[] = [];
  let primary: string | null = null;
  let isReadyToProbe = false;
  const deniedSequenceByNode = new Map<string, DeniedSequence | null>();
  const findReport = (node: string | null) => servers.find((one) => one.node.name === node)?.report ?? null;
  // A recipe can say which nodes have clients, e.g. the openATTIC hosts that are set up. By default, any node with a
  // replica has, even if its server is stopped.
  const canRunOn = (node: string) =>
    clients.canRunOn?.(node) ??
    servers.some(
      (one) => one.node.name === node && (one.answers || one.absenceReason === 'stopped' || one.isLockedOut === true),
    );
  // Whether no other running and connected node could run the probe of this server.
  const isProbedFromOwnNode = (server: string) =>
    !servers.some(
      ({ node: { name, state, disconnectedAddresses } }) =>
        name !== server && state === 'running' && disconnectedAddresses.length === 0 && canRunOn(name),
    );
  const addProbeResults = probeClients(lab, {
    // A server without an address is not probed.
    getAddress: ({ node, address }) => {
      if (!isReadyToProbe || address === null) return null;
      // Some clients connect to `localhost` if the server is on their own node, so a probe that runs there does too.
      return clients.usesLoopback === true && isProbedFromOwnNode(node)
        ? `tcp:127.0.0.1:${getServerPort(address)}`
        : `tcp:${address}`;
    },
    getConfiguredAddress: (clientNode, { node, address }) => {
      const port =
        clients.findConfiguredPort === undefined
          ? findAbandonedPort(servers, node)
          : clients.findConfiguredPort(clientNode);
      return port === null || port === getServerPort(address) ? undefined : address.replace(/\d+$/, String(port));
    },
    attempt: createClientAttempt(clients, (node, denied) => deniedSequenceByNode.set(node, denied)),
    // While no primary is known, only a server that might be it is probed.
    explainFailure: (failure) =>
      adviseOnClientError(
        failure,
        { clients, report: findReport(failure.node), primary: primary ?? failure.node },
        lab.request.name,
      ),
    canRunOn,
  });
  return (database, latestServers, hasPersisted) => {
    servers = latestServers;
    primary = getQuorum(database).leader;
    // Probing starts once the clients' database exists, because earlier probes would put errors in the log of every new
    // lab. A database that stays missing must be reported too, so probing also starts once it is overdue: another node
    // is ready to run clients or, in a lab with one server, `databaseCreationMs` have passed.
    // While the primary does not report, its standbys know the databases too.
    const databases = (findReport(primary) ?? servers.find(({ answers }) => answers)?.report)?.databases;
    const hasClientDatabase = () => databases?.some(({ name }) => name === clients.name) === true;
    const canOtherNodeRunClients = () => servers.some(({ node }) => node.name !== primary && canRunOn(node.name));
    const isSingleServerOverdue = () => servers.length === 1 && hasPersisted('no database', databaseCreationMs);
    isReadyToProbe ||=
      lab.isFormed &&
      (servers.some(({ isLockedOut }) => isLockedOut) ||
        (databases !== undefined && (hasClientDatabase() || canOtherNodeRunClients() || isSingleServerOverdue())));
    const probed = deduplicateRefusals(addProbeResults(database), primary);
    const denied = primary === null ? null : deniedSequenceByNode.get(primary);
    // Only a probe that works has read the privileges as they are now.
    if (primary === null || denied == null || probed.database.clientCheck?.works !== true) return probed;
    const warning = { ...warnOfDeniedSequence(denied, clients.name, primary), database: database.id };
    return { ...probed, warnings: [...probed.warnings, warning] };
  };
}

/** @param client the name of the clients' role, and of their database */
function warnOfDeniedSequence({ table, sequence }: DeniedSequence, client: string, primary: string): Warning {
  const grant = `GRANT USAGE ON SEQUENCE ${sequence} TO ${client}`;
  return {
    code: 'product/diagnosis',
    message: `Inserts of ${client} into ${table} fail if they need the sequence ${sequence}, which ${client} may not use.`,
    node: primary,
    ...adviseShellCommand('Grant the right', primary, formatShellLine(['psql', '-c', grant, client])),
  };
}

/**
 * Returns the port at which all other servers listen and look for the primary, or null if they do not agree on one. If
 * the primary listens elsewhere, it has moved without the rest of the lab, and so without its clients.
 */
export function findAbandonedPort(servers: readonly PostgresServerFacts[], primary: string): number | null {
  const reports = servers.flatMap(({ node, answers, report }) =>
    answers && node.name !== primary ? (report ?? []) : [],
  );
  const port = reports[0]?.port;
  const looksThere = (report: ServerReport) =>
    report.port === port && report.primaryPort === port && report.receiver !== 'streaming';
  return port !== undefined && reports.every(looksThere) ? port : null;
}

/**
 * Sets the status of a primary that refuses clients, and drops the warnings of standbys that refuse with the same error
 * as the primary. Roles and databases are replicated, so these refusals have the same cause. A warning's `quote` is the
 * error that the client got.
 */
function deduplicateRefusals({ database, warnings }: ProbedDatabase, primary: string | null): ProbedDatabase {
  const primaryError = warnings.find(({ node, code }) => node === primary && code === 'client/refused')?.quote?.text;
  const replicas = database.replicas.map((one) =>
    one.node === primary && one.refusesClients !== undefined ? { ...one, status: 'clients cannot write' } : one,
  );
  return {
    database: { ...database, replicas },
    warnings: warnings.filter(({ node, quote }) => node === primary || quote?.text !== primaryError),
  };
}
