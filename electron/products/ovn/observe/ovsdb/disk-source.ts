import { freeBytes } from '../../../../engines/nodes/free-space.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';

/** Milliseconds between two checks. */
const pace = 10_000;

/** Whether there is room for the files of a node's databases. Each can be a link to another file system. */
export class DiskSource extends PolledSource {
  #full: readonly string[] = [];

  constructor(
    private readonly options: SourceOptions,
    private readonly files: readonly string[],
  ) {
    super(options.now);
    void this.poll();
  }

  /** Whether no block is free, so that the file can only fill its last one. */
  isFull(file: string): boolean {
    return this.open && this.#full.includes(file);
  }

  protected async ask(): Promise<void> {
    const free = await Promise.all(this.files.map((file) => freeBytes(this.options.sockets, file)));
    this.#full = this.files.filter((_, at) => free[at] === 0);
  }

  protected asked(): void {
    if (this.isNews(this.#full)) this.options.onChange();
  }

  protected pause(): number {
    return pace;
  }
}
