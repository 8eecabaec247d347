import type { NodeSockets } from '../../../electron/engines/nodes/node-sockets.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import type { ClientNode } from '../../../electron/core/recipes/test-client.ts';

/** The paths that a recipe's test client opens in its node. */
export function dialledBy({ canary }: Recipe, from: Omit<ClientNode, 'sockets' | 'exec'>): readonly string[] {
  const paths: string[] = [];
  const none = () => {};
  const open = (path: string) => {
    paths.push(path);
    return { write: none, onText: none, onClose: none, close: none };
  };
  const exec = () => Promise.reject(new Error('This client only opens sockets.'));
  const client = canary?.client({ ...from, exec, sockets: { open } as unknown as NodeSockets });
  for (const remote of client?.remotes ?? [])
    client?.connect(remote, { serves: none, arrived: none, ended: none }).close();
  return paths;
}
