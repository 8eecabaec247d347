import type { Warning } from '../../../../shared/model/warning.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { advise, type Advice, type Remedy } from '../../../../shared/verdict/remedy.ts';
import type { KnownCause } from '../../../core/recipes/causes.ts';
import { formatAppctlPrefix, formatLocalCtlCommand } from '../observe/ovsdb/appctl.ts';
import type { ObservedOvnDatabase } from '../observe/ovsdb/database-server.ts';
import type { OvsdbListeners } from './listeners.ts';
import type { TlsFiles } from './tls-files.ts';

/**
 * Describes how clients connect to the OVSDB servers in the labs of a recipe. The observer uses it to probe the servers
 * and to suggest repairs.
 */
export interface OvsdbClients {
  /** Returns the paths of the TLS files of a client on this node, or null if it has none. */
  getTlsFiles(node: string): TlsFiles | null;
  /**
   * Returns the path of a server's certificate. Omitted if servers use the same certificate as the clients on their
   * node.
   */
  getServerCertificatePath?(database: 'nb' | 'sb'): string;
  /** Set if the clients on a node use the addresses in `external_ids:ovn-nb` of its Open vSwitch. */
  readonly readsRemotesFromOvs?: true;
  /**
   * Whether the servers get their listen address from a command-line option or from the table `Connection`. Omitted if
   * a cluster manager decides it.
   */
  readonly listenerSource?: 'by option' | 'by table';
  /** Returns the remedy that gives a node a new certificate, for the server of a database or for its clients. */
  getRenewalRemedy?(node: string, owner: ObservedOvnDatabase['id'] | 'client'): Remedy;
}

/** A server that a client could not use. */
export interface FailedServer {
  /** The name of the lab, for suggested commands. */
  readonly lab: string;
  readonly node: string;
  /** The server's address, e.g. `ssl:172.28.31.11:6641`. */
  readonly address: string;
  readonly database: ObservedOvnDatabase;
  readonly clients: OvsdbClients;
}

/**
 * Lists the certificate errors that a client can get, each with its advice. The patterns match the messages of OpenSSL,
 * and those of BoringSSL in the desktop app.
 */
export function listCertificateCauses(
  { lab, node, database, clients }: FailedServer,
  clientNode: string,
): readonly KnownCause[] {
  const buildRenewalCause = (pattern: RegExp, cause: string, remedy: Remedy | undefined): KnownCause => ({
    pattern,
    advice: () => (remedy === undefined ? { fix: cause } : advise(lab, `${cause} Renew it`, remedy)),
  });
  return [
    buildRenewalCause(
      /CERT_HAS_EXPIRED/,
      `The certificate of ${node} has expired.`,
      clients.getRenewalRemedy?.(node, database.id),
    ),
    buildRenewalCause(
      /DEPTH_ZERO_SELF_SIGNED_CERT/,
      `The certificate of ${node} is not signed by the cluster's authority.`,
      clients.getRenewalRemedy?.(node, database.id),
    ),
    buildRenewalCause(
      /alert.certificate.expired/i,
      `The certificate of the client on ${clientNode} has expired.`,
      clients.getRenewalRemedy?.(clientNode, 'client'),
    ),
  ];
}

/**
 * Suggests a repair if the server's own listener settings explain a client's error: the port is read-only, or nothing
 * listens on it. Returns null for other causes, e.g. a firewall.
 * A *remote* is an address on which the server listens, e.g. `ptcp:6641` (`p` for passive). The special remote that
 * starts with `db:` makes the server also listen on the `target` address of each row in the table `Connection`.
 */
export function suggestListenerRepair(server: FailedServer, error: string, listeners: OvsdbListeners): Advice | null {
  return error.includes('read only mode')
    ? suggestWritableConnection(server, listeners)
    : suggestMissingRemote(server, listeners);
}

/** Returns the port of a remote, e.g. `6641` for `ptcp:6641:0.0.0.0`. */
const getRemotePort = (remote: string): string | undefined => remote.split(':')[1];

