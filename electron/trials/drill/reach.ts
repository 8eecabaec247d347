import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { ExecutionDeps } from '../../steps/execution.ts';
import { NodeSockets } from '../../nodes/node-sockets.ts';
import type { LabNow } from '../../recipes/recipe.ts';
import type { ClientNode, Remote } from '../../recipes/test-client.ts';

/** Finds a node's container. @throws LabError 'engine/not-found' */
export function foundNode(lab: LabNow, node: string): FoundNode {
  const found = lab.found.nodes.find((one) => one.node === node);
  if (found === undefined) throw new LabError('engine/not-found', `${node} does not exist.`);
  return found;
}

/** Passes on the views of a lab until the lab is gone. Returns a function that stops it. */
export function passOnViews(
  deps: { readonly labs: Pick<ExecutionDeps['labs'], 'waitFor'> },
  lab: string,
  onView: (view: LabView) => void,
  onGone: () => void,
): () => void {
  const stop = new AbortController();
  const unmet = (view: LabView) => {
    onView(view);
    return '';
  };
  // Also ends if the engine stops responding. The canary notices that, too.
  deps.labs.waitFor(lab, unmet, { timeout: 2 ** 31 - 1, signal: stop.signal }).catch((error: unknown) => {
    if (error instanceof LabError && error.code === 'input/unknown') onGone();
  });
  return () => stop.abort();
}

/** Opens one command per node, through which all connections from this node go. */
export function openSockets(engine: NodeAccess, lab: LabNow) {
  const open = new Map<string, NodeSockets>();
  const exec: ClientNode['exec'] = async (node, words, options) => {
    const { id, timeoutFactor = 1 } = foundNode(lab, node);
    return engine.exec(id, words, { ...options, timeout: options.timeout * timeoutFactor });
  };
  return {
    exec,
    of: (node: string): NodeSockets => {
      const sockets = open.get(node) ?? new NodeSockets(engine, foundNode(lab, node).id);
      open.set(node, sockets);
      return sockets;
    },
    close: () => {
      for (const sockets of open.values()) sockets.close();
    },
  };
}

/**
 * The address that the product moves between nodes for its clients, with its name, e.g. `VirtualIP`. Null if
 * there is none.
 */
export function movingAddress(
  { entities }: LabView,
  remotes: readonly Remote[],
): { readonly name: string; readonly address: string } | null {
  const written = remotes.flatMap(({ address, node }) => (node === null ? [address.split(':')[1] ?? ''] : []));
  for (const { kind, name, facts } of entities?.entities ?? []) {
    const address = facts.find(({ value }) => written.includes(value))?.value;
    if (kind === 'address' && address !== undefined) return { name, address };
  }
  return null;
}
