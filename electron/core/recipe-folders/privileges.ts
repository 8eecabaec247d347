import type { ReviewedPrivilege } from '../../../shared/model/recipe-folder.ts';
import type { Privilege } from '../../../shared/model/recipe.ts';
import type { NodeCapability } from '../../engines/specs.ts';
import { rootPrivilege } from '../recipes/root-privilege.ts';

/**
 * A *need* is a privilege that a recipe requests for its nodes. This table describes what `engines/docker/needs.ts`
 * grants for each. The recipe's author supplies only the reason, so a recipe cannot understate what it gets.
 * The level `host` marks the needs that weaken the isolation between a node and its host.
 */
const needDescriptions: Readonly<Record<NodeCapability, Pick<ReviewedPrivilege, 'text' | 'level'>>> = {
  'low-ports': { level: 'usual', text: 'NET_BIND_SERVICE: listen on ports below 1024' },
  'all-files': { level: 'usual', text: 'CHOWN, DAC_OVERRIDE: use the files of all users in the node' },
  'file-modes': { level: 'usual', text: 'FOWNER: change the modes of all files in the node' },
  'become-users': { level: 'usual', text: 'SETUID, SETGID: run programs as other users of the node' },
  'other-users': { level: 'usual', text: 'SETUID, SETGID, KILL: run and stop programs as other users of the node' },
  root: { level: 'usual', text: rootPrivilege.text },
  'shared-memory': { level: 'usual', text: '256 MiB of /dev/shm' },
  'net-admin': { level: 'network', text: "NET_ADMIN: change the node's interfaces, addresses, routes and firewall" },
  'net-raw': { level: 'network', text: "NET_RAW: read and forge packets in the lab's network" },
  tun: { level: 'network', text: '/dev/net/tun: create tunnel devices' },
  'net-settings': { level: 'host', text: "No AppArmor profile, and write access to the node's /proc/sys/net" },
  'other-roots': { level: 'host', text: 'SETFCAP: give capabilities to files, and map root into user namespaces' },
  namespaces: {
    level: 'host',
    text: 'SYS_ADMIN, without AppArmor: create network namespaces. Root in a node can become root on the host',
  },
  containers: {
    level: 'host',
    text: 'SYS_ADMIN, loop devices and all of /proc, without seccomp and AppArmor: root in a node can become root on the host',
  },
};

/** The names of all needs, the most harmless first. */
export const needNames = Object.keys(needDescriptions) as [NodeCapability, ...NodeCapability[]];

/** The needs that a recipe declares, each with the author's reason. */
export type DeclaredNeeds = Readonly<Partial<Record<NodeCapability, string>>>;

/** Describes the needs of a recipe for its review, the most harmless first. */
export function explainNeeds(needs: DeclaredNeeds): readonly ReviewedPrivilege[] {
  return needNames.flatMap((need) => {
    const reason = needs[need];
    return reason === undefined ? [] : [{ need, reason, ...needDescriptions[need] }];
  });
}

/** Describes the needs of a recipe in the form of `RecipeInfo.privileges`. */
export function toPrivileges(needs: DeclaredNeeds): readonly Privilege[] {
  return explainNeeds(needs).map(({ text, reason, level }) => ({
    text: `${text}. The recipe's reason: ${reason.replace(/\.$/, '')}`,
    ...(level === 'host' ? { overHost: true } : {}),
  }));
}

/** Whether a need weakens the isolation between a container and its host. */
export const weakensHostIsolation = (need: NodeCapability): boolean => needDescriptions[need].level === 'host';
