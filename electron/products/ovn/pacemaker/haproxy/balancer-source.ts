import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { querySocket } from '../../../../engines/nodes/query-socket.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { parseShowStat, type BackendStat, type ServerStat } from './show-stat.ts';

/** The interval between two polls, the shorter interval while a backend has no server, and the timeout of a poll. */
const timingMs = { usual: 1000, withoutServer: 250, timeout: 2000 };

/** The path of the `stats socket` in HAProxy's configuration. */
export const statsSocket = '/var/lib/haproxy/stats.sock';

/**
 * A server, with the time since which it has been UP or DOWN. That time is stabilised: HAProxy reports an age in whole
 * seconds, which would give a slightly different time in each response.
 */
export interface WatchedServer extends ServerStat {
  readonly since: Millis | null;
}

export interface WatchedBackend extends BackendStat {
  readonly servers: readonly WatchedServer[];
}

/**
 * Polls HAProxy for the state of the servers behind it. HAProxy pushes nothing, but a response costs it less than a
 * millisecond.
 */
export class BalancerSource extends PolledSource {
  #backends: readonly WatchedBackend[] = [];
  #absent = false;

  constructor(private readonly options: SourceOptions) {
    super(options.now);
    void this.poll();
  }

  /** The backends in the last response. */
  get backends(): readonly WatchedBackend[] {
    return this.#backends;
  }

  /** Whether the node responds, but HAProxy does not run on it. */
  get absent(): boolean {
    return this.#absent;
  }

  /** Whether HAProxy has not responded for a while, but may only be slow. */
  get late(): boolean {
    return !this.#absent && this.mayBeSlow;
  }

  override get settled(): boolean {
    return !this.asking && !this.late;
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, node, now } = this.options;
    const onAbsent = () => (this.#absent = true);
    try {
      const request = { node, socket: statsSocket, line: 'show stat', timeout: timingMs.timeout, onAbsent };
      this.#backends = withSince(parseShowStat(await querySocket(sockets, request)), this.#backends, now());
      this.#absent = false;
      this.recordResponse();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.recordNoResponse();
    }
  }

  protected afterPoll(): void {
    this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    const hasServerForEachBackend = this.#backends.every(({ servers }) => servers.some(({ up }) => up));
    return this.answers && hasServerForEachBackend ? timingMs.usual : timingMs.withoutServer;
  }
}

/**
 * Adds to each server the time at which it last went up or down. The time from the previous poll is kept if the new one
 * differs by less than two seconds, since such a difference comes from rounding and slow responses.
 */
function withSince(
  backends: readonly BackendStat[],
  previousBackends: readonly WatchedBackend[],
  now: Millis,
): readonly WatchedBackend[] {
  return backends.map((backend) => ({
    ...backend,
    servers: backend.servers.map((server) => {
      const since = server.lastChange === null ? null : now - server.lastChange * 1000;
      const earlierServers = previousBackends.find(({ name }) => name === backend.name)?.servers;
      const earlierSince = earlierServers?.find(({ name }) => name === server.name)?.since ?? null;
      const isSameChange = since !== null && earlierSince !== null && Math.abs(since - earlierSince) < 2000;
      return { ...server, since: isSameChange ? earlierSince : since };
    }),
  }));
}
