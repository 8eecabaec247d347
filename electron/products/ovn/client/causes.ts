import { hasVotes } from '../../../../shared/model/database.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { advise, type Advice, type Remedy } from '../../../../shared/verdict/remedy.ts';
import type { KnownCause } from '../../../core/recipes/causes.ts';
import { control, localCtl } from '../observe/ovsdb/appctl.ts';
import type { OvnDatabase } from '../observe/ovsdb/database-server.ts';
import type { Listeners } from './listeners.ts';
import type { Tls } from './test-client.ts';

/** How clients connect in the labs of a recipe, and what repairs that. */
export interface OvsdbClients {
  /** The files of a client on this node. Null for plain TCP. */
  tlsOf(node: string): Tls | null;
  /** Path of the certificate of a server, if that is not the one of its node's clients. */
  serverCertificate?(database: 'nb' | 'sb'): string;
  /** The clients on a node use the addresses in `external_ids:ovn-nb` of its Open vSwitch. */
  readonly usesOvnNb?: true;
  /** Where the servers get the address that they listen on. Missing if a cluster manager decides that. */
  readonly listens?: 'by option' | 'by table';
  /** Gives a node a new certificate, for the server of a database or for its clients. */
  renew?(node: string, owner: OvnDatabase['id'] | 'client'): Remedy;
}

/** A server that a client could not use. */
export interface FailedServer {
  /** Name of the lab, for commands. */
  readonly lab: string;
  readonly node: string;
  /** E.g. `ssl:172.28.31.11:6641`. */
  readonly address: string;
  readonly database: OvnDatabase;
  readonly clients: OvsdbClients;
}

/**
 * The patterns have the words of OpenSSL, and those of BoringSSL in the desktop app.
 * @param from the node of the client
 */
export function certificateCauses({ lab, node, database, clients }: FailedServer, from: string): readonly KnownCause[] {
  const renewal = (pattern: RegExp, cause: string, remedy: Remedy | undefined): KnownCause => ({
    pattern,
    advice: () => (remedy === undefined ? { fix: cause } : advise(lab, `${cause} Renew it`, remedy)),
  });
  return [
    renewal(/CERT_HAS_EXPIRED/, `The certificate of ${node} has expired.`, clients.renew?.(node, database.id)),
    renewal(
      /DEPTH_ZERO_SELF_SIGNED_CERT/,
      `The certificate of ${node} is not signed by the cluster's authority.`,
      clients.renew?.(node, database.id),
    ),
    renewal(
      /alert.certificate.expired/i,
      `The certificate of the client on ${from} has expired.`,
      clients.renew?.(from, 'client'),
    ),
  ];
}

/** The repair if the server's own settings explain the client's error; otherwise null, e.g. for a firewall. */
export function listenerAdvice(
  server: FailedServer,
  error: string,
  { remotes, connections }: Listeners,
): Advice | null {
  const { lab, node, address, database, clients } = server;
  const [protocol, , port] = address.split(':');
  const isOnPort = (remote: string) => remote.split(':')[1] === port;
  const run = (lead: string, command: string) => advise(lab, lead, { do: 'type', node, command });
  const usesTable = remotes.some((remote) => remote.startsWith('db:'));
  const row = connections.find(({ target }) => isOnPort(target));
  if (error.includes('read only mode')) {
    // Without Raft, a backup says the same.
    if (!usesTable || row === undefined || !(row.readOnly || hasVotes(database))) return null;
    const cause = `The server has opened ${row.target} read-only.`;
    const target = otherSpelling(row.target);
    if (target === null)
      return { fix: `${cause} Set read_only=false in the table Connection, and restart the servers.` };
    const change = shellLine(['set', 'Connection', row.uuid, 'read_only=false', `target="${target}"`]);
    return run(`${cause} It only applies a change together with a new target`, `${localCtl(database)} ${change}`);
  }
  if (clients.listens === undefined || remotes.some(isOnPort) || (usesTable && row !== undefined)) return null;
  const lead = `The server has no remote on port ${port}. Add it`;
  const add = (remote: string) => run(lead, `${control(database)} ovsdb-server/add-remote ${remote}`);
  if (clients.listens === 'by option') return add(`p${protocol}:${port}:0.0.0.0`);
  if (!usesTable) return add(`db:${database.name},${database.id.toUpperCase()}_Global,connections`);
  // The command replaces all rows.
  const targets = [...connections.map(({ target }) => target), `p${protocol}:${port}`];
  return run(lead, `${localCtl(database)} set-connection ${shellLine(targets)}`);
}

/** Another target that listens on all addresses, too. Null for one with a particular address. */
function otherSpelling(target: string): string | null {
  const [, start, wildcard] = /^(\w+:\d+)(:0\.0\.0\.0|:\[::\])?$/.exec(target) ?? [];
  return start === undefined ? null : wildcard === undefined ? `${start}:0.0.0.0` : start;
}
