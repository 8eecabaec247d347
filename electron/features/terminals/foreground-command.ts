import { LabError } from '../../../shared/errors.ts';
import type { Engine } from '../../engines/engine.ts';

/** Environment variable that identifies the shell of a terminal among the processes of a node. */
export const terminalVariable = 'QUORATE_TERMINAL';

/**
 * Prints the command line of the terminal's foreground process group, or nothing if the shell itself is in the
 * foreground.
 * `$1` is the `NAME=VALUE` that marks the shell's environment. Child processes inherit it, so only the session leader
 * counts as the shell.
 * `set --` loads the fields of /proc/PID/stat that follow the process name (see proc(5)):
 * - `$4`: the process group
 * - `$5`: the session, which equals the PID in a session leader
 * - `$7`: the terminal's foreground process group
 */
const printForegroundCommandScript = `
for environ in /proc/[0-9]*/environ; do
  grep -qsazx "$1" "$environ" || continue
  process=\${environ%/environ}
  set -- "$1" $(sed 's/.*) //' "$process/stat")
  [ "$5" = "\${process#/proc/}" ] || continue
  [ "$7" = "$4" ] || tr '\\0' ' ' <"/proc/$7/cmdline"
  exit 0
done`;

/**
 * Returns the command that runs in the foreground of a terminal in a node; empty while the shell waits for input.
 * @throws LabError 'source/silent' if the node does not tell in time
 */
export async function getForegroundCommand(
  engine: Pick<Engine, 'exec'>,
  nodeId: string,
  terminalId: string,
): Promise<string> {
  const argv = ['sh', '-c', printForegroundCommandScript, 'sh', `${terminalVariable}=${terminalId}`];
  const { stdout, timedOut } = await engine.exec(nodeId, argv, { timeoutMs: 3000 });
  if (timedOut) throw new LabError('source/silent', 'The node has not told in time what runs in the terminal.');
  return stdout.trim();
}
