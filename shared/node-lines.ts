import type { NodeAddress } from './model/node.ts';
import { deriveMacAddress } from './network/mac-address.ts';
import type { NodeAction } from './model/node-action.ts';

/**
 * An engine's command templates for each action on a node, as a user would type them, e.g. `docker kill {node}`. The
 * lines that cut and reconnect a node are repeated for each network, and can also have `{network}`, `{address}` and
 * `{mac}`.
 */
export type NodeCommandTemplates = Readonly<Record<NodeAction, readonly string[]>>;

/** Fills in the templates for an action on one node, e.g. `docker kill ha-node-1`. @param node its full name */
export function fillNodeCommandTemplates(
  lines: NodeCommandTemplates,
  action: NodeAction,
  node: string,
  addresses: readonly NodeAddress[] = [],
): readonly string[] {
  const withNode = lines[action].map((line) => line.replaceAll('{node}', node));
  if (action !== 'cut' && action !== 'reconnect') return withNode;
  // A cut affects the networks that are connected, and a reconnect those that are not.
  return addresses
    .filter(({ connected }) => connected === (action === 'cut'))
    .flatMap(({ network, address }) =>
      withNode.map((line) =>
        line
          .replaceAll('{network}', network)
          .replaceAll('{address}', address)
          .replaceAll('{mac}', () => deriveMacAddress(address)),
      ),
    );
}
