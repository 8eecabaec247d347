import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';
import { nodeCommand, withOwnTimeout } from '../../../core/recipes/commands.ts';

/**
 * The bytes that a tunnel adds to a workload's packet: IPv4 20, UDP 8, Geneve 8, OVN's option 8, and the workload's
 * Ethernet header 14.
 */
export const tunnelOverheadBytes = 58;

/**
 * Builds a command that lowers the MTU of all workloads of a node, to leave room for the tunnel headers. Otherwise
 * pings work, but TCP hangs at its first full segment.
 * It is enough to set the MTU of `br-int`: Open vSwitch gives the smallest MTU of a bridge to each of its internal
 * ports that has no `mtu_request` (ovs-vswitchd.conf.db(5)).
 * The MTU is computed in the node, because Quorate does not know the MTU of every network. On an Incus cluster, for
 * example, an administrator chooses it.
 * @param precedingArgs other commands of ovs-vsctl for the same transaction, ending with `--`
 */
export function buildWorkloadMtuCommand(
  node: string,
  vsctl = 'ovs-vsctl',
  precedingArgs: readonly string[] = [],
): NodeCommand {
  const smallestNodeMtu = '$(sort -n /sys/class/net/eth[0-9]*/mtu | head -n 1)';
  const setInterfaceCommand = formatShellLine([vsctl, '--timeout=20', ...precedingArgs, 'set', 'interface', 'br-int']);
  return withOwnTimeout(
    nodeCommand(
      node,
      'sh',
      '-c',
      `${setInterfaceCommand} mtu_request=$((${smallestNodeMtu} - ${tunnelOverheadBytes}))`,
    ),
  );
}
