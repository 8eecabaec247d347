import type { NodeSockets } from '../../../electron/engines/nodes/node-sockets.ts';
import type { Recipe } from '../../../electron/core/recipes/recipe.ts';
import type { ClientNode } from '../../../electron/core/recipes/test-client.ts';

/**
 * Lists the socket paths that a recipe's canary client opens from its node when it connects to each of its remotes. No
 * real connection is made.
 */
export function listDialledPaths({ canary }: Recipe, from: Omit<ClientNode, 'sockets' | 'exec'>): readonly string[] {
  const paths: string[] = [];
  const noop = () => {};
  const open = (path: string) => {
    paths.push(path);
    return { write: noop, onText: noop, onClose: noop, close: noop };
  };
  const exec = () => Promise.reject(new Error('This client only opens sockets.'));
  const client = canary?.createClient({ ...from, exec, sockets: { open } as unknown as NodeSockets });
  for (const remote of client?.addresses ?? [])
    client?.connect(remote, { onRole: noop, onArrival: noop, onEnded: noop }).close();
  return paths;
}
