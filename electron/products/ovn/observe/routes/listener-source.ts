import { posix } from 'node:path';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { RunningProgramsSource } from '../../../../core/observers/running-programs-watch.ts';
import {
  findPrograms,
  listListenersOf,
  listOptionValues,
  type Listener,
} from '../../../../core/observers/running-programs.ts';
import { readListeners, type OvsdbListeners } from '../../client/listeners.ts';
import type { TlsFiles } from '../../client/tls-files.ts';
import type { ObservedOvnDatabase } from '../ovsdb/database-server.ts';

/** The daemons that are clients of the databases. northd is first, since no role restricts what it may write. */
const clientPrograms = ['ovn-northd', 'ovn-controller'];

/**
 * Polls what runs in a node, and asks its OVSDB servers for their remotes whenever their processes or sockets have
 * changed.
 */
export class ListenerSource extends RunningProgramsSource {
  readonly #listenersById = new Map<string, OvsdbListeners>();
  /** By database: the servers' processes and sockets at the time when its remotes were read. */
  readonly #stateAtRead = new Map<string, string>();
  #reportedJson = '';

  constructor(
    private readonly sourceOptions: SourceOptions,
    private readonly databases: readonly ObservedOvnDatabase[],
  ) {
    super(sourceOptions, ['ovsdb-server', ...clientPrograms]);
  }

  /** The listening sockets of all OVSDB servers in the node, or null if they are unknown. */
  get serverSockets(): readonly Listener[] | null {
    const { running } = this;
    if (running === null || this.failure !== null) return null;
    return findPrograms(running, 'ovsdb-server').flatMap((server) => listListenersOf(running, server));
  }

  /** The TLS files in the arguments of a client in the node, or null if none has any. */
  get clientTlsFiles(): TlsFiles | null {
    const { running } = this;
    const clients = running === null ? [] : clientPrograms.flatMap((name) => findPrograms(running, name));
    return clients.flatMap(({ argv }) => parseTlsFiles(argv) ?? [])[0] ?? null;
  }

  /**
   * Returns the remotes of a database's server. Until it has reported them, those in its arguments apply. Null if they
   * are unknown.
   */
  getListeners(id: string): OvsdbListeners | null {
    const { running } = this;
    const reported = this.#listenersById.get(id) ?? null;
    const socket = this.databases.find((database) => database.id === id)?.socket;
    if (reported !== null || running === null || socket === undefined) return reported;
    const remotes = findPrograms(running, 'ovsdb-server')
      .map(({ argv }) => listOptionValues(argv, '--remote'))
      .find((list) => list.some((remote) => remote.endsWith(`/${posix.basename(socket)}`)));
    return remotes?.some((remote) => /^p(?:tcp|ssl):/.test(remote)) === true ? { remotes, connections: [] } : null;
  }

  /** Also reads the remotes again, because a server can change its protocol and keep its port. */
  override refresh(): void {
    this.#stateAtRead.clear();
    super.refresh();
  }

  protected override async pollOnce(): Promise<void> {
    await super.pollOnce();
    const { running } = this;
    const state = JSON.stringify([running && findPrograms(running, 'ovsdb-server'), this.serverSockets]);
    const outdated = this.databases.filter(({ id }) => this.#stateAtRead.get(id) !== state);
    await Promise.all(
      outdated.map(async (database) => {
        const listeners = await readListeners(this.sourceOptions.sockets, database);
        if (listeners === null) return void this.#listenersById.delete(database.id);
        this.#listenersById.set(database.id, listeners);
        this.#stateAtRead.set(database.id, state);
      }),
    );
  }

  protected override afterPoll(): void {
    super.afterPoll();
    const json = JSON.stringify([...this.#listenersById]);
    if (json === this.#reportedJson) return;
    this.#reportedJson = json;
    this.sourceOptions.onChange();
  }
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
