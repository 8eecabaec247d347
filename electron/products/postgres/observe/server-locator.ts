import { findPrograms, readRunningPrograms, type RunningPrograms } from '../../../core/observers/running-programs.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { defaultPostgresPort, postgresConfigFolder, postgresDataFolder } from '../commands.ts';
import { findConfiguredValue, getConfiguredDataFolder, mainConfigFile } from '../server-location.ts';
import { findDataTool, type DataTool } from './data-tool.ts';
import { findRunningServer, readServerFile, type RunningServer } from './server-files.ts';

const readTimeoutMs = 3000;

/**
 * Keeps track of where the PostgreSQL server of a node listens and has its data. A server that responds says so itself.
 * For any other, the sources are `postmaster.pid`, the node's processes, and last the configuration.
 */
export class ServerLocator {
  dataFolder = postgresDataFolder;
  port = defaultPostgresPort;
  /** The relay's address of the server. It begins as Debian's default socket. */
  socket = `/var/run/postgresql/.s.PGSQL.${defaultPostgresPort}`;
  /** The tool that was working on the data when no server ran, or null. */
  tool: DataTool | null = null;
  #searchedAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly options: Pick<SourceOptions, 'sockets' | 'now'>) {}

  /** Records what a responding server has reported. */
  confirm({ dataFolder, port }: Pick<RunningServer, 'dataFolder' | 'port'>): void {
    this.dataFolder = dataFolder;
    this.port = port;
    this.tool = null;
    this.#searchedAt = Number.NEGATIVE_INFINITY;
  }

  isSearchDue(searchIntervalMs: number): boolean {
    return this.options.now() - this.#searchedAt >= searchIntervalMs;
  }

  /**
   * Finds the running server, and switches to its socket. Returns null if none runs.
   * @param searchIntervalMs how often to search the whole node, if no server runs in the known data folder
   */
  async findServer(searchIntervalMs: number): Promise<RunningServer | null> {
    let server = await findRunningServer(this.options.sockets, this.dataFolder);
    if (server === null && this.isSearchDue(searchIntervalMs)) server = await this.#searchNode();
    // The first lines of the file are written before the server listens.
    if (server === null || server.status === '') return server;
    this.confirm(server);
    this.socket = server.socket ?? `tcp:127.0.0.1:${server.port}`;
    return server;
  }

  async #searchNode(): Promise<RunningServer | null> {
    const { sockets, now } = this.options;
    this.#searchedAt = now();
    const [config, running] = await Promise.all([
      readServerFile(sockets, mainConfigFile),
      tryRead(readRunningPrograms(sockets, readTimeoutMs * sockets.timeoutFactor)),
    ]);
    if (typeof config === 'string') {
      this.dataFolder = getConfiguredDataFolder(config);
      const alterSystemFile = await readServerFile(sockets, `${this.dataFolder}/postgresql.auto.conf`);
      this.port = Number(findConfiguredValue(`${config}\n${alterSystemFile ?? ''}`, 'port')) || this.port;
    }
    this.tool = running === undefined ? null : findDataTool(running, this.dataFolder);
    const pid = running === undefined ? null : findPostmaster(running, config === null);
    // A server works in its data folder.
    return findRunningServer(sockets, pid === null ? this.dataFolder : `/proc/${pid}/cwd`);
  }
}

/**
 * Finds the main process of the lab's server. A further cluster on the node is not the lab's, unless it is the only one
 * and the deployed one was dropped or renamed.
 */
export function findPostmaster(running: RunningPrograms, isDeployedClusterGone: boolean): number | null {
  // The server's other processes replace their command line with a title.
  const postmasters = findPrograms(running, 'postgres').filter(
    ({ argv }) => argv[0]?.startsWith('postgres: ') !== true,
  );
  const deployed = postmasters.find(({ argv }) => argv.some((word) => `${word}/`.includes(`${postgresConfigFolder}/`)));
  const only = isDeployedClusterGone && postmasters.length === 1 ? postmasters[0] : undefined;
  return (deployed ?? only)?.pid ?? null;
}
