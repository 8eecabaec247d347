import type { DatabaseView } from '../../../shared/model/database.ts';
import { willReturnAsPrimary } from '../../../shared/verdict/second-primary.ts';
import type { StartFile, Step, StepOf } from '../steps/step.ts';
import { requireView } from './lab-objects.ts';
import { findReplica } from './manual-promotion.ts';
import type { NodeActionRequest } from './lab.ts';

/**
 * The steps that surround the demotion of an old primary. Between `wake` and `reconnect` no other node can reach the
 * old primary, and the recipe runs its own steps to make it refuse writes.
 */
export interface IsolatedRestart {
  /** Steps that disconnect the node, and then start or resume it. */
  readonly wake: readonly Step[];
  readonly reconnect: Step;
  /** True if `wake` starts the node's servers, so they do not respond at once. */
  readonly startsServers: boolean;
}

/**
 * Plans how to bring back an old primary without clients reaching it while it still accepts writes. Returns null if
 * that is not needed: the node cannot return as a primary, or it is in service (running, connected and not `isDown`).
 * A paused node is killed and started if there is a start file, so that it commits nothing that clients have sent
 * meanwhile. Without a start file it is resumed, because its writes may not be on disk.
 * @param file the start file, which makes the node's servers start without accepting writes
 * @param isDown the node is running, but its server is stopped and can only be started in its old role
 */
export function planIsolatedRestart(
  request: NodeActionRequest,
  databases: readonly (DatabaseView | undefined)[],
  { file, isDown = false }: { readonly file?: StartFile; readonly isDown?: boolean } = {},
): IsolatedRestart | null {
  const { node } = request;
  const nodeView = requireView(request).nodes.find(({ name }) => name === node);
  // A replica whose role after the return is unknown counts as a primary.
  const mayReturnAsPrimary = databases
    .flatMap((database) => findReplica(database, node) ?? [])
    .some((replica) => willReturnAsPrimary(replica) !== false);
  if (nodeView === undefined || !mayReturnAsPrimary) return null;
  const { state, cut, addresses } = nodeView;
  const isOutOfService = state === 'stopped' || state === 'paused' || (state === 'running' && (cut || isDown));
  if (!isOutOfService) return null;
  const nodeStep = (
    action: StepOf<'node'>['action'],
    title: string,
    overrides: Partial<StepOf<'node'>> = {},
  ): Step => ({
    kind: 'node',
    id: `${action}-node`,
    title,
    timeout: 120_000,
    node,
    action,
    addresses,
    ...overrides,
  });
  const startsServers = state === 'stopped' || (state === 'paused' && file !== undefined);
  // Without the start file the woken node still accepts writes, so these steps are undone if the run fails.
  const undoneBy = (undo: NonNullable<StepOf<'node'>['undo']>) => (file === undefined ? { undo } : {});
  const isConnected = addresses.some(({ connected }) => connected);
  const startOptions = file === undefined ? undoneBy('stop') : { file };
  return {
    wake: [
      ...(isConnected ? [nodeStep('cut', `Keep clients away from ${node}`, undoneBy('reconnect'))] : []),
      ...(state === 'paused' && startsServers ? [nodeStep('kill', `Kill ${node}, which is paused`)] : []),
      ...(state === 'paused' && !startsServers ? [nodeStep('resume', `Resume ${node}`, undoneBy('pause'))] : []),
      ...(startsServers ? [nodeStep('start', `Start ${node}`, startOptions)] : []),
    ],
    reconnect: nodeStep('reconnect', `Reconnect ${node}`, {
      // The id differs from the action's name for compatibility with released versions.
      id: 'restore-node',
      // By the time this step runs, `wake` has disconnected every address.
      addresses: addresses.map((address) => ({ ...address, connected: false })),
    }),
    startsServers,
  };
}
