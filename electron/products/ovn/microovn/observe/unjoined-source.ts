import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { queryMicroovnDaemon } from './control-socket.ts';

/** The timeout of a poll, and the interval between polls. */
const timingMs = { timeout: 3000, interval: 1000 };

interface UnjoinedOptions extends SourceOptions {
  /** The path of the daemon's control socket. */
  readonly path: string;
  /** Whether a database or the switch of the node responds. If so, the daemon is not queried. */
  readonly hasServers: () => boolean;
}

/**
 * Polls the MicroOVN daemon of a node that is not in a cluster yet. The source counts as responding while the daemon
 * waits for a bootstrap or a join. Until then nothing else runs on the node, so it would otherwise look unresponsive.
 */
export class UnjoinedSource extends PolledSource {
  constructor(private readonly options: UnjoinedOptions) {
    super(options.now);
    // Defer the first poll, because the node's other sources are still being opened.
    queueMicrotask(() => void this.poll());
  }

  override get settled(): boolean {
    return !this.asking || this.options.hasServers();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, path, hasServers } = this.options;
    const response = hasServers()
      ? null
      : await queryMicroovnDaemon(sockets, path, '/core/1.0/ready', timingMs.timeout * sockets.timeoutFactor);
    if (/"database":\s*"uninitialised"/.test(response ?? '')) this.recordResponse();
    else this.recordNoResponse();
  }

  protected getPollIntervalMs(): number {
    return timingMs.interval;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.answers)) this.options.onChange();
  }
}
