import { assertNever } from './errors.ts';
import type { NodeAddress } from './model/lab.ts';
import { macOf } from './network/mac-address.ts';
import type { NodeAction } from './rpc/rpc.ts';

/**
 * The commands that a user would type for an action on a node of an Incus cluster, see `nodeLines`. A network of a lab has a profile of the same name,
 * which says which bridge it uses.
 * @param seconds for the node to shut down
 */
export function incusNodeLines(
  action: NodeAction,
  instance: string,
  addresses: readonly NodeAddress[],
  seconds: number,
): readonly string[] {
  switch (action) {
    case 'start':
    case 'pause':
    case 'resume':
      return [`incus ${action} ${instance}`];
    case 'stop':
    case 'restart':
      return [`incus ${action} --timeout ${seconds} ${instance}`];
    case 'kill':
      return [`incus stop --force ${instance}`];
    case 'cut':
      return addresses
        .filter(({ connected }) => connected)
        .map(({ network }) => `incus config device remove ${instance} ${network}`);
    case 'restore':
      return addresses
        .filter(({ connected }) => !connected)
        .flatMap(({ network, address }) => [
          attachLine(instance, network, address),
          `incus exec ${instance} -- init address`,
        ]);
    default:
      return assertNever(action);
  }
}

/** Gives an instance an interface in a network of a lab. */
export const attachLine = (instance: string, network: string, address: string): string =>
  `incus config device add ${instance} ${network} nic network="$(incus profile get ${network} user.quorate.bridge)" hwaddr=${macOf(address)}`;

/** The storage pool of a project, as a word of the shell. */
export const poolWord = '"$(incus profile device get default root pool)"';
