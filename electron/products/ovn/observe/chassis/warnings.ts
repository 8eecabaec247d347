import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import type { IsDue } from '../daemons/delays.ts';
import {
  suggestEncapRepair,
  explainChassis,
  isOlderThanNorthd,
  findVersionMismatchLine,
  type ChassisContext,
  type ChassisFacts,
  type ChassisProblem,
} from './causes.ts';

/** The encapsulation types that ovn-controller supports. */
const encapTypes = /\b(?:geneve|vxlan|stt)\b/;

/** Everything that the warnings about chassis and tunnels are derived from. */
export interface ChassisWarningInputs extends ChassisContext {
  readonly tunnels: readonly TunnelView[];
  /**
   * Whether the Southbound accepts clients. If not, its own warning explains why chassis are not connected or
   * registered.
   */
  readonly southboundWorks: boolean;
}

/**
 * Returns the warnings about nodes that do not work as a chassis, and about broken tunnels between the other nodes. A
 * tunnel to a broken chassis gets no warning, since the warning about the chassis explains it.
 * @param isDue debounces a problem: it tells whether the problem has persisted long enough to be reported
 */
export function listChassisWarnings(inputs: ChassisWarningInputs, isDue: IsDue): readonly Warning[] {
  const { allChassis, tunnels, southboundWorks } = inputs;
  // The chassis that have no problem, are only briefly behind, or only suffer from an outage of the Southbound.
  const workingChassis = new Map<string, ChassisFacts>();
  const warnings = allChassis.flatMap((facts): readonly Warning[] => {
    const problem = findProblem(inputs, facts);
    const dependsOnSouthbound = ['disconnected', 'unregistered', 'behind'].includes(problem?.kind ?? '');
    if (problem === null || (dependsOnSouthbound && !southboundWorks)) {
      workingChassis.set(facts.node, facts);
      return [];
    }
    const debounceKind = getDebounceKind(problem);
    // A chassis that is `behind` has not applied the latest configuration. The debounce key has the sequence number
    // that it has confirmed, so a chassis that is slow but makes progress restarts the delay.
    const debounceKey = `${facts.node} ${problem.kind === 'behind' ? problem.confirmedCfg : debounceKind}`;
    const isBehind = problem.kind === 'behind';
    if (!isDue(debounceKey, debounceKind, [facts], isBehind)) {
      if (isBehind) workingChassis.set(facts.node, facts);
      return [];
    }
    // With `peers: []`, the warning is suppressed while the node's link to any leader is cut, since the cut explains
    // it.
    const suppressionByCut = dependsOnSouthbound ? { peers: [] } : {};
    return [
      { code: 'chassis/not-working', ...explainChassis(inputs, facts, problem), node: facts.node, ...suppressionByCut },
    ];
  });
  const brokenTunnels = tunnels.filter(({ from, to, state }) => {
    const workingEnds = [workingChassis.get(from), workingChassis.get(to)].filter((end) => end !== undefined);
    // A `half` tunnel exists at one end only. That is to be expected while the Southbound does not work.
    const isBroken = state === 'down' || (state === 'half' && southboundWorks);
    if (workingEnds.length < 2 || !isBroken) return false;
    return isDue(`${from} ${to} ${state}`, state, workingEnds);
  });
  return [...warnings, ...listTunnelWarnings(inputs, brokenTunnels)];
}

/** Returns the most fundamental problem of a chassis, or null if it works. */
function findProblem(context: ChassisContext, chassis: ChassisFacts): ChassisProblem | null {
  const { fault, isRegistered, laggingCfg, settings } = chassis;
  if (fault !== null) return fault;
  const mismatchLine = findVersionMismatchLine(context, chassis);
  if (mismatchLine !== null) return { kind: 'other-version', quote: mismatchLine };
  if (isOlderThanNorthd(context, chassis)) return { kind: 'older' };
  const lacksTunnelSettings =
    settings !== null && !(settings.has('ovn-encap-ip') && encapTypes.test(settings.get('ovn-encap-type') ?? ''));
  if (lacksTunnelSettings) return { kind: 'unconfigured' };
  if ((settings?.get('ovn-bridge') ?? 'br-int') !== 'br-int') return { kind: 'other-bridge' };
  if (!isRegistered) return { kind: 'unregistered' };
  return laggingCfg === null ? null : { kind: 'behind', confirmedCfg: laggingCfg };
}

/**
 * Selects how long a problem must persist before it is reported. From shortest to longest, the delays are `certain`
 * (none), `absent`, `busy` and `slow`.
 */
function getDebounceKind({ kind }: ChassisProblem): Parameters<IsDue>[1] {
  if (kind === 'paused' || kind === 'frozen' || kind === 'other-version' || kind === 'older' || kind === 'other-bridge')
    return 'certain';
  if (kind === 'stopped' || kind === 'failing' || kind === 'no-bridge' || kind === 'unconfigured') return 'absent';
  return kind === 'silent' ? 'busy' : 'slow';
}

/**
 * Groups broken tunnels into one warning per suspected node. A node with wrong tunnel settings is blamed first,
 * otherwise the node that most of the tunnels share, since the cause is usually there.
 */
function listTunnelWarnings(inputs: ChassisWarningInputs, brokenTunnels: readonly TunnelView[]): readonly Warning[] {
  const unreachablePeersByNode = new Map<string, string[]>();
  for (const { from, to } of brokenTunnels) {
    unreachablePeersByNode.set(to, [...(unreachablePeersByNode.get(to) ?? []), from]);
    unreachablePeersByNode.set(from, [...(unreachablePeersByNode.get(from) ?? []), to]);
  }
  const [suspect] = [...unreachablePeersByNode]
    .map(([node, others]) => ({ node, unreachablePeers: others, settingsRepair: suggestEncapRepair(inputs, node) }))
    .toSorted((a, b) => {
      const wrongSettingsFirst = Number(b.settingsRepair !== null) - Number(a.settingsRepair !== null);
      const mostTunnelsFirst = b.unreachablePeers.length - a.unreachablePeers.length;
      return wrongSettingsFirst || mostTunnelsFirst;
    });
  if (suspect === undefined) return [];
  const { node, unreachablePeers, settingsRepair } = suspect;
  const noun = unreachablePeers.length === 1 ? 'tunnel' : 'tunnels';
  const names = unreachablePeers.length > 4 ? `${unreachablePeers.length} other nodes` : formatList(unreachablePeers);
  const warning: Warning = {
    code: 'tunnel/down',
    message: `Packets do not cross ${node}'s ${noun} to ${names}, although the nodes are running.`,
    ...(settingsRepair ?? adviseUnknownCause(`Tunnels use UDP port 6081 on ${inputs.labName}-underlay.`)),
    node,
  };
  const remainingTunnels = brokenTunnels.filter(({ from, to }) => from !== node && to !== node);
  return [warning, ...listTunnelWarnings(inputs, remainingTunnels)];
}
