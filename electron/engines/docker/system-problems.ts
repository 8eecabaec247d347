import { readFile } from 'node:fs/promises';
import type { UnsupportedFeature } from '../specs.ts';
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

/** Describes what is missing if a kind of link fault does not work. */
export const missingLinkFaults: Readonly<Record<keyof typeof linkFaultKernels, MissingFeature>> = {
  drop: { missingAbilities: ['drop', 'delay'], message: 'Partitions and other link faults do not work.' },
  delay: {
    missingAbilities: ['delay'],
    message: 'Links cannot be delayed or limited in rate, and those of an underlay can have no faults at all.',
    workaround: 'Until then, partition a lab that has an underlay in the network mgmt only (`--network mgmt`).',
  },
};

/** A feature that an engine can lack, whatever the cause. */
export interface MissingFeature extends Pick<UnsupportedFeature, 'missingAbilities' | 'message'> {
  readonly workaround?: string;
}

/** Combines a missing feature with its fix. */
export const withFix = (
  { workaround = '', ...feature }: MissingFeature,
  { text, command }: SystemFix,
): UnsupportedFeature => ({ ...feature, why: '', advice: `${text} ${workaround}`.trim(), fix: command });

/** Lists the problems that follow from an engine's system for certain, so that no container has to try them. */
export function listSystemProblems(system: EngineSystem): readonly UnsupportedFeature[] {
  if (system.runsWindowsContainers)
    return [
      withFix(
        {
          missingAbilities: ['networks', 'nodes', 'downloads'],
          message: 'Docker runs Windows containers, but nodes are Linux containers.',
        },
        { text: 'Switch Docker Desktop to Linux containers.', command: 'docker desktop engine use linux' },
      ),
    ];
  const message = "Docker's snap cannot start nodes, because its confinement refuses their option no-new-privileges.";
  // Without AppArmor, as in WSL, a snap is not confined (Launchpad bug 1908448).
  if (system.isSnap && system.hasAppArmor) return [withFix({ missingAbilities: ['nodes'], message }, snapFix)];
  return listWslProblems(system);
}

/** The version decides only for WSL. Distributions add newer features to their old kernels. */
function listWslProblems(system: EngineSystem): readonly UnsupportedFeature[] {
  const kind = (['drop', 'delay'] as const).find((one) => isOlderVersion(system.kernel, linkFaultKernels[one]));
  if (!isOnWsl(system) || kind === undefined) return [];
  const text = `Update WSL, because that needs Linux ${linkFaultKernels[kind]}, and WSL has ${system.kernel}.`;
  return [withFix(missingLinkFaults[kind], { text, command: findKernelUpdate(system)?.command ?? '' })];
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
