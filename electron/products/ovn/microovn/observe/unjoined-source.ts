import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { askDaemon } from './control-socket.ts';

/** Milliseconds. `answer`: the time limit of a question. `again`: until the next one. */
const limits = { answer: 3000, again: 1000 };

interface UnjoinedOptions extends SourceOptions {
  /** Path of the daemon's control socket. */
  readonly path: string;
  /** Whether a database or the switch of the node responds. The daemon is not asked then. */
  readonly hasServers: () => boolean;
}

/**
 * Responds while the MicroOVN daemon of a node waits for a bootstrap or a join. Nothing else runs on the node until
 * then.
 */
export class UnjoinedSource extends PolledSource {
  constructor(private readonly options: UnjoinedOptions) {
    super(options.now);
    // The other sources of the node are still being opened.
    queueMicrotask(() => void this.poll());
  }

  override get settled(): boolean {
    return !this.asking || this.options.hasServers();
  }

  protected async ask(): Promise<void> {
    const { sockets, path, hasServers } = this.options;
    const answer = hasServers()
      ? null
      : await askDaemon(sockets, path, '/core/1.0/ready', limits.answer * sockets.timeoutFactor);
    if (/"database":\s*"uninitialised"/.test(answer ?? '')) this.heard();
    else this.silent();
  }

  protected pause(): number {
    return limits.again;
  }

  protected asked(): void {
    if (this.isNews(this.answers)) this.options.onChange();
  }
}
