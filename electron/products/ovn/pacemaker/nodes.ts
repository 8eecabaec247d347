import type { Privilege } from '../../../../shared/model/recipe.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeKind } from '../../../core/recipes/lab-objects.ts';
import { buildOvnNodeKind, openVswitchPrivileges } from '../info.ts';

/**
 * Declares the container of a node with OVN, Corosync and Pacemaker. Each of its privileges was shown to be necessary
 * by leaving it out.
 */
export function pacemakerNode(request: Pick<LabRequest, 'settings'>, image: string): NodeKind {
  const node = buildOvnNodeKind(request, image);
  return { ...node, needs: [...node.needs, 'all-files', 'other-users', 'file-modes', 'shared-memory'] };
}

/** The privileges of such a node, as they are explained to the user. */
export const pacemakerPrivileges: readonly Privilege[] = [
  ...openVswitchPrivileges,
  { text: "CHOWN, DAC_OVERRIDE, FOWNER: Pacemaker's files belong to hacluster" },
  { text: 'SETUID, SETGID, KILL: the daemons of Pacemaker run as hacluster' },
  { text: '256 MiB of /dev/shm: Corosync and Pacemaker communicate through it' },
];
