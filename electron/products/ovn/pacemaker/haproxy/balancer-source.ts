import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { askSocket } from '../../../../engines/nodes/ask-socket.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { readShowStat, type BackendStat, type ServerStat } from './show-stat.ts';

/** Milliseconds between two requests, the same while a backend has no server, and the time limit of a response. */
const intervals = { usual: 1000, withoutServer: 250, timeout: 2000 };

/** Where HAProxy's configuration has its `stats socket`. */
export const statsSocket = '/var/lib/haproxy/stats.sock';

/**
 * A server, and since when it is UP or DOWN. HAProxy reports its age in whole seconds, so the time would be slightly
 * different in each response.
 */
export interface WatchedServer extends ServerStat {
  readonly since: Millis | null;
}

export interface WatchedBackend extends BackendStat {
  readonly servers: readonly WatchedServer[];
}

/**
 * The state of the servers behind a load balancer, as HAProxy sees it. HAProxy has to be asked again and again. A
 * response costs it less than a millisecond.
 */
export class BalancerSource extends PolledSource {
  #backends: readonly WatchedBackend[] = [];
  #absent = false;

  constructor(private readonly options: SourceOptions) {
    super(options.now);
    void this.poll();
  }

  /** From the last response. */
  get backends(): readonly WatchedBackend[] {
    return this.#backends;
  }

  /** The node responds, but HAProxy does not run on it. */
  get absent(): boolean {
    return this.#absent;
  }

  /** HAProxy has not responded for a while, but may only be slow. */
  get late(): boolean {
    return !this.#absent && this.mayBeSlow;
  }

  override get settled(): boolean {
    return !this.asking && !this.late;
  }

  protected async ask(): Promise<void> {
    const { sockets, node, now } = this.options;
    const onAbsent = () => (this.#absent = true);
    try {
      const question = { node, socket: statsSocket, line: 'show stat', timeout: intervals.timeout, onAbsent };
      this.#backends = withSince(readShowStat(await askSocket(sockets, question)), this.#backends, now());
      this.#absent = false;
      this.heard();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.silent();
    }
  }

  protected asked(): void {
    this.options.onChange();
  }

  protected pause(): number {
    const served = this.#backends.every(({ servers }) => servers.some(({ up }) => up));
    return this.answers && served ? intervals.usual : intervals.withoutServer;
  }
}

/** Keeps the known times: differences of up to two seconds come from rounding and slow responses. */
function withSince(
  backends: readonly BackendStat[],
  before: readonly WatchedBackend[],
  now: Millis,
): readonly WatchedBackend[] {
  return backends.map((backend) => ({
    ...backend,
    servers: backend.servers.map((server) => {
      const since = server.lastChange === null ? null : now - server.lastChange * 1000;
      const earlier = before.find(({ name }) => name === backend.name)?.servers;
      const known = earlier?.find(({ name }) => name === server.name)?.since ?? null;
      return { ...server, since: since !== null && known !== null && Math.abs(since - known) < 2000 ? known : since };
    }),
  }));
}