const usesConnectionTable = ({ remotes }: OvsdbListeners): boolean =>
  remotes.some((remote) => remote.startsWith('db:'));

const adviseTyping = ({ lab, node }: FailedServer, introduction: string, command: string): Advice =>
  advise(lab, introduction, { do: 'type', node, command });

/** Advises making the `Connection` row of the client's port writable. Null if that row is not the cause. */
function suggestWritableConnection(server: FailedServer, listeners: OvsdbListeners): Advice | null {
  const { address, database } = server;
  const [, , port] = address.split(':');
  const connection = listeners.connections.find(({ target }) => getRemotePort(target) === port);
  if (!usesConnectionTable(listeners) || connection === undefined) return null;
  // A server only applies a row's `read_only` when its target changes, so a listener can be read-only although its row
  // no longer says so. With Raft, that is the only explanation. Without Raft, the server may simply be a backup.
  const mayBeBackup = !connection.readOnly && !hasElections(database);
  if (mayBeBackup) return null;
  const cause = `The server has opened ${connection.target} read-only.`;
  // To make the server apply the change, the same target is written in another form.
  const respelledTarget = respellWildcardTarget(connection.target);
  if (respelledTarget === null)
    return { fix: `${cause} Set read_only=false in the table Connection, and restart the servers.` };
  const ctlArguments = formatShellLine([
    'set',
    'Connection',
    connection.uuid,
    'read_only=false',
    `target="${respelledTarget}"`,
  ]);
  return adviseTyping(
    server,
    `${cause} It only applies a change together with a new target`,
    `${formatLocalCtlCommand(database)} ${ctlArguments}`,
  );
}

/**
 * Advises adding a remote on the client's port, in the way in which the recipe configures listeners. Null if the port
 * has a remote, or if a cluster manager decides on the listeners.
 */
function suggestMissingRemote(
  server: FailedServer,
  listeners: OvsdbListeners,
): (Advice & Pick<Warning, 'followsFrom'>) | null {
  const { address, database, clients } = server;
  const [protocol, , port] = address.split(':');
  const isOnPort = (remote: string) => getRemotePort(remote) === port;
  const tableTargets = listeners.connections.map(({ target }) => target);
  const hasRemoteOnPort =
    listeners.remotes.some(isOnPort) || (usesConnectionTable(listeners) && tableTargets.some(isOnPort));
  if (clients.listenerSource === undefined || hasRemoteOnPort) return null;
  const introduction = `The server has no remote on port ${port}. Add it`;
  const adviseAddRemote = (remote: string) =>
    adviseTyping(server, introduction, `${formatAppctlPrefix(database)} ovsdb-server/add-remote ${remote}`);
  if (clients.listenerSource === 'by option') return adviseAddRemote(`p${protocol}:${port}:0.0.0.0`);
  // The listeners belong in the table. Either the server does not read the table, or the table lacks the row.
  if (!usesConnectionTable(listeners))
    return adviseAddRemote(`db:${database.name},${database.id.toUpperCase()}_Global,connections`);
  // `set-connection` replaces all rows, so the existing targets are repeated.
  const targets = [...tableTargets, `p${protocol}:${port}`];
  const command = `${formatLocalCtlCommand(database)} set-connection ${formatShellLine(targets)}`;
  // The table is replicated, so the warning about one server stands for those about the others.
  return {
    ...adviseTyping(server, introduction, command),
    followsFrom: { code: 'client/unreachable', database: database.id },
  };
}

/**
 * Returns a different spelling of a target that listens on all addresses, e.g. `ptcp:6641:0.0.0.0` for `ptcp:6641`.
 * Returns null for a target with a specific address.
 */
function respellWildcardTarget(target: string): string | null {
  const [, protocolAndPort, wildcard] = /^(\w+:\d+)(:0\.0\.0\.0|:\[::\])?$/.exec(target) ?? [];
  if (protocolAndPort === undefined) return null;
  return wildcard === undefined ? `${protocolAndPort}:0.0.0.0` : protocolAndPort;
}
