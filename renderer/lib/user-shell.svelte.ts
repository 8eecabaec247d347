import type { BackendClient } from '../../shared/rpc/client.ts';
import { adaptCommand, isForUserShell, type PrintedCommand } from '../../shared/shell/printed-commands.ts';
import type { UserShell } from '../../shared/shell/user-shell.ts';

const isOnWindows = (): boolean => navigator.platform.startsWith('Win');

/** The shell that the backend has reported, or null if it was not asked or has not responded. */
let reportedShell = $state<UserShell | null>(null);

/**
 * Asks the backend for the user's shell. Only a page on Windows has to, because its backend may run in WSL, where
 * commands stay POSIX.
 */
export async function loadUserShell(client: Pick<BackendClient, 'call'>): Promise<void> {
  // If the connection is lost, the guess applies until the next one opens.
  if (isOnWindows()) reportedShell = await client.call('host.shell', {}).catch(() => null);
}

/**
 * Adapts a POSIX command to the user's shell, unless it may be meant for a node. Reactive.
 * @param isOnThisComputer whether it is known to run on the user's computer, whatever its program is
 */
export function adaptForUser(command: string, isOnThisComputer = false): PrintedCommand {
  const shell = reportedShell ?? (isOnWindows() ? 'powershell' : 'posix');
  return isOnThisComputer || isForUserShell(command) ? adaptCommand(command, shell) : { command };
}
