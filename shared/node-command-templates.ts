import type { NodeAddress } from './model/node.ts';
import { deriveMacAddress } from './network/mac-address.ts';
import type { NodeAction } from './model/node-action.ts';

/**
 * An engine's command templates for each action on a node, as a user would type them, e.g. `docker kill {node}`. The
 * templates that cut and reconnect a node are repeated for each network, and can also have `{network}`, `{address}` and
 * `{mac}`.
 */
export type NodeCommandTemplates = Readonly<Record<NodeAction, readonly string[]>>;

/** Fills in the templates for an action on one node, e.g. `docker kill ha-node-1`. @param node its full name */
export function fillNodeCommandTemplates(
  templates: NodeCommandTemplates,
  action: NodeAction,
  node: string,
  addresses: readonly NodeAddress[] = [],
): readonly string[] {
  const nodeTemplates = templates[action].map((template) => template.replaceAll('{node}', node));
  if (action !== 'cut' && action !== 'reconnect') return nodeTemplates;
  // A cut affects the networks that are connected, and a reconnect those that are not.
  return addresses
    .filter(({ connected }) => (action === 'cut' ? connected : !connected))
    .flatMap(({ network, address }) =>
      nodeTemplates.map((template) =>
        template
          .replaceAll('{network}', network)
          .replaceAll('{address}', address)
          .replaceAll('{mac}', () => deriveMacAddress(address)),
      ),
    );
}
