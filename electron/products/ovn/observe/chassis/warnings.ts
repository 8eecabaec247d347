import type { TunnelView, Warning } from '../../../../../shared/model/lab.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { IsDue, TimedNode } from './delays.ts';
import type { ChassisFault } from './source.ts';

/** A node that is meant to work as a chassis, and is running and connected to its networks. */
export interface ChassisFacts extends TimedNode {
  readonly node: string;
  readonly fault: ChassisFault | null;
  /** Whether the Southbound lists it. */
  readonly registered: boolean;
}

export interface ChassisPicture {
  /** Name of the lab, for commands. */
  readonly lab: string;
  /** The runit services of the two daemons. */
  readonly services: { readonly controller: string; readonly vswitchd: string };
  readonly chassis: readonly ChassisFacts[];
  readonly tunnels: readonly TunnelView[];
  /** The Southbound accepts clients. Otherwise its own warning explains why chassis are not connected or registered. */
  readonly southboundWorks: boolean;
}

/** Warnings about nodes that do not work as a chassis, and about tunnels that are down between nodes that do. */
export function chassisWarnings(picture: ChassisPicture, isDue: IsDue): readonly Warning[] {
  const { lab, chassis, tunnels, southboundWorks } = picture;
  const working = new Map<string, ChassisFacts>();
  const warnings = chassis.flatMap((one) => {
    const problem = one.fault ?? (one.registered ? null : 'unregistered');
    const needsSouthbound = problem === 'controller-disconnected' || problem === 'unregistered';
    if (problem === null || (needsSouthbound && !southboundWorks)) {
      working.set(one.node, one);
      return [];
    }
    const kind = problem.endsWith('-absent') ? 'absent' : 'slow';
    return isDue(`${one.node} ${kind}`, kind, [one]) ? [chassisWarning(picture, one.node, problem)] : [];
  });
  const dead = tunnels.filter(({ from, to, state }) => {
    const ends = [working.get(from), working.get(to)].filter((end) => end !== undefined);
    if (ends.length < 2 || (state !== 'down' && (state !== 'half' || !southboundWorks))) return false;
    return isDue(`${from} ${to} ${state}`, state, ends);
  });
  return [...warnings, ...tunnelWarnings(lab, dead)];
}

function chassisWarning(
  { lab, services }: ChassisPicture,
  node: string,
  problem: ChassisFault | 'unregistered',
): Warning {
  const run = (lead: string, command: string) => advise(lab, lead, { do: 'type', node, command });
  const settings = 'ovs-vsctl get open_vswitch . external_ids';
  const stale = 'Its flows no longer follow changes of the network.';
  const texts = {
    'controller-absent': [
      `ovn-controller is not running on ${node}. ${stale}`,
      run('Start it', `sv up ${services.controller}`),
    ],
    'controller-silent': [
      `ovn-controller on ${node} does not respond. ${stale}`,
      run('Restart it', `sv force-restart ${services.controller}`),
    ],
    'controller-disconnected': [
      `ovn-controller on ${node} is not connected to OVN SB. ${stale}`,
      run('Check ovn-remote', settings),
    ],
    unregistered: [
      `${node} is not registered as a chassis in OVN SB.`,
      run('Check system-id, ovn-encap-type and ovn-encap-ip', settings),
    ],
    'bridge-absent': [
      `Open vSwitch on ${node} does not serve the bridge br-int, so the workloads there have no network.`,
      run('Start ovs-vswitchd', `sv up ${services.vswitchd}`),
    ],
    'bridge-silent': [
      `ovs-vswitchd on ${node} does not respond.`,
      run('Restart it', `sv force-restart ${services.vswitchd}`),
    ],
  } as const;
  const [message, advice] = texts[problem];
  return { code: 'chassis/not-working', message, ...advice, node };
}

/** One warning for each node that explains the most of these tunnels, since the cause is usually there. */
function tunnelWarnings(lab: string, dead: readonly TunnelView[]): readonly Warning[] {
  const peers = new Map<string, string[]>();
  for (const { from, to } of dead) {
    peers.set(to, [...(peers.get(to) ?? []), from]);
    peers.set(from, [...(peers.get(from) ?? []), to]);
  }
  const [worst] = [...peers].toSorted(([, a], [, b]) => b.length - a.length);
  if (worst === undefined) return [];
  const [node, others] = worst;
  const which = others.length === 1 ? 'tunnel' : 'tunnels';
  const names = others.length > 4 ? `${others.length} other nodes` : listed(others);
  const warning: Warning = {
    code: 'tunnel/down',
    message: `Packets do not cross ${node}'s ${which} to ${names}, although the nodes are running.`,
    fix: `Check that ovn-encap-ip is each node's address on ${lab}-underlay, and that nothing drops UDP port 6081 there.`,
    node,
  };
  return [
    warning,
    ...tunnelWarnings(
      lab,
      dead.filter(({ from, to }) => from !== node && to !== node),
    ),
  ];
}
