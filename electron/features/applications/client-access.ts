import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { isNodeDisconnected } from '../../core/labs/lab-view.ts';
import type { AccessContext, ClientAccess } from '../../core/recipes/client-access.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../engines/labels.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { findNodeAddress } from '../../engines/nodes/addresses.ts';
import { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';

const commandTimeoutMs = 30_000;

/** A lab in which an application is about to run. */
export interface ApplicationLab {
  readonly request: LabRequest;
  readonly recipe: Recipe;
  readonly resources: FoundResources;
  /** Observes the lab. Later calls return the same view. */
  readonly inspect: () => Promise<LabView>;
}

/**
 * Asks the lab's recipe how an application reaches the cluster, and adds the variables that every client node gets.
 * @throws LabError 'input/invalid' if no member runs | 'command/*' | 'source/*'
 */
export async function readClientAccess(
  engine: Pick<NodeAccess, 'exec' | 'attach' | 'copyFrom'>,
  { request, recipe, resources, inspect }: ApplicationLab,
): Promise<ClientAccess> {
  const memberNodes = resources.nodes.filter(({ labels }) => getAuxiliaryRole(labels) === null);
  const runningNodes = memberNodes.filter(({ state }) => state === 'running');
  const source = runningNodes.find((node) => !isNodeDisconnected(node)) ?? runningNodes[0];
  if (source === undefined)
    throw new LabError('input/invalid', `No node of ${request.name} is running.`, {
      field: 'lab',
      fix: 'Start the lab first.',
    });
  const networkRole = recipe.networks(request)[0]?.role ?? '';
  const members = memberNodes.map((node) => ({ node: node.node, address: findNodeAddress(node, networkRole) ?? '' }));
  const sockets = new NodeSockets(engine, source.id);
  const connections = runningNodes.map(
    (node) =>
      [findNodeAddress(node, networkRole) ?? '', node === source ? sockets : new NodeSockets(engine, node.id)] as const,
  );
  const context: AccessContext = {
    request,
    members,
    node: source.node,
    address: findNodeAddress(source, networkRole) ?? '',
    sockets,
    socketsByAddress: new Map(connections),
    inspect,
    // The engine is slower than the relay, but can also read a file that the node's root user may not.
    readFile: (path) =>
      readNodeFile(sockets, `file:${path}`, commandTimeoutMs).catch(() => engine.copyFrom(source.id, path)),
    exec: async (argv, environment = {}) => {
      const result = await engine.exec(source.id, argv, { timeoutMs: commandTimeoutMs, environment });
      if (result.exitCode === 0) return result.stdout;
      const code = result.timedOut ? 'command/timeout' : 'command/failed';
      throw new LabError(code, `The variables for the application could not be read on ${source.node}.`, {
        detail: result.stderr,
      });
    },
  };
  const access = await recipe.describeClientAccess?.(context).finally(() => {
    for (const [, nodeSockets] of connections) nodeSockets.close();
  });
  const commonVariables = {
    QUORATE_LAB: request.name,
    QUORATE_ADDRESSES: members.map(({ address }) => address).join(','),
  };
  return { ...access, variables: { ...commonVariables, ...access?.variables } };
}
