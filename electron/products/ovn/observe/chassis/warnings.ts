import type { TunnelView } from '../../../../../shared/model/lab-network.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import type { Advice } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import { tunnelOverheadBytes } from '../../workloads/mtu.ts';
import type { IsDue } from '../daemons/delays.ts';
import { explainChassis, isOlderThanNorthd, findVersionMismatchLine, type ChassisProblem } from './causes.ts';
import type { ChassisContext, ChassisFacts } from './facts.ts';
import { listInterfaceDiagnoses } from './interface-warnings.ts';
import { suggestMtuRepair } from './mtu.ts';
import { encapTypes, suggestSettingsRepair } from './settings-repair.ts';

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
  const tunnelWarnings = listTunnelWarnings(inputs, listBrokenTunnels(inputs, workingChassis, isDue));
  return [
    ...assessments.flatMap(({ warning }) => warning ?? []),
    ...tunnelWarnings,
    ...workingChassis.flatMap((chassis) => listInterfaceDiagnoses(inputs.labName, chassis, tunnelWarnings, isDue)),
    ...(tunnelWarnings.length > 0 ? [] : workingChassis.flatMap(listUntestedAddressNotices)),
  ];
}

/** Each address in `ovn-encap-ip` gets its own tunnels, but the probe only covers the one that the node was given. */
function listUntestedAddressNotices({ node, settings, underlayAddress }: ChassisFacts): readonly Warning[] {
  const addresses = settings?.get('ovn-encap-ip')?.split(',') ?? [];
  const others = addresses.filter((address) => address !== underlayAddress);
  if (addresses.length < 2 || others.length === 0) return [];
  const message = `Quorate does not test the tunnels to ${formatList(others)}, which ${node} also has in its ovn-encap-ip.`;
  return [{ code: 'client/untested', message, node, subjects: others, informational: true }];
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
  return tunnels.filter(({ from, to, state, lostPacketBytes }) => {
    const workingEnds = [from, to].flatMap((node) => workingChassisByNode.get(node) ?? []);
    // A `half` tunnel exists at one end only. That is to be expected while the Southbound does not work.
    const isBroken = state === 'down' || lostPacketBytes !== undefined || (state === 'half' && southboundWorks);
    if (workingEnds.length < 2 || !isBroken) return false;
    return isDue(`${from} ${to} ${state}`, state === 'down' || state === 'half' ? state : 'narrow', workingEnds);
  });
}

/** Returns the most fundamental problem of a chassis, or null if it works. */
function findProblem(context: ChassisContext, chassis: ChassisFacts): ChassisProblem | null {
  const { fault, isRegistered, laggingCfg, settings } = chassis;
  // Without its settings, ovn-controller can neither connect nor create its bridge, and that of OVN 23.03 crashes.
  const isWiped = ['system-id', 'ovn-remote', 'ovn-encap-ip'].every((key) => settings?.has(key) === false);
  const mayFollowFromWipe =
    fault === null ||
    (fault.daemon === 'controller' && fault.kind !== 'stopped' && fault.kind !== 'frozen') ||
    fault.kind === 'no-bridge';
  if (isWiped && mayFollowFromWipe) return { kind: 'wiped' };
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
  if (kind === 'older-openflow') return 'ended';
  if (['stopped', 'failing', 'no-bridge', 'wiped', 'unconfigured', 'taken-address'].includes(kind)) return 'absent';
  return kind === 'silent' ? 'busy' : 'slow';
}

/** Returns the warnings about the tunnels that pass no packets, and about those that only pass small ones. */
function listTunnelWarnings(inputs: ChassisWarningInputs, brokenTunnels: readonly TunnelView[]): readonly Warning[] {
  const network = `${inputs.labName}-underlay`;
  const deadTunnels = brokenTunnels.filter(({ state }) => state !== 'up');
  const narrowTunnels = brokenTunnels.filter(({ state }) => state === 'up');
  const describeTunnels = ({ node, peers }: Suspect) =>
    `${node}'s ${plural(peers.length, 'tunnel', 'tunnels')} to ${peers.length > 4 ? `${peers.length} other nodes` : formatList(peers)}`;
  const buildAdvice = ({ node, peers, repair }: Suspect, hint: string) => ({
    // Wrong settings are a fault of their own, and so have no `path`.
    ...(repair ?? { ...adviseUnknownCause(hint), path: { network, nodes: [node, ...peers] } }),
    node,
    subjects: peers,
  });
  return [
    ...findSuspects(deadTunnels, (node) => suggestSettingsRepair(inputs, node, 'tunnels')).map((suspect): Warning => ({
      code: 'tunnel/down',
      message: `Packets do not cross ${describeTunnels(suspect)}, although the nodes are running.`,
      ...buildAdvice(suspect, `Tunnels use UDP port 6081 on ${network}.`),
    })),
    ...findSuspects(narrowTunnels, (node) => suggestMtuRepair(inputs, node)).map((suspect): Warning => {
      const bytes = Math.max(...suspect.tunnels.map(({ lostPacketBytes = 0 }) => lostPacketBytes));
      return {
        code: 'tunnel/mtu',
        message: `Large packets do not cross ${describeTunnels(suspect)}. Small ones do, but those of the workloads' MTU, ${bytes} bytes, are lost.`,
        ...buildAdvice(suspect, `Check that ${network} carries packets of ${bytes + tunnelOverheadBytes} bytes.`),
      };
    }),
  ];
}

/** A node that is blamed for some broken tunnels. */
interface Suspect {
  readonly node: string;
  readonly tunnels: readonly TunnelView[];
  /** The nodes at their other ends. */
  readonly peers: readonly string[];
  readonly repair: Advice | null;
}

/**
 * Blames nodes for broken tunnels: all that have wrong settings. For the remaining tunnels, it is the node that most of
 * them share, since the cause is usually there.
 */
function findSuspects(brokenTunnels: readonly TunnelView[], findRepair: (node: string) => Advice | null): Suspect[] {
  const candidates = [...new Set(brokenTunnels.flatMap(({ from, to }) => [to, from]))]
    .map((node): Suspect => {
      const tunnels = brokenTunnels.filter(({ from, to }) => from === node || to === node);
      return {
        node,
        tunnels,
        peers: tunnels.map(({ from, to }) => (from === node ? to : from)),
        repair: findRepair(node),
      };
    })
    .toSorted((a, b) => b.peers.length - a.peers.length);
  if (candidates.length === 0) return [];
  const misconfigured = candidates.filter(({ repair }) => repair !== null);
  const suspects = misconfigured.length > 0 ? misconfigured : candidates.slice(0, 1);
  const remainingTunnels = brokenTunnels.filter((tunnel) => suspects.every(({ tunnels }) => !tunnels.includes(tunnel)));
  // None of the remaining nodes has wrong settings.
  return [...suspects, ...findSuspects(remainingTunnels, () => null)];
}
