import type { NodeAddress } from './model/node.ts';
import { macOf } from './network/mac-address.ts';
import type { NodeAction } from './model/node-action.ts';

/**
 * What a user would type for each action on a node, as its engine says it, e.g. `docker kill {node}`. The lines that
 * cut and reconnect a node are typed for each network, and can also have `{network}`, `{address}` and `{mac}`.
 */
export type NodeLines = Readonly<Record<NodeAction, readonly string[]>>;

/** The commands for an action on one node, e.g. `docker kill ha-node-1`. @param node its full name */
export function nodeLines(
  lines: NodeLines,
  action: NodeAction,
  node: string,
  addresses: readonly NodeAddress[] = [],
): readonly string[] {
  const named = lines[action].map((line) => line.replaceAll('{node}', node));
  if (action !== 'cut' && action !== 'reconnect') return named;
  return addresses
    .filter(({ connected }) => connected === (action === 'cut'))
    .flatMap(({ network, address }) =>
      named.map((line) =>
        line
          .replaceAll('{network}', network)
          .replaceAll('{address}', address)
          .replaceAll('{mac}', () => macOf(address)),
      ),
    );
}
