import { on } from '../../../recipes/commands.ts';
import type { NodeCommand } from '../../../steps/step.ts';

/** The only way to the active server while its clients are kept away. */
export const heldSocket = (id: string): string => `/var/run/ovn/ovn${id}_held.sock`;

const server = (id: string) => `server() { ovn-appctl -T 5 -t /var/run/ovn/ovn${id}_db.ctl "ovsdb-server/$@"; }`;

/**
 * Closes all listeners and connections of an active server. Making it a backup would stop writes, too, but Pacemaker's monitor would take that for a
 * failure. The node opens them again by itself, also if Quorate is killed: when the server is a backup, or after two minutes.
 */
export function holdWrites(node: string, id: string): NodeCommand {
  const held = heldSocket(id);
  const script = `${server(id)}
remotes=$(server list-remotes | grep -vxF punix:${held}) && server add-remote punix:${held} || exit
reopen() {
  while [ -S ${held} ] && [ $SECONDS -lt 120 ] && ! server sync-status | grep -q '^state: backup'; do sleep 0.2; done
  for remote in $remotes; do server add-remote "$remote"; done
  server remove-remote punix:${held}
}
export remotes && export -f server reopen && setsid -f bash -c reopen </dev/null >/dev/null 2>&1
for remote in $remotes; do server remove-remote "$remote" || exit; done`;
  return { ...on(node, 'bash'), stdin: [script] };
}

/** Ends {@link holdWrites} early, and waits until the node has done that. */
export function releaseWrites(node: string, id: string): NodeCommand {
  const held = heldSocket(id);
  const script = `${server(id)}; rm -f ${held}; while server list-remotes | grep -qxF punix:${held}; do sleep 0.1; done`;
  return on(node, 'timeout', '10', 'sh', '-c', script);
}
