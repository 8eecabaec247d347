import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { addressOn } from '../../../engines/nodes/addresses.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readFile } from '../../../engines/nodes/read-file.ts';
import type { ClientProbe, Target, Attempt } from '../../../core/observers/client-probe.ts';
import type { ObservedLab } from '../../../core/observers/observed-lab.ts';
import { explain } from '../../../core/recipes/causes.ts';
import type { OvnDatabase } from '../observe/ovsdb/database-server.ts';
import { certificateCauses, listenerAdvice, type OvsdbClients } from './causes.ts';
import { readListeners } from './listeners.ts';
import { askPeer } from './peer-session.ts';
import { resultsOf } from './rows.ts';
import type { Tls } from './test-client.ts';

const ports = { nb: 6641, sb: 6642 } as const;
/**
 * Milliseconds for which a success over TLS holds: with the leader of each database, with the others, and for one
 * client's certificate.
 */
const rests = { nb: 9000, sb: 19_000, follower: 59_000, client: 600_000 } as const;

/** The keys in `external_ids` of Open vSwitch that have the addresses of each database. */
export const remoteKeys = { nb: 'ovn-nb', sb: 'ovn-remote' } as const;

/** The command that sets a key in `external_ids` of a node's Open vSwitch. */
export const settingLine = (key: string, value: string): string =>
  shellLine(['ovs-vsctl', 'set', 'open_vswitch', '.', `external_ids:${key}=${value}`]);

/** The command that sets one of {@link remoteKeys} on a node. */
export const setRemotesLine = (id: keyof typeof remoteKeys, remotes: string): string =>
  settingLine(remoteKeys[id], `"${remotes}"`);

/** A row that clients may insert. Every chassis may add to `MAC_Binding`, also with role-based access control. */
const probed = {
  nb: { schema: 'OVN_Northbound', table: 'DNS' },
  sb: { schema: 'OVN_Southbound', table: 'MAC_Binding' },
} as const;

export interface OvsdbAttempt {
  readonly database: keyof typeof probed;
  /** The files of the client in its node. Null for plain TCP. */
  readonly tls: Tls | null;
  /** A backup refuses every write, so it is only asked for the empty transaction. */
  readonly isBackup: boolean;
}

/**
 * Spares attempts over TLS. One takes 30 times the processor time of a question on an open socket, which an idle lab
 * must not spend every few seconds for each of its servers.
 */
export class Handshakes {
  readonly #worked = new Map<string, { readonly at: Millis; readonly state: string }>();

  constructor(private readonly now: () => Millis) {}

  /**
   * Runs an attempt, unless the last one to this server has worked within `rest` milliseconds, and in the same `state`.
   * @param state everything that is cheap to see and could change the result
   */
  async run(server: string, state: string, rest: number, attempt: () => Promise<void>): Promise<void> {
    const last = this.#worked.get(server);
    if (last?.state === state && this.now() - last.at < rest) return;
    this.#worked.delete(server);
    await attempt();
    this.#worked.set(server, { at: this.now(), state });
  }
}

/** The usual address of a server for its clients, e.g. `tcp:172.28.31.11:6641`. Null if there is no such node. */
export function clientAddress(
  { nodes }: ObservedLab,
  clients: OvsdbClients,
  id: 'nb' | 'sb',
  node: string,
): string | null {
  const host = addressOn(nodes.named(node), 'mgmt');
  return host === null ? null : `${clients.tlsOf(node) === null ? 'tcp' : 'ssl'}:${host}:${ports[id]}`;
}

/** The addresses of all servers, as in `ovn-remote`. Null if clients do not use the servers' own addresses. */
export function allRemotes(lab: ObservedLab, clients: OvsdbClients | undefined, database: DatabaseView): string | null {
  if (clients === undefined) return null;
  const remoteOf = (node: string) => clientAddress(lab, clients, database.id === 'sb' ? 'sb' : 'nb', node) ?? [];
  return quorumOf(database).members.flatMap(remoteOf).join(',');
}

/**
 * Asks the servers of the Northbound or the Southbound as their clients do, for `probeClients`. It uses OVN's usual
 * port on the management network; replace `addressOf` if clients use another address.
 * @param remotesOf the setting of a node that {@link remoteKeys} names, if its clients go by that
 */
