import { setTimeout } from 'node:timers/promises';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { LabError } from '../../../shared/errors.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { ClusterHost } from './hosts.ts';
import type { IncusApi } from './api.ts';
import type { InstanceResponse } from './instance.ts';

/** The memory that a virtual machine gets in addition to its node's limit, for its kernel and the Incus agent. */
export const machineOverheadMiB = 192;

/** How long a virtual machine may take to boot, and the delay between attempts to reach its agent. */
const bootMs = { timeout: 120_000, pause: 250 };

/**
 * The device that supplies the Incus agent as a drive. Debian's kernel for virtual machines cannot mount the 9p share
 * that normally holds it.
 */
export const agentDrive = { agent: { type: 'disk', source: 'agent:config' } } as const;

/**
 * Returns the device name of a volume. The virtual machine finds the volume by this name in the disk's serial number,
 * which is too short for the volume's own name.
 */
export const getVolumeDeviceName = (index: number): string => `volume${index}`;

/**
 * Builds the Incus settings of a virtual machine. `resources/incus-vm/init` reads `user.node` in the guest.
 * @param paths the mount points of its volumes
 */
export function buildMachineConfig(
  memoryMiB: number,
  environment: Readonly<Record<string, string>>,
  paths: readonly string[],
): Readonly<Record<string, string>> {
  const volumeLines = paths.map((path, index) => `${getVolumeDeviceName(index)} ${path}`).join('\n');
  const exportLines = Object.entries(environment).map(([name, value]) => `export ${name}=${formatShellLine([value])}`);
  return {
    'limits.memory': `${memoryMiB + machineOverheadMiB}MiB`,
    'limits.cpu': '1',
    // The disk boots through BIOS rather than UEFI.
    'security.csm': 'true',
    'security.secureboot': 'false',
    'user.volumes': JSON.stringify(paths),
    'user.node': [...exportLines, `volumes=${formatShellLine([volumeLines])}`].join('\n'),
  };
}

/** Returns the mount points of a virtual machine's volumes; empty for a container. */
export const getMachineVolumePaths = ({ expanded_config: config }: InstanceResponse): readonly string[] =>
  JSON.parse(config?.['user.volumes'] ?? '[]') as readonly string[];

/**
 * Lists the online hosts that can run virtual machines.
 * @throws LabError 'input/invalid' with the field `vm` if there is none
 */
export async function listMachineCapableHosts(
  api: IncusApi,
  hosts: readonly ClusterHost[],
): Promise<readonly string[]> {
  const onlineHosts = hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
  const servers = await Promise.all(
    onlineHosts.map((target) =>
      // `driver` is e.g. `lxc | qemu`.
      api.json<{ readonly environment: { readonly driver: string } }>({
        method: 'GET',
        path: '',
        query: { target },
        purpose: `ask whether ${target} can run virtual machines`,
      }),
    ),
  );
  const capableHosts = onlineHosts.filter((_name, index) => servers[index]?.environment.driver.includes('qemu'));
  if (capableHosts.length > 0) return capableHosts;
  throw new LabError(
    'input/invalid',
    `No host of the cluster can run virtual machines (asked: ${formatList(onlineHosts)}).`,
    {
      field: 'vm',
      fix: 'Use containers, or ask an administrator of the cluster: `incus warning list` says what is missing.',
    },
  );
}

/**
 * Retries a request while its virtual machine boots: Incus reports a machine as running before its agent is.
 * @throws LabError 'engine/refused' if the boot times out
 */
export async function retryWhileBooting<T>(
  { timeoutFactor }: Pick<IncusApi, 'timeoutFactor'>,
  request: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const timeoutMs = bootMs.timeout * timeoutFactor;
  const deadlineAt = Date.now() + timeoutMs;
  for (;;) {
    try {
      return await request();
    } catch (error) {
      // oxlint-disable-next-line quorate/own-words -- the words of Incus
      if (!(error instanceof LabError) || !/agent isn't currently running/.test(error.message)) throw error;
      if (Date.now() > deadlineAt)
        throw new LabError('engine/refused', `The virtual machine did not boot within ${timeoutMs / 1000} s.`, {
          detail: error.message,
          fix: 'To see what it printed: `incus console --show-log NAME`',
        });
    }
    await setTimeout(bootMs.pause * timeoutFactor);
    if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
  }
}
