import { readFile } from 'node:fs/promises';
import type { Lack } from '../specs.ts';

const setting = 'container_use_devices';

/**
 * With SELinux, containers cannot open devices, even if the engine gives them one. Nodes with Open vSwitch need `/dev/net/tun`.
 * @param read a file of `/sys/fs/selinux`; null if it is missing. `enforce` is `0` if denials are only logged, and a boolean is `CURRENT PENDING`
 */
export async function selinuxLacks(
  read: (file: string) => Promise<string | null> = (file) =>
    readFile(`/sys/fs/selinux/${file}`, 'utf8').catch(() => null),
): Promise<readonly Lack[]> {
  const [enforce, allowed] = await Promise.all([read('enforce'), read(`booleans/${setting}`)]);
  if (enforce?.startsWith('0') === true || allowed?.startsWith('0') !== true) return [];
  return [
    {
      abilities: ['tun'],
      message: 'SELinux does not let nodes use network devices.',
      why: 'The virtual switch in a node needs /dev/net/tun. Without it, the node has no chassis and no tunnels.',
      fix: `sudo setsebool -P ${setting}=true`,
    },
  ];
}
