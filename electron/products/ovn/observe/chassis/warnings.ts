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
  const assessments = inputs.allChassis.map((chassis) => ({ chassis, ...assessChassis(inputs, chassis, isDue) }));
  const workingChassis = assessments.filter(({ isWorking }) => isWorking).map(({ chassis }) => chassis);
  return [
    ...assessments.flatMap(({ warning }) => warning ?? []),
    ...listTunnelWarnings(inputs, listBrokenTunnels(inputs, workingChassis, isDue)),
  ];
}

interface ChassisAssessment {
  /** Whether its tunnels should work: it has no problem, is only briefly behind, or only misses the Southbound. */
  readonly isWorking: boolean;
  /** Null if it works, or if its problem has not persisted long enough. */
  readonly warning: Warning | null;
}

function assessChassis(inputs: ChassisWarningInputs, chassis: ChassisFacts, isDue: IsDue): ChassisAssessment {
  const problem = findProblem(inputs, chassis);
  if (problem === null) return { isWorking: true, warning: null };
  const dependsOnSouthbound = ['disconnected', 'unregistered', 'behind'].includes(problem.kind);
  if (dependsOnSouthbound && !inputs.southboundWorks) return { isWorking: true, warning: null };

  // A chassis that is `behind` has not applied the latest configuration, which is normal for a moment. Its key has the
  // sequence number that it has confirmed, so a chassis that is slow but makes progress restarts the delay.
  const isBehind = problem.kind === 'behind';
  const debounceKind = getDebounceKind(problem);
  const debounceKey = `${chassis.node} ${isBehind ? problem.confirmedCfg : debounceKind}`;
  // A backlog that was due stays due, even if an election hides it for a while.
  if (!isDue(debounceKey, debounceKind, [chassis], /* isBacklog */ isBehind))
    return { isWorking: isBehind, warning: null };

  const warning: Warning = {
    code: 'chassis/not-working',
    ...explainChassis(inputs, chassis, problem),
    node: chassis.node,
    ...(problem.kind === 'taken-address' && { subjects: [problem.owner] }),
    // An empty `peers` hides the warning while the node's link to any leader is cut, since the cut explains it.
    ...(dependsOnSouthbound ? { peers: [] } : {}),
  };
  return { isWorking: false, warning };
}

/** Lists the tunnels between two working chassis that have been broken for long enough to be reported. */
function listBrokenTunnels(
  { tunnels, southboundWorks }: ChassisWarningInputs,
  workingChassis: readonly ChassisFacts[],
  isDue: IsDue,
): readonly TunnelView[] {
  const workingChassisByNode = new Map(workingChassis.map((chassis) => [chassis.node, chassis]));
  return tunnels.filter(({ from, to, state }) => {
    const workingEnds = [from, to].flatMap((node) => workingChassisByNode.get(node) ?? []);
    // A `half` tunnel exists at one end only. That is to be expected while the Southbound does not work.
    const isBroken = state === 'down' || (state === 'half' && southboundWorks);
    if (workingEnds.length < 2 || !isBroken) return false;
    // `down` and `half` each have a delay of the same name.
    return isDue(`${from} ${to} ${state}`, state, workingEnds);
  });
}

/** Returns the most fundamental problem of a chassis, or null if it works. */
function findProblem(context: ChassisContext, chassis: ChassisFacts): ChassisProblem | null {
  const { fault, isRegistered, laggingCfg, settings } = chassis;
  // A fault of the chassis's daemons, such as `stopped` or `disconnected`, comes before any of its configuration.
  if (fault !== null) return fault;
  const mismatchLine = findVersionMismatchLine(context, chassis);
  if (mismatchLine !== null) return { kind: 'other-version', quote: mismatchLine };
  if (isOlderThanNorthd(context, chassis)) return { kind: 'older' };
  const lacksTunnelSettings =
    settings !== null && !(settings.has('ovn-encap-ip') && encapTypes.test(settings.get('ovn-encap-type') ?? ''));
  if (lacksTunnelSettings) return { kind: 'unconfigured' };
  const tunnelAddresses = settings?.get('ovn-encap-ip')?.split(',') ?? [];
  const owner = context.allChassis.find(
    ({ underlayAddress }) =>
      underlayAddress !== chassis.underlayAddress &&
      underlayAddress !== null &&
      tunnelAddresses.includes(underlayAddress),
  );
  if (owner !== undefined) return { kind: 'taken-address', owner: owner.node };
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
  if (['stopped', 'failing', 'no-bridge', 'unconfigured', 'taken-address'].includes(kind)) return 'absent';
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
    subjects: unreachablePeers,
    // Wrong settings are a fault of their own.
    ...(settingsRepair === null && {
      path: { network: `${inputs.labName}-underlay`, nodes: [node, ...unreachablePeers] },
    }),
  };
  const remainingTunnels = brokenTunnels.filter(({ from, to }) => from !== node && to !== node);
  return [warning, ...listTunnelWarnings(inputs, remainingTunnels)];
}
