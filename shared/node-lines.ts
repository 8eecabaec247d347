import { assertNever } from './errors.ts';
import { incusNodeLines } from './incus-lines.ts';
import type { NodeAddress } from './model/lab.ts';
import type { NodeAction } from './rpc/rpc.ts';

/** Seconds that a node has to shut down its daemons. OVSDB servers need less than one, Pacemaker on a busy machine more than five. */
export const graceSeconds = 10;

/**
 * The commands that a user would type for an action on a node, e.g. `docker kill ha-node-1`. `cut` and
 * `restore` have one line per network.
 * @param cli the engine's command, `docker`, `podman` or `incus`
 * @param container full name of the container
 */
export function nodeLines(
  action: NodeAction,
  cli: string,
  container: string,
  addresses: readonly NodeAddress[],
): readonly string[] {
  if (cli === 'incus') return incusNodeLines(action, container, addresses, graceSeconds);
  switch (action) {
    case 'start':
    case 'kill':
    case 'pause':
      return [`${cli} ${action} ${container}`];
    case 'stop':
    case 'restart':
      return [`${cli} ${action} -t ${graceSeconds} ${container}`];
    case 'resume':
      return [`${cli} unpause ${container}`];
    case 'cut':
      return addresses
        .filter(({ connected }) => connected)
        .map(({ network }) => `${cli} network disconnect ${network} ${container}`);
    case 'restore':
      return addresses
        .filter(({ connected }) => !connected)
        .map(({ network, address }) => `${cli} network connect --ip ${address} ${network} ${container}`);
    default:
      return assertNever(action);
  }
}
