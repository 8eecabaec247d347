import type { Engine } from '../../engines/engine.ts';

/** Environment variable that identifies the shell of a terminal among the processes of a node. */
export const terminalVariable = 'QUORATE_TERMINAL';

/**
 * Prints the command line of the foreground process group, unless that is the shell itself. Finds the shell by its
 * environment variable. Fields of /proc/PID/stat after the name, see proc(5): state ppid pgrp session tty_nr tpgid.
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