export function ovsdbProbe(
  lab: ObservedLab,
  database: OvnDatabase,
  clients: OvsdbClients,
  remotesOf: (node: string) => string | undefined = () => undefined,
): ClientProbe {
  const id = database.id === 'sb' ? 'sb' : 'nb';
  /** Causes that the server's settings showed when an attempt failed. */
  const found = new WeakMap<LabError, Advice>();
  const { name } = lab.request;
  const handshakes = new Handshakes(lab.now);
  /** The server that takes the writes is tried often enough without a look at its settings. */
  const stateOf = async ({ node, address, writes }: Target) => {
    const { id: nodeId = '', since } = lab.nodes.named(node) ?? {};
    const sockets = lab.sockets(nodeId);
    const certificate = clients.serverCertificate?.(id) ?? clients.tlsOf(node)?.certificate ?? '';
    const settings = writes
      ? null
      : await Promise.all([readListeners(sockets, database), readCertificate(sockets, certificate)]);
    return JSON.stringify([address, nodeId, since, settings]);
  };
  const addressOf = (node: string) => clientAddress(lab, clients, id, node);
  return {
    addressOf: ({ node }) => addressOf(node),
    configured: (from, { address }) => otherRemote(remotesOf(from), address),
    hasOwnLogin: clients.serverCertificate !== undefined,
    sharesLogins: id === 'sb',
    attempt: async (attempt) => {
      const { node, address, from, writes, own, sockets } = attempt;
      try {
        const isBackup = !writes && !hasVotes(database);
        const run = () => attemptOvsdb(attempt, { database: id, tls: clients.tlsOf(from), isBackup });
        if (!address.startsWith('ssl:') || attempt.only !== undefined) await run();
        else if (own !== undefined) {
          const certificate = await readCertificate(sockets, clients.tlsOf(own)?.certificate ?? '');
          await handshakes.run(`${own} to ${node}`, certificate ?? '', rests.client, run);
        } else
          await handshakes.run(
            `${node} from ${from}`,
            await stateOf(attempt),
            writes ? rests[id] : rests.follower,
            run,
          );
      } catch (error) {
        // oxlint-disable-next-line quorate/own-words -- the words of the C library and of ovsdb-server
        if (!(error instanceof LabError) || !/Connection refused|read only mode/.test(error.message)) throw error;
        const server = lab.nodes.named(node);
        const listeners = server === undefined ? null : await readListeners(lab.sockets(server.id), database);
        const facts = { lab: name, node, address, database, clients };
        const advice = listeners === null ? null : listenerAdvice(facts, error.message, listeners);
        if (advice !== null) found.set(error, advice);
        throw error;
      }
    },
    explain: ({ node, address, error, quote, only }) => {
      if (only === undefined)
        return (
          found.get(error) ??
          explain(quote, certificateCauses({ lab: name, node, address, database, clients }, quote.node))
        );
      const client = only.includes(quote.node) ? quote.node : (only[0] ?? quote.node);
      const right = (remotesOf(client) ?? '').replaceAll(
        /(?:tcp|ssl):([\d.]+):\d+/g,
        (remote, host: string) => addressOf(lab.nodes.at(host) ?? '') ?? remote,
      );
      const key = remoteKeys[id];
      const command = setRemotesLine(id, right);
      const cause = `${key} on ${listed(only)} has ${address}, but the server listens for clients on ${addressOf(node)}.`;
      return advise(name, `${cause} Set it${only.length > 1 ? ' on each' : ''}`, { do: 'type', node: client, command });
    },
  };
}

/**
 * The entry of a list of remotes that has the host of the usual one, but another protocol or port. None if the list
 * also has the usual one.
 */
export function otherRemote(list: string | undefined, usual: string): string | undefined {
  const remotes = list?.split(/[, ]+/) ?? [];
  const host = usual.split(':')[1];
  return remotes.includes(usual)
    ? undefined
    : remotes.find((remote) => /^(?:tcp|ssl):([\d.]+):\d+$/.exec(remote)?.[1] === host);
}

/** Null if it cannot be read. The attempt then tells what that means for clients. */
async function readCertificate(sockets: NodeSockets, path: string): Promise<string | null> {
  try {
    return (await readFile(sockets, `file:${path}`, 1000 * sockets.timeoutFactor))?.toString() ?? null;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return null;
  }
}

/**
 * A transaction with an insert and `abort` (RFC 7047, 5.2.8). The server checks the insert like any other, and then
 * drops it. That reaches neither the Raft log nor the server's own, and a follower does it without its leader.
 * @throws LabError as `ClientProbe.attempt` describes
 */
export async function attemptOvsdb(attempt: Attempt, { database, tls, isBackup }: OvsdbAttempt): Promise<void> {
  const { sockets, address, timeout } = attempt;
  const { schema, table } = probed[database];
  const operations: readonly Json[] = isBackup ? [] : [{ op: 'insert', table, row: {} }, { op: 'abort' }];
  const answer = await askPeer({ sockets, address, tls, timeout, method: 'transact', params: [schema, ...operations] });
  try {
    resultsOf(answer);
  } catch (error) {
    if (!(error instanceof LabError) || error.detail !== 'aborted') throw error;
  }
}
