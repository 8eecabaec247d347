import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { ClientProbe, ClientTarget, ClientAttempt, ClientFailure } from '../../../core/observers/client-probe.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { explainError } from '../../../core/recipes/causes.ts';
import { tryRead } from '../../../lib/try-read.ts';
import type { ObservedOvnDatabase } from '../observe/ovsdb/database-server.ts';
import { listCertificateCauses, suggestListenerRepair, type OvsdbClients } from './causes.ts';
import { readListeners } from './listeners.ts';
import { requestFromPeer } from './peer-session.ts';
import { parseTransactResults } from './canary-rows.ts';
import type { TlsFiles } from './tls-files.ts';
import { findMismatchedRemote, formatSetRemotesCommand, remoteKeys } from './remote-settings.ts';
import { splitRemotes } from '../observe/routes/endpoints.ts';

/** How long a successful TLS probe stays valid before it is repeated, by what it tests. */
const successValidityMs = { leader: { nb: 9000, sb: 19_000 }, follower: 59_000, clientCertificate: 600_000 } as const;

/**
 * The table into which the probe inserts, for each database. Every chassis may add to `MAC_Binding`, even with
 * role-based access control.
 */
const probeTables = {
  nb: { schema: 'OVN_Northbound', table: 'DNS' },
  sb: { schema: 'OVN_Southbound', table: 'MAC_Binding' },
} as const;

/** The OVSDB-specific settings of one probe of a server. */
export interface OvsdbAttempt {
  readonly database: keyof typeof probeTables;
  /** The paths of the client's TLS files in its node, or null for plain TCP. */
  readonly tls: TlsFiles | null;
  /** Whether the server is a backup. A backup refuses every write, so it is only sent an empty transaction. */
  readonly isBackup: boolean;
}

/**
 * Rate-limits probes over TLS by remembering their last success. A handshake takes 30 times the processor time of a
 * request on an open socket. That is too much for an idle lab to spend on each server every few seconds.
 */
export class TlsProbeThrottle {
  readonly #lastSuccess = new Map<string, { readonly at: Millis; readonly fingerprint: string }>();

  constructor(private readonly now: () => Millis) {}

  /**
   * Runs an attempt, unless the last one with this key succeeded within `validityMs` and had the same fingerprint.
   * @param fingerprint a summary of everything that is cheap to read and could change the result
   */
  async run(key: string, fingerprint: string, validityMs: number, attempt: () => Promise<void>): Promise<void> {
    const last = this.#lastSuccess.get(key);
    if (last?.fingerprint === fingerprint && this.now() - last.at < validityMs) return;
    this.#lastSuccess.delete(key);
    await attempt();
    this.#lastSuccess.set(key, { at: this.now(), fingerprint });
  }
}

/** What a probe learns from the observer, and tells it. */
export interface ProbeHooks {
  /** Returns a node's *remotes*, its list of server addresses (see {@link remoteKeys}), if its clients use one. */
  readonly getRemotes?: (node: string) => string | undefined;
  /** Returns the `clientAddress` of a node's server. */
  readonly getServerAddress?: (node: string) => string | undefined;
  /** Called with a server's node if an attempt has failed, because the server may have moved to another address. */
  readonly onFailure?: (node: string) => void;
}

/**
 * Creates the probe with which `probeClients` checks that clients can use the servers of the Northbound or the
 * Southbound. It tries a write that is aborted, and turns a failure into advice. `probeClients` makes three kinds of
 * attempt:
 * - The usual one tests a server at its `clientAddress`.
 * - With `loginOwnerNode`, it tests the client certificate of that node.
 * - With `clientsWithThisAddress`, it tests a differing address that these nodes have in their remotes.
 */
