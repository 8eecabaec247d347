import { readFile } from 'node:fs/promises';
import type { EngineAbility, UnsupportedFeature } from '../specs.ts';
import { findKernelUpdate, isOlderVersion, isOnWsl, type EngineSystem, type SystemFix } from './system.ts';

/** The oldest Linux for each kind of link fault: 5.13 has nftables' flag `owner`, and 5.16 its hook `egress`. */
export const linkFaultKernels = { drop: '5.13', delay: '5.16' } as const;

/** Disabling the snap keeps its containers and images, which removing it would delete. */
export const snapFix: SystemFix = {
  text: "Use your distribution's Docker instead. The snap keeps its data while it is disabled.",
  command: 'sudo snap disable docker && sudo apt-get install docker.io',
};

const selinuxDeviceBoolean = 'container_use_devices';
export const allowDevicesCommand = `sudo setsebool -P ${selinuxDeviceBoolean}=true`;

/** Returns what is missing if a kind of link fault does not work, and the sentence that says so. */
export const describeMissingLinkFaults = (kind: keyof typeof linkFaultKernels): [readonly EngineAbility[], string] =>
  kind === 'drop'
    ? [['drop', 'delay'], 'Partitions and other link faults do not work.']
    : [
        ['delay'],
        'Delays, rate limits and faults of an underlay do not work, so a partition must leave the underlay out.',
      ];

/** Lists the problems that follow from an engine's system for certain, so that no container has to try them. */
export function listSystemProblems(system: EngineSystem): readonly UnsupportedFeature[] {
  if (system.runsWindowsContainers)
    return [
      {
        missingAbilities: ['networks', 'nodes', 'downloads'],
        message: 'Docker runs Windows containers, but nodes are Linux containers.',
        why: 'Switch Docker Desktop to Linux containers.',
        fix: 'docker desktop engine use linux',
      },
    ];
  // Without AppArmor, as in WSL, a snap is not confined (Launchpad bug 1908448).
  if (system.isSnap && system.hasAppArmor)
    return [
      {
        missingAbilities: ['nodes'],
        message: "Docker's snap cannot start nodes, because its confinement refuses their option no-new-privileges.",
        why: snapFix.text,
        fix: snapFix.command,
      },
    ];
  return listWslProblems(system);
}

/** The version decides only for WSL. Distributions add newer features to their old kernels. */
function listWslProblems(system: EngineSystem): readonly UnsupportedFeature[] {
  const kind = (['drop', 'delay'] as const).find((one) => isOlderVersion(system.kernel, linkFaultKernels[one]));
  if (!isOnWsl(system) || kind === undefined) return [];
  const [missingAbilities, message] = describeMissingLinkFaults(kind);
  const why = `They need Linux ${linkFaultKernels[kind]}, and WSL has ${system.kernel}. Update WSL.`;
  return [{ missingAbilities, message, why, fix: findKernelUpdate(system)?.command ?? '' }];
}

/**
 * Detects whether SELinux prevents containers from opening devices, even those that the engine grants. Nodes with Open
 * vSwitch need `/dev/net/tun`.
 * @param readSelinuxFile reads a file in `/sys/fs/selinux`, or returns null if it is missing
 */
export async function detectSelinuxProblems(
  readSelinuxFile: (file: string) => Promise<string | null> = (file) =>
    readFile(`/sys/fs/selinux/${file}`, 'utf8').catch(() => null),
): Promise<readonly UnsupportedFeature[]> {
  const [enforceFile, deviceBooleanFile] = await Promise.all([
    readSelinuxFile('enforce'),
    readSelinuxFile(`booleans/${selinuxDeviceBoolean}`),
  ]);
  const onlyLogsDenials = enforceFile?.startsWith('0') === true;
  // The file of an SELinux boolean holds its current and its pending value, e.g. `0 0`.
  const forbidsDevices = deviceBooleanFile?.startsWith('0') === true;
  if (onlyLogsDenials || !forbidsDevices) return [];
  return [
    {
      missingAbilities: ['tun', 'delay'],
      message: 'SELinux does not let nodes use network devices.',
      why: 'The virtual switch in a node needs /dev/net/tun. Without it, the node has no chassis and no tunnels.',
      fix: allowDevicesCommand,
    },
  ];
}
