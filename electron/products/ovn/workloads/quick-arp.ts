import { on } from '../../../core/recipes/commands.ts';
import type { NodeCommand } from '../../../core/steps/step.ts';

/** Milliseconds between two ARP requests, and their number: the defaults in arp(7). */
const usual = { pause: 1000, requests: 3 };
const quickPause = 20;

/**
 * Lets a new port repeat its ARP requests quickly while these pings run, each for at most `seconds`. ovn-controller can
 * set `ovn-installed` before it has the flows that answer ARP, and the kernel would only ask again after a second.
 */
export function withQuickArp(
  node: string,
  device: string,
  seconds: number,
  pings: readonly NodeCommand[],
): readonly NodeCommand[] {
  const repeat = ({ pause, requests }: typeof usual) =>
    on(node, ...`ip ntable change name arp_cache dev ${device} retrans ${pause} mcast_probes ${requests}`.split(' '));
  return [repeat({ pause: quickPause, requests: (seconds * 1000) / quickPause }), ...pings, repeat(usual)];
}
