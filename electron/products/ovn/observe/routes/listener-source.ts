import { posix } from 'node:path';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { RunningProgramsSource } from '../../../../core/observers/running-programs-watch.ts';
import {
  findPrograms,
  listListenersOf,
  listOptionValues,
  type Listener,
  type RunningPrograms,
} from '../../../../core/observers/running-programs.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';
import { tryRead } from '../../../../lib/try-read.ts';
import { readListeners, type OvsdbListeners } from '../../client/listeners.ts';
import type { TlsFiles } from '../../client/tls-files.ts';
import { normalisePath } from '../ovsdb/bound-sockets.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';
import { listServerEndpoints, splitRemotes, type Endpoint } from './endpoints.ts';

/** The daemons that are clients of the databases. northd is first, since no role restricts what it may write. */
const clientPrograms = ['ovn-northd', 'ovn-controller'];

const hostsTimeoutMs = 3000;

/**
 * Polls what runs in a node, and asks its OVSDB servers for their remotes whenever their processes or sockets have
 * changed.
 */
export class ListenerSource extends RunningProgramsSource {
  readonly #listenersById = new Map<string, OvsdbListeners>();
  /** By database: the servers' processes and sockets at the time when its remotes were read. */
  readonly #stateAtRead = new Map<string, string>();
  /** By database and node address. Each view of the lab asks for them many times, and only a poll changes them. */
  readonly #endpointsCache = new Map<string, readonly Endpoint[] | null>();
  #serverSockets: readonly Listener[] | null = null;
  #clientTlsFiles: TlsFiles | null = null;
  /** The node's `/etc/hosts`. Null until a host name is looked up, since it is only read from then on. */
  #hosts: string | null = null;
  #reportedJson = '';

  constructor(
    private readonly sourceOptions: SourceOptions,
    private readonly databases: readonly ObservedOvnDatabase[],
  ) {
    super(sourceOptions, ['ovsdb-server', ...clientPrograms]);
  }

  /** The TLS files in the arguments of a client in the node, or null if none has any. */
  get clientTlsFiles(): TlsFiles | null {
    return this.#clientTlsFiles;
  }

  /**
   * Lists the endpoints at which a database's server accepts clients, or returns null if they are unknown.
   * @param nodeAddress the host for a remote that listens on all addresses
   */
  listEndpoints(id: string, nodeAddress: string): readonly Endpoint[] | null {
    const key = `${id} ${nodeAddress}`;
    const cached = this.#endpointsCache.get(key);
    if (cached !== undefined) return cached;
    const listeners = this.#getListeners(id);
    const endpoints = listeners && listServerEndpoints(listeners, this.#serverSockets, nodeAddress);
    this.#endpointsCache.set(key, endpoints);
    return endpoints;
  }

  /** Returns the address of a name in the node's `/etc/hosts`. Null if it has none, or the file was not read yet. */
  lookUpHost(name: string): string | null {
    if (this.#hosts === null) super.refresh();
    this.#hosts ??= '';
    const entries = this.#hosts.split('\n').map((line) => line.replace(/#.*/, '').trim().split(/\s+/));
    return entries.find(([address = '', ...names]) => !address.includes(':') && names.includes(name))?.[0] ?? null;
  }

  /**
   * Returns the sources of the relay that listens on this port or Unix socket, from its argument
   * `relay:DATABASE:REMOTES` (ovsdb(7)). Null if no relay of this database does.
   */
  findRelaySources(databaseName: string, portOrPath: number | string): readonly string[] | null {
    const { running } = this;
    const prefix = `relay:${databaseName}:`;
    const [sources] = (running === null ? [] : findPrograms(running, 'ovsdb-server')).flatMap((server) => {
      const argument = server.argv.find((word) => word.startsWith(prefix));
      if (running === null || argument === undefined) return [];
      const isListening =
        listListenersOf(running, server).some(({ port }) => port === portOrPath) ||
        listOptionValues(server.argv, '--remote').some(
          (one) => normalisePath(one.replace(/^punix:/, '')) === portOrPath,
        );
      return isListening ? argument.slice(prefix.length) : [];
    });
    return sources === undefined ? null : splitRemotes(sources);
  }

  /** Also reads the remotes again, because a server can change its protocol and keep its port. */
  override refresh(): void {
    this.#stateAtRead.clear();
    super.refresh();
  }

  protected override async pollOnce(): Promise<void> {
    await super.pollOnce();
    const { sockets } = this.sourceOptions;
    if (this.#hosts !== null) {
      const file = await tryRead(readNodeFile(sockets, 'file:/etc/hosts', hostsTimeoutMs * sockets.timeoutFactor));
      this.#hosts = file?.toString() ?? this.#hosts;
    }
    const { running } = this;
    this.#serverSockets = running === null || this.failure !== null ? null : listServerSockets(running);
    this.#clientTlsFiles = running && findClientTlsFiles(running);
    this.#endpointsCache.clear();
    const state = JSON.stringify([running && findPrograms(running, 'ovsdb-server'), this.#serverSockets]);
    const outdated = this.databases.filter(({ id }) => this.#stateAtRead.get(id) !== state);
    await Promise.all(
      outdated.map(async (database) => {
        const listeners = await readListeners(sockets, database);
        this.#endpointsCache.clear();
        if (listeners === null) return void this.#listenersById.delete(database.id);
        this.#listenersById.set(database.id, listeners);
        this.#stateAtRead.set(database.id, state);
      }),
    );
  }

  protected override afterPoll(): void {
    super.afterPoll();
    const json = JSON.stringify([...this.#listenersById, this.#hosts]);
    if (json === this.#reportedJson) return;
    this.#reportedJson = json;
    this.sourceOptions.onChange();
  }

  /**
   * Returns the remotes of a database's server. Until it has reported them, those in its arguments apply. Null if they
   * are unknown.
   */
  #getListeners(id: string): OvsdbListeners | null {
    const { running } = this;
    const reported = this.#listenersById.get(id) ?? null;
    const socket = this.databases.find((database) => database.id === id)?.socket;
    if (reported !== null || running === null || socket === undefined) return reported;
    const remotes = findPrograms(running, 'ovsdb-server')
      .map(({ argv }) => listOptionValues(argv, '--remote'))
      .find((list) => list.some((remote) => remote.endsWith(`/${posix.basename(socket)}`)));
    return remotes?.some((remote) => /^p(?:tcp|ssl):/.test(remote)) === true ? { remotes, connections: [] } : null;
  }
}

/** Lists the listening sockets of all OVSDB servers in a node. */
const listServerSockets = (running: RunningPrograms): readonly Listener[] =>
  findPrograms(running, 'ovsdb-server').flatMap((server) => listListenersOf(running, server));

function findClientTlsFiles(running: RunningPrograms): TlsFiles | null {
  const clients = clientPrograms.flatMap((name) => findPrograms(running, name));
  return clients.flatMap(({ argv }) => parseTlsFiles(argv) ?? [])[0] ?? null;
}

/** Reads the TLS options that all programs of OVN share (ovn-northd(8)). Null unless all three are absolute paths. */
function parseTlsFiles(argv: readonly string[]): TlsFiles | null {
  const readPath = (...options: readonly string[]) =>
    options.flatMap((option) => listOptionValues(argv, option)).findLast((path) => path.startsWith('/'));
  const key = readPath('-p', '--private-key');
  const certificate = readPath('-c', '--certificate');
  const caCertificate = readPath('-C', '--ca-cert', '--bootstrap-ca-cert');
  return key && certificate && caCertificate ? { key, certificate, caCertificate } : null;
}
