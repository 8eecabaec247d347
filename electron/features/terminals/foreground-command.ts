import type { Engine } from '../../engines/engine.ts';

/** Environment variable that identifies the shell of a terminal among the processes of a node. */
export const terminalVariable = 'QUORATE_TERMINAL';

/**
 * Prints the command line of the foreground process group, unless that is the shell itself.
 * It finds the shell by its environment variable (`$1`). It then loads the fields of /proc/PID/stat after the name (see
 * proc(5)): `$4` is the process group, `$5` the session, and `$7` the terminal's foreground group. Child processes
 * inherit the variable, so only the session leader counts as the shell.
 */
const script = `
for environ in /proc/[0-9]*/environ; do
  grep -qsazx "$1" "$environ" || continue
  process=\${environ%/environ}
  set -- "$1" $(sed 's/.*) //' "$process/stat")
  [ "$5" = "\${process#/proc/}" ] || continue
  [ "$7" = "$4" ] || tr '\\0' ' ' <"/proc/$7/cmdline"
  exit 0
done`;

/** Returns the command that runs in the foreground of a terminal in a node; empty while the shell waits for input. */
export async function getForegroundCommand(
  engine: Pick<Engine, 'exec'>,
  nodeId: string,
  terminalId: string,
): Promise<string> {
  const command = ['sh', '-c', script, 'sh', `${terminalVariable}=${terminalId}`];
  const { stdout } = await engine.exec(nodeId, command, { timeout: 3000 });
  return stdout.trim();
}