export function createOvsdbProbe(
  lab: ObservedLab,
  database: ObservedOvnDatabase,
  clients: OvsdbClients,
  { getRemotes, getServerAddress, onFailure }: ProbeHooks = {},
): ClientProbe {
  const id = database.id === 'sb' ? 'sb' : 'nb';
  /** The advice derived from a server's listener settings when an attempt failed, by the attempt's error. */
  const adviceByError = new WeakMap<LabError, Advice>();
  const { name: labName } = lab.request;
  const throttle = new TlsProbeThrottle(lab.now);
  /**
   * Returns a server's fingerprint for the throttle. For a server that accepts no writes, it includes the listeners and
   * the certificate, so that a change of them is tested at once. The other server is probed often enough without that.
   */
  const readFingerprint = async ({ node, address, acceptsWrites }: ClientTarget) => {
    const { id: nodeId = '', since: startedAt } = lab.nodes.findByName(node) ?? {};
    const sockets = lab.getSockets(nodeId);
    const certificatePath = clients.getServerCertificatePath?.(id) ?? clients.getTlsFiles(node)?.certificate ?? '';
    const settings = acceptsWrites
      ? null
      : await Promise.all([readListeners(sockets, database), readCertificate(sockets, certificatePath)]);
    return JSON.stringify([address, nodeId, startedAt, settings]);
  };
  const canUse = (clientNode: string, address: string) =>
    !address.startsWith('ssl:') || clients.getTlsFiles(clientNode) !== null;

  /** Makes an attempt, unless it uses TLS and the same test has succeeded recently. */
  const attemptThrottled = async (attempt: ClientAttempt): Promise<void> => {
    const { node: serverNode, address, clientNode, acceptsWrites, loginOwnerNode, sockets } = attempt;
    const isRaftDatabase = hasElections(database);
    const isBackup = !acceptsWrites && !isRaftDatabase;
    const runAttempt = () => attemptOvsdb(attempt, { database: id, tls: clients.getTlsFiles(clientNode), isBackup });
    const isPlainTcp = !address.startsWith('ssl:');
    const testsDifferingAddress = attempt.clientsWithThisAddress !== undefined;
    if (isPlainTcp || testsDifferingAddress) await runAttempt();
    else if (loginOwnerNode !== undefined) {
      // The client's certificate is the fingerprint, so a new certificate is tested at once.
      const certificate = await readCertificate(sockets, clients.getTlsFiles(loginOwnerNode)?.certificate ?? '');
      const validityMs = successValidityMs.clientCertificate;
      await throttle.run(`${loginOwnerNode} to ${serverNode}`, certificate ?? '', validityMs, runAttempt);
    } else {
      const validityMs = acceptsWrites ? successValidityMs.leader[id] : successValidityMs.follower;
      await throttle.run(`${serverNode} from ${clientNode}`, await readFingerprint(attempt), validityMs, runAttempt);
    }
  };

  /** Reads a server's listener settings, and stores the advice if they explain the error. */
  const storeListenerAdvice = async ({ node, address }: ClientTarget, error: LabError): Promise<void> => {
    const server = lab.nodes.findByName(node);
    const listeners = server === undefined ? null : await readListeners(lab.getSockets(server.id), database);
    const failedServer = { lab: labName, node, address, database, clients };
    const advice = listeners === null ? null : suggestListenerRepair(failedServer, error.message, listeners);
    if (advice !== null) adviceByError.set(error, advice);
  };

  /**
   * Advises clients whose remotes have a wrong protocol or port to use the address of each server. The command is
   * shown for one of them, if possible for the one whose error the warning quotes.
   */
  const adviseServerAddresses = ({ node, address, quote }: ClientFailure, clientNodes: readonly string[]): Advice => {
    const clientNode = clientNodes.includes(quote.node) ? quote.node : (clientNodes[0] ?? quote.node);
    const correctedRemotes = (getRemotes?.(clientNode) ?? '').replaceAll(
      /(?:tcp|ssl):([\d.]+):\d+/g,
      (remote, host: string) => getServerAddress?.(lab.nodes.findNameByAddress(host) ?? '') ?? remote,
    );
    // A list that lacks a server of a cluster would need a second repair.
    const servers = hasElections(database) ? lab.nodes.names.flatMap((name) => getServerAddress?.(name) ?? []) : [];
    const command = formatSetRemotesCommand(
      id,
      [...new Set([...splitRemotes(correctedRemotes), ...servers])].join(','),
    );
    const cause = `${remoteKeys[id]} on ${formatList(clientNodes)} has ${address}, but the server listens for clients on ${getServerAddress?.(node)}.`;
    return advise(labName, `${cause} Set it${clientNodes.length > 1 ? ' on each' : ''}`, {
      do: 'type',
      node: clientNode,
      command,
    });
  };

  return {
    getAddress: ({ clientAddress }) => clientAddress ?? null,
    getConfiguredAddress: (from, { address }) => {
      const remote = findMismatchedRemote(getRemotes?.(from), address);
      return remote !== undefined && canUse(from, remote) ? remote : undefined;
    },
    hasCredentials: (from, { clientAddress = '' }) => canUse(from, clientAddress),
    // Each node's client has its own certificate. It needs a separate test only if the servers use other certificates.
    hasLoginPerClient: clients.getServerCertificatePath !== undefined,
    // The probe of the Northbound already tests these client certificates.
    areLoginsTestedElsewhere: id === 'sb',
    succeedsWithoutQuorum: true,
    attempt: async (attempt) => {
      try {
        await attemptThrottled(attempt);
      } catch (error) {
        onFailure?.(attempt.node);
        // The listener settings of the server can explain these two errors. They are read now, because `explainFailure`
        // is synchronous.
        // oxlint-disable-next-line quorate/own-words -- the words of the C library and of ovsdb-server
        if (error instanceof LabError && /Connection refused|read only mode/.test(error.message))
          await storeListenerAdvice(attempt, error);
        throw error;
      }
    },
    explainFailure: (failure) => {
      // `quote` is the error message that a client got, and `quote.node` is that client's node.
      const { node, address, error, quote, clientsWithThisAddress } = failure;
      if (clientsWithThisAddress !== undefined) return adviseServerAddresses(failure, clientsWithThisAddress);
      return (
        adviceByError.get(error) ??
        explainError(quote, listCertificateCauses({ lab: labName, node, address, database, clients }, quote.node))
      );
    },
  };
}

/**
 * Reads a certificate from a node, or returns null if it cannot be read. The attempt itself then shows what that means
 * for clients.
 */
async function readCertificate(sockets: NodeSockets, path: string): Promise<string | null> {
  return (await tryRead(readNodeFile(sockets, `file:${path}`, 1000 * sockets.timeoutFactor)))?.toString() ?? null;
}

/**
 * Tests whether a server would accept a write, with a transaction of an insert and `abort` (RFC 7047, 5.2.8). The
 * server checks the insert like any other, and then drops it. It reaches neither the Raft log nor the server's log, and
 * a follower handles it without its leader.
 * @throws LabError as `ClientProbe.attempt` describes
 */
export async function attemptOvsdb(attempt: ClientAttempt, { database, tls, isBackup }: OvsdbAttempt): Promise<void> {
  const { sockets, address, timeout } = attempt;
  const { schema, table } = probeTables[database];
  const operations: readonly Json[] = isBackup ? [] : [{ op: 'insert', table, row: {} }, { op: 'abort' }];
  const response = await requestFromPeer({
    sockets,
    address,
    tls,
    timeoutMs: timeout,
    method: 'transact',
    params: [schema, ...operations],
  });
  try {
    parseTransactResults(response);
  } catch (error) {
    // `aborted` is the expected result: the server has accepted the insert.
    if (!(error instanceof LabError) || error.detail !== 'aborted') throw error;
  }
}
