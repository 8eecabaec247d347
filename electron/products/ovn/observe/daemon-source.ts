import { basename } from 'node:path/posix';
import { LabError } from '../../../../shared/errors.ts';
import { readFile } from '../../../nodes/read-file.ts';
import type { SourceOptions } from '../../../observe/observed-lab.ts';
import { PolledSource } from '../../../observe/polled-source.ts';

/** A daemon that has no socket on which it could be asked, only a pid file. */
export interface Daemon {
  /** Its name on the card of its node, e.g. `northd`. */
  readonly service: string;
  readonly pidFile: string;
}

/** Milliseconds between two checks: while a node is starting (`new`), and afterwards. `answer`: the time limit of a check. */
const pace = { new: 250, calm: 2000, answer: 3000 };
/** Number of checks while a node is starting. */
const firstChecks = 40;

/** Whether the process of a pid file runs. A check reads two small files in the node. */
export class DaemonSource extends PolledSource {
  #runs = false;
  /** Checks that did not find it running. */
  #misses = 0;

  constructor(
    private readonly options: SourceOptions,
    readonly daemon: Daemon,
  ) {
    super(options.now);
    void this.poll();
  }

  /** Null while unknown: before the first check, and while the node does not respond. */
  get runs(): boolean | null {
    return this.answers ? this.#runs : null;
  }

  protected async ask(): Promise<void> {
    const runs = await this.#isRunning();
    this.#runs = runs === true;
    if (!this.#runs) this.#misses += 1;
    if (runs === null) this.silent();
    else this.heard();
  }

  protected asked(): void {
    if (this.isNews(this.runs)) this.options.onChange();
  }

  protected pause(): number {
    return this.#runs || this.#misses > firstChecks ? pace.calm : pace.new;
  }

  /**
   * Another process may have the same pid by now, so its name is compared too (proc(5): `PID (NAME) STATE`, with 15 bytes of the name).
   * @returns null if the node did not respond
   */
  async #isRunning(): Promise<boolean | null> {
    const { pidFile } = this.daemon;
    const written = await this.#read(pidFile);
    if (written === null) return null;
    const pid = /^\d+$/m.exec(written)?.[0];
    if (pid === undefined) return false;
    const stat = await this.#read(`/proc/${pid}/stat`);
    if (stat === null) return null;
    return stat.startsWith(`${pid} (${basename(pidFile, '.pid').slice(0, 15)}) `) && !/\) [ZX] /.test(stat);
  }

  /** Empty if the file does not exist; null if the node did not respond in time. */
  async #read(path: string): Promise<string | null> {
    try {
      return (await readFile(this.options.sockets, `file:${path}`, pace.answer))?.toString() ?? '';
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return null;
    }
  }
}
