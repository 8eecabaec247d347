import { setTimeout } from 'node:timers/promises';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { LabError } from '../../../shared/errors.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { ClusterHost } from './hosts.ts';
import type { IncusApi } from './api.ts';
import type { InstanceAnswer } from './instance.ts';

/** MiB that a machine has in addition to the memory limit of its node: for its kernel and the agent of Incus. */
export const machineMemoryMiB = 192;

/** Milliseconds until a machine must have booted, and between two tries to reach its agent. */
const boot = { timeout: 120_000, pause: 250 };

/** Debian's kernel for virtual machines cannot mount the folder with the agent (9p), so it gets a drive. */
export const agentDrive = { agent: { type: 'disk', source: 'agent:config' } } as const;

/**
 * The device of a volume. The machine finds it by this name in its serial number, which is too short for the volume's
 * own.
 */
export const volumeDevice = (index: number): string => `volume${index}`;

/**
 * The settings of a virtual machine. `resources/incus-vm/init` reads `user.node`.
 * @param paths where its volumes are mounted
 */
export function machineConfig(
  memoryMiB: number,
  environment: Readonly<Record<string, string>>,
  paths: readonly string[],
): Readonly<Record<string, string>> {
  const volumes = paths.map((path, index) => `${volumeDevice(index)} ${path}`).join('\n');
  const variables = Object.entries(environment).map(([name, value]) => `export ${name}=${shellLine([value])}`);
  return {
    'limits.memory': `${memoryMiB + machineMemoryMiB}MiB`,
    'limits.cpu': '1',
    // Its disk boots by BIOS.
    'security.csm': 'true',
    'security.secureboot': 'false',
    'user.volumes': JSON.stringify(paths),
    'user.node': [...variables, `volumes=${shellLine([volumes])}`].join('\n'),
  };
}

/** Where a machine mounts its volumes. Empty for a container. */
export const volumePaths = ({ expanded_config: config }: InstanceAnswer): readonly string[] =>
  JSON.parse(config?.['user.volumes'] ?? '[]') as readonly string[];

/**
 * The hosts that respond and can run virtual machines.
 * @throws LabError 'input/invalid' with the field `vm` if there is none
 */
export async function hostsForMachines(api: IncusApi, hosts: readonly ClusterHost[]): Promise<readonly string[]> {
  const online = hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name);
  const servers = await Promise.all(
    online.map((target) =>
      // `driver` is e.g. `lxc | qemu`.
      api.json<{ readonly environment: { readonly driver: string } }>({
        method: 'GET',
        path: '',
        query: { target },
        what: `ask whether ${target} can run virtual machines`,
      }),
    ),
  );
  const able = online.filter((_name, index) => servers[index]?.environment.driver.includes('qemu'));
  if (able.length > 0) return able;
  throw new LabError('input/invalid', `No host of the cluster can run virtual machines (asked: ${listed(online)}).`, {
    field: 'vm',
    fix: 'Use containers, or ask an administrator of the cluster: `incus warning list` says what is missing.',
  });
}

/**
 * Repeats a request while its machine boots. Incus counts a machine as running before its agent does.
 * @throws LabError 'engine/refused'
 */
export async function whenBooted<T>(
  { timeoutFactor }: Pick<IncusApi, 'timeoutFactor'>,
  ask: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const timeout = boot.timeout * timeoutFactor;
  const end = Date.now() + timeout;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      // oxlint-disable-next-line quorate/own-words -- the words of Incus
      if (!(error instanceof LabError) || !/agent isn't currently running/.test(error.message)) throw error;
      if (Date.now() > end)
        throw new LabError('engine/refused', `The virtual machine did not boot within ${timeout / 1000} s.`, {
          detail: error.message,
          fix: 'To see what it printed: `incus console --show-log NAME`',
        });
    }
    await setTimeout(boot.pause * timeoutFactor);
    if (signal?.aborted === true) throw new LabError('cancelled', 'Cancelled.');
  }
}
