import { spawn } from 'node:child_process';

/**
 * The shell's first input. The shell reads further lines from its stdin, and runs the trap when stdin closes, i.e. when
 * this process dies. The trap copies `$from` over `$to` if they are set, and removes the folders in `$@`.
 */
const exitTrapScript = `from= to=
trap '[ -z "$from" ] || cat -- "$from" >"$to"; for folder; do rm -rf -- "$folder"; done' EXIT
`;

const quotePath = (path: Buffer) => `'${path.toString('latin1').replaceAll("'", "'\\''")}'`;

/**
 * A watchdog shell that cleans up if this process is killed while it writes files through `FileDrafts`. A draft is the
 * temporary copy of a file's new content. The shell completes an interrupted copy, and removes the draft folders.
 * Windows has no `/bin/sh`, so there it does nothing.
 */
export class DraftGuard {
  readonly #shell = spawn('/bin/sh', [], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });

  constructor() {
    this.#shell.on('error', () => undefined).unref();
    this.#shell.stdin.on('error', () => undefined).write(exitTrapScript);
  }

  /** Makes the shell remove this folder if this process dies. */
  removeOnExit(folder: Buffer): void {
    this.#sendLine(`set -- "$@" ${quotePath(folder)}`);
  }

  /** Runs `work`. If this process dies meanwhile, the shell copies `from` over `to`. */
  withCopyOnExit(from: Buffer, to: Buffer, work: () => void): void {
    this.#sendLine(`from=${quotePath(from)} to=${quotePath(to)}`);
    try {
      work();
    } finally {
      this.#sendLine('from=');
    }
  }

  /** Kills the shell, without any cleanup. */
  dismiss(): void {
    this.#shell.kill('SIGKILL');
    this.#shell.stdin.destroy();
  }

  #sendLine(line: string): void {
    this.#shell.stdin.write(`${line}\n`, 'latin1');
  }
}
