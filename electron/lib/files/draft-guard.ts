import { spawn } from 'node:child_process';

/**
 * The shell's first input. The shell reads further lines from its stdin, and runs the trap when stdin closes, i.e. when
 * this process dies. The trap copies `$from` over `$to` if they are set, and removes the folders in `$@`.
 */
const exitTrapScript = `from= to=
trap '[ -z "$from" ] || cat -- "$from" >"$to"; for folder; do rm -rf -- "$folder"; done' EXIT
`;

/**
 * Quotes a path for the shell. `latin1` maps each byte to one character, so a path that is not valid UTF-8 survives.
 */
const quotePath = (path: Buffer) => `'${path.toString('latin1').replaceAll("'", "'\\''")}'`;

/**
 * A watchdog shell that cleans up if this process is killed while it writes files through `FileDrafts`. A draft is a
 * temporary file with the new content of a target file. If this process dies while it copies a draft over its target,
 * the shell repeats that copy. The shell also removes the draft folders. Windows has no `/bin/sh`, so there the class
 * does nothing.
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
