import { isIPv4 } from 'node:net';
import type { OvnDatabase } from '../ovsdb/database-server.ts';

/** What is needed to tell where a remote leads. */
export interface RemoteFacts {
  /** The node of the client. */
  readonly node: string;
  readonly database: OvnDatabase;
  readonly nodeAt: (address: string) => string | null;
  /** An address that no node has can lead to the servers, e.g. a virtual one. */
  readonly hasSharedAddress: boolean;
}

const otherPort: Readonly<Record<string, string>> = { nb: '6642', sb: '6641' };
const plainPath = (path: string) => path.replace(/^\/var\/run\//, '/run/').replaceAll('//', '/');

/** The nodes whose server of a database these remotes lead to. Null if that cannot be told, e.g. for a host name. */
export function serversAt(remotes: readonly string[], facts: RemoteFacts): readonly string[] | null {
  const each = remotes.map((remote) => serverAt(remote, facts));
  return each.length === 0 || each.includes(null) ? null : each.flatMap((nodes) => nodes ?? []);
}

function serverAt(remote: string, { node, database, nodeAt, hasSharedAddress }: RemoteFacts): readonly string[] | null {
  const [protocol, host = '', port] = remote.split(':');
  if (protocol === 'unix')
    return host.startsWith('/') ? (plainPath(host) === plainPath(database.socket) ? [node] : []) : null;
  if (!isIPv4(host)) return null;
  if (port === otherPort[database.id]) return [];
  const server = host.startsWith('127.') ? node : nodeAt(host);
  return server !== null ? [server] : hasSharedAddress ? null : [];
}
