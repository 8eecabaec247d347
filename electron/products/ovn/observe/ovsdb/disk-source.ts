import { readFreeBytes } from '../../../../engines/nodes/free-space.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';

/** The interval between two polls. */
const pollIntervalMs = 10_000;

/**
 * Polls whether there is free space for the files of a node's databases. Each file is checked separately, because it
 * can be a symlink to another file system.
 */
export class DiskSource extends PolledSource {
  #filesOnFullDisk: readonly string[] = [];

  constructor(
    private readonly options: SourceOptions,
    private readonly files: readonly string[],
  ) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /**
   * Whether the file is on a file system without free blocks. The file can then only grow to the end of its last block.
   */
  isFull(file: string): boolean {
    return this.isActive && this.#filesOnFullDisk.includes(file);
  }

  protected async pollOnce(): Promise<void> {
    const freeBytes = await Promise.all(this.files.map((file) => readFreeBytes(this.options.sockets, file)));
    this.#filesOnFullDisk = this.files.filter((_, index) => freeBytes[index] === 0);
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#filesOnFullDisk)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }
}
