import { LabError } from '../../../../../shared/errors.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { querySocket } from '../../../../engines/nodes/query-socket.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { parseShowStat, type BackendStat, type ServerStat } from './show-stat.ts';

/** Polls come faster while HAProxy does not respond, or a backend has no server that is UP. */
const timingMs = { usualInterval: 1000, fastInterval: 250, pollTimeout: 2000 };

/** The path of the `stats socket` in HAProxy's configuration. */
export const statsSocket = '/var/lib/haproxy/stats.sock';

/** A server, with the time at which it last went UP or DOWN. */
export interface WatchedServer extends ServerStat {
  readonly changedAt: Millis | null;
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
  #isHaproxyStopped = false;

  constructor(private readonly options: SourceOptions) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /** The backends in the last response. */
  get backends(): readonly WatchedBackend[] {
    return this.#backends;
  }

  /** Whether the node responds, but HAProxy does not run on it. */
  get isHaproxyStopped(): boolean {
    return this.#isHaproxyStopped;
  }

  /** Whether HAProxy has not responded for a while, but may only be slow. */
  get isResponseLate(): boolean {
    return !this.#isHaproxyStopped && this.mayBeSlow;
  }

  override get settled(): boolean {
    return !this.asking && !this.isResponseLate;
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, node, now } = this.options;
    const onAbsent = () => (this.#isHaproxyStopped = true);
    try {
      const request = {
        node,
        socketPath: statsSocket,
        line: 'show stat',
        timeoutMs: timingMs.pollTimeout,
        onNoListener: onAbsent,
      };
      this.#backends = addChangeTimes(parseShowStat(await querySocket(sockets, request)), this.#backends, now());
      this.#isHaproxyStopped = false;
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
    const hasServerForEachBackend = this.#backends.every(({ servers }) => servers.some(({ isUp }) => isUp));
    return this.answers && hasServerForEachBackend ? timingMs.usualInterval : timingMs.fastInterval;
  }
}

/**
 * Adds to each server the time at which it last went up or down. HAProxy reports an age in whole seconds, which gives a
 * slightly different time in each response. So the previous poll's time is reused if the new one is within two seconds
 * of it.
 */
function addChangeTimes(
  backends: readonly BackendStat[],
  previousBackends: readonly WatchedBackend[],
  now: Millis,
): readonly WatchedBackend[] {
  return backends.map((backend) => ({
    ...backend,
    servers: backend.servers.map((server) => {
      const changedAt = server.secondsSinceChange === null ? null : now - server.secondsSinceChange * 1000;
      const previousServers = previousBackends.find(({ name }) => name === backend.name)?.servers;
      const previousChangedAt = previousServers?.find(({ name }) => name === server.name)?.changedAt ?? null;
      const isSameChange =
        changedAt !== null && previousChangedAt !== null && Math.abs(changedAt - previousChangedAt) < 2000;
      return { ...server, changedAt: isSameChange ? previousChangedAt : changedAt };
    }),
  }));
}
