import { spawn } from 'node:child_process';

/** The shell reads further lines from its input, and runs this when that closes. */
const atEnd = `from= to=
trap '[ -z "$from" ] || cat -- "$from" >"$to"; for folder; do rm -rf -- "$folder"; done' EXIT
`;

const quoted = (path: Buffer) => `'${path.toString('latin1').replaceAll("'", "'\\''")}'`;

/** A shell that clears up after this process if that is killed. Windows has none, so there this does nothing. */
export class DraftGuard {
  readonly #shell = spawn('/bin/sh', [], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });

  constructor() {
    this.#shell.on('error', () => undefined).unref();
    this.#shell.stdin.on('error', () => undefined).write(atEnd);
  }

  /** It will remove this folder. */
  remove(folder: Buffer): void {
    this.#tell(`set -- "$@" ${quoted(folder)}`);
  }

  /** It will write `from` over `to`, unless `work` has ended. */
  completing(from: Buffer, to: Buffer, work: () => void): void {
    this.#tell(`from=${quoted(from)} to=${quoted(to)}`);
    try {
      work();
    } finally {
      this.#tell('from=');
    }
  }

  /** Ends it without any effect. */
  dismiss(): void {
    this.#shell.kill('SIGKILL');
    this.#shell.stdin.destroy();
  }

  #tell(line: string): void {
    this.#shell.stdin.write(`${line}\n`, 'latin1');
  }
}
