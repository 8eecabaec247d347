import { readFreeBytes } from '../../../../engines/nodes/free-space.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';

/** The interval between two polls. */
const pollIntervalMs = 10_000;

/**
 * Polls whether there is free space for the files of a node's databases. Each file is checked separately, because it
 * can be a link to another file system.
 */
export class DiskSource extends PolledSource {
  #fullFiles: readonly string[] = [];

  constructor(
    private readonly options: SourceOptions,
    private readonly files: readonly string[],
  ) {
    super(options.now);
    void this.poll();
  }

  /** Whether the file's file system has no free block, so that the file can only fill up its last one. */
  isFull(file: string): boolean {
    return this.open && this.#fullFiles.includes(file);
  }

  protected async pollOnce(): Promise<void> {
    const free = await Promise.all(this.files.map((file) => readFreeBytes(this.options.sockets, file)));
    this.#fullFiles = this.files.filter((_, index) => free[index] === 0);
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#fullFiles)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }
}
