import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { queryMicroovnDaemon } from './control-socket.ts';

/** The timeout of a poll, and the interval between polls. */
const timingMs = { timeout: 3000, interval: 1000 };

interface UnjoinedOptions extends SourceOptions {
  readonly controlSocketPath: string;
  /** Whether a database server or Open vSwitch responds on the node. If so, the daemon is not queried. */
  readonly isAnyServerResponding: () => boolean;
}

/**
 * Polls the MicroOVN daemon of a node that is not in a cluster yet. Nothing else runs on such a node, so without this
 * source it would look unresponsive. The source counts as responding while the daemon waits for a bootstrap or a join.
 */
export class UnjoinedSource extends PolledSource {
  constructor(private readonly options: UnjoinedOptions) {
    super(options.now, options.sockets.pace);
    // Defer the first poll, because the node's other sources are still being opened.
    queueMicrotask(() => void this.poll());
  }

  override get settled(): boolean {
    return !this.asking || this.options.isAnyServerResponding();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, controlSocketPath, isAnyServerResponding } = this.options;
    const response = isAnyServerResponding()
      ? null
      : await queryMicroovnDaemon(
          sockets,
          controlSocketPath,
          '/core/1.0/ready',
          timingMs.timeout * sockets.timeoutFactor,
        );
    const isWaitingToJoin = /"database":\s*"uninitialised"/.test(response ?? '');
    if (isWaitingToJoin) this.recordResponse();
    else this.recordNoResponse();
  }

  protected getPollIntervalMs(): number {
    return timingMs.interval;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.answers)) this.options.onChange();
  }
}
