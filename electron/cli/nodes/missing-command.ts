import type { NodeAccess } from '../../engines/node-access.ts';
import { tryRead } from '../../lib/try-read.ts';

/** The exit codes for a program that does not exist: 127 from shells and most engines, and 126 from Docker 20.10. */
export const missingCommandExitCodes: readonly number[] = [126, 127];

/**
 * Returns the name of the program that a failed command may have lacked. That is the one in the last line of its error
 * output, in the words of bash 5.2, dash 0.5 or coreutils 9, and otherwise the command's own program.
 */
export function findMissingCommand(argv: readonly string[], stderrTail: string): string {
  const [, fromShell, fromCoreutils] =
    /(?:: ([^\s:]+): (?:command )?not found|['‘]([^\s:]+)['’]: No such file or directory)\n?$/.exec(stderrTail) ?? [];
  return fromShell ?? fromCoreutils ?? argv[0] ?? '';
}

/**
 * Asks a node what to use instead of a command. Returns an empty text if the node has the command, if its image is too
 * old to give advice, or if it has stopped meanwhile.
 */
export async function readMissingCommandAdvice(
  engine: Pick<NodeAccess, 'exec'>,
  nodeId: string,
  name: string,
  options: { readonly environment: Readonly<Record<string, string>>; readonly signal: AbortSignal },
): Promise<string> {
  const command = ['/usr/local/lib/quorate/explain-missing-command', name];
  // If this fails, the caller must still return the exit code of the user's command.
  const result = await tryRead(engine.exec(nodeId, command, { ...options, timeoutMs: 10_000 }));
  return result?.exitCode === 0 ? result.stdout : '';
}
