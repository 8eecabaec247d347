import type { NodeSockets } from '../../../electron/nodes/node-sockets.ts';
import type { Recipe } from '../../../electron/recipes/recipe.ts';
import type { ClientNode } from '../../../electron/recipes/test-client.ts';

/** The paths that a recipe's test client opens in its node. */
export function dialledBy({ canary }: Recipe, from: Omit<ClientNode, 'sockets'>): readonly string[] {
  const paths: string[] = [];
  const none = () => {};
  const open = (path: string) => {
    paths.push(path);
    return { write: none, onText: none, onClose: none, close: none };
  };
  const client = canary?.client({ ...from, sockets: { open } as unknown as NodeSockets });
  for (const remote of client?.remotes ?? [])
    client?.connect(remote, { serves: none, arrived: none, ended: none }).close();
  return paths;
}
