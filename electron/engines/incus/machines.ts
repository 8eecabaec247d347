import { setTimeout } from 'node:timers/promises';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { LabError } from '../../../shared/errors.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import type { ClusterHost } from './hosts.ts';
import type { IncusApi } from './api.ts';
import type { InstanceResponse } from './instance.ts';

/** The memory that a virtual machine gets in addition to its node's limit, for its kernel and the Incus agent. */
export const machineOverheadMiB = 192;

/** How long a virtual machine may take to boot. */
const bootTimeoutMs = 120_000;
const bootRetryDelayMs = 250;

/**
 * The device that supplies the Incus agent as a drive. Normally the agent is on a 9p share, which Debian's kernel for
 * virtual machines cannot mount.
 */
export const agentDrive = { agent: { type: 'disk', source: 'agent:config' } } as const;

/**
 * Returns the device name of a volume. The guest finds a volume by its disk's serial number, which contains this name.
 * The volume's own name would be too long for a serial number.
 */
export const getVolumeDeviceName = (index: number): string => `volume${index}`;

/**
 * Builds the Incus settings of a virtual machine. In the guest, the init script (`resources/incus-vm/init`) reads the
 * shell variables in the setting `user.node`.
 */
export function buildMachineConfig(
  memoryMiB: number,
  environment: Readonly<Record<string, string>>,
  volumePaths: readonly string[],
): Readonly<Record<string, string>> {
  const volumeLines = volumePaths.map((path, index) => `${getVolumeDeviceName(index)} ${path}`).join('\n');
  const exportLines = Object.entries(environment).map(([name, value]) => `export ${name}=${formatShellLine([value])}`);
  return {
    'limits.memory': `${memoryMiB + machineOverheadMiB}MiB`,
    'limits.cpu': '1',
    // The disk boots through BIOS rather than UEFI.
    'security.csm': 'true',
    'security.secureboot': 'false',
    'user.volumes': JSON.stringify(volumePaths),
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
export async function listVmCapableHosts(api: IncusApi, hosts: readonly ClusterHost[]): Promise<readonly string[]> {
  const onlineHosts = hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
  const hostInfos = await Promise.all(
    onlineHosts.map((host) =>
      // `driver` is e.g. `lxc | qemu`.
      api.requestJson<{ readonly environment: { readonly driver: string } }>({
        method: 'GET',
        path: '',
        query: { target: host },
        purpose: `ask whether ${host} can run virtual machines`,
      }),
    ),
  );
  const capableHosts = onlineHosts.filter((_name, index) => hostInfos[index]?.environment.driver.includes('qemu'));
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
 * Retries a request while its virtual machine boots: Incus reports a machine as running before the Incus agent in it
 * has started.
 * @throws LabError 'engine/refused' if the boot times out
 */
export async function retryWhileBooting<T>(
  { timeoutFactor }: Pick<IncusApi, 'timeoutFactor'>,
  request: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const timeoutMs = bootTimeoutMs * timeoutFactor;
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
    await setTimeout(bootRetryDelayMs * timeoutFactor);
    if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
  }
}
