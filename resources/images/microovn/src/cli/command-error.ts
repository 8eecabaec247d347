/**
 * A failure of a command: the program prints `Error: <message>` on stderr and exits 1. This program runs inside nodes
 * and prints MicroOVN's messages, so it does not need the codes of Quorate's own errors.
 */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}

/** An error from the daemon. `status` is the HTTP status. The message has no prefix. */
export class DaemonError extends CommandError {
  constructor(
    readonly status: number,
    message: string,
  ) {
    super(message);
  }
}

/**
 * Returns a CommandError with a prefix before its message, e.g. `failed listing services: `. Other errors are returned
 * unchanged.
 */
export function prefixCommandError(thrown: unknown, prefix: string): unknown {
  return thrown instanceof CommandError ? new CommandError(`${prefix}${thrown.message}`, { cause: thrown }) : thrown;
}
