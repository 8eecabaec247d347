import { nodeCommand } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/** The kernel's defaults for the interval between two ARP requests, and for their number (arp(7)). */
const arpDefaults = { intervalMs: 1000, requests: 3 };
const quickIntervalMs = 20;

/**
 * Wraps pings in commands that make a new port repeat its ARP requests quickly, and restore the defaults afterwards.
 * ovn-controller can mark a port as ready (`ovn-installed`) before it has the flows that reply to ARP. The first
 * request is then lost, and by default the kernel only retries after a second.
 * @param timeoutSeconds how long each ping may take
 */
export function withQuickArp(
  node: string,
  device: string,
  timeoutSeconds: number,
  pings: readonly NodeCommand[],
): readonly NodeCommand[] {
  const configureArp = ({ intervalMs, requests }: typeof arpDefaults) =>
    nodeCommand(
      node,
      ...`ip ntable change name arp_cache dev ${device} retrans ${intervalMs} mcast_probes ${requests}`.split(' '),
    );
  return [
    configureArp({ intervalMs: quickIntervalMs, requests: (timeoutSeconds * 1000) / quickIntervalMs }),
    ...pings,
    configureArp(arpDefaults),
  ];
}
