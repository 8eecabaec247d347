import { readFile } from 'node:fs/promises';
import type { EngineNote } from '../../../shared/model/engine.ts';

const setting = 'container_use_devices';

/**
 * With SELinux, containers cannot open devices, even if the engine gives them one. Nodes with Open vSwitch need `/dev/net/tun`.
 * @param read the value of the setting as `CURRENT PENDING`, e.g. `0 0`; null if the policy does not have it
 */
export async function selinuxNotes(
  read: () => Promise<string | null> = () => readFile(`/sys/fs/selinux/booleans/${setting}`, 'utf8').catch(() => null),
): Promise<readonly EngineNote[]> {
  if ((await read())?.startsWith('0') !== true) return [];
  return [
    {
      message: 'SELinux does not let nodes use network devices.',
      why: 'The virtual switch in a node needs /dev/net/tun. Without it, the node has no chassis and no tunnels.',
      fix: `sudo setsebool -P ${setting}=true`,
    },
  ];
}
