import type { DatabaseView } from '../../../shared/model/database.ts';
import { willReturnAsPrimary } from '../../../shared/verdict/second-primary.ts';
import type { StartFile, Step, StepOf } from '../steps/step.ts';
import { requireView } from './lab-objects.ts';
import { findReplica } from './manual-promotion.ts';
import type { NodeActionRequest } from './lab.ts';

/**
 * The steps that surround the demotion of an old primary. The recipe makes it refuse writes between `wake` and
 * `reconnect`, while no other node can reach it.
 */
export interface IsolatedRestart {
  /** Steps that disconnect the node, and then start or resume it. */
  readonly wake: readonly Step[];
  readonly reconnect: Step;
  /** True if `wake` starts the node's servers, so they do not respond at once. */
  readonly starts: boolean;
}

/**
 * Plans how to bring back an old primary that is stopped, paused or disconnected, without clients reaching it while it
 * still accepts writes. Returns null for any other node.
 * @param file a file that makes the node's servers start without accepting writes. If it is given, a paused node is
 *   killed and started, so that it commits nothing that clients have sent meanwhile. Otherwise a paused node is
 *   resumed, because its writes may not be on disk.
 * @param isDown the node is running, but its server is stopped and can only be started in its old role
 */
export function planIsolatedRestart(
  request: NodeActionRequest,
  databases: readonly (DatabaseView | undefined)[],
  { file, isDown = false }: { readonly file?: StartFile; readonly isDown?: boolean } = {},
): IsolatedRestart | null {
  const { node } = request;
  const nodeView = requireView(request).nodes.find(({ name }) => name === node);
  const mayLead = databases
    .flatMap((one) => findReplica(one, node) ?? [])
    .some((one) => willReturnAsPrimary(one) !== false);
  if (nodeView === undefined || !mayLead) return null;
  const { state, cut, addresses } = nodeView;
  if (state !== 'stopped' && state !== 'paused' && !(state === 'running' && (cut || isDown))) return null;
  const step = (action: StepOf<'node'>['action'], title: string, overrides: Partial<StepOf<'node'>> = {}): Step => ({
    kind: 'node',
    id: `${action}-node`,
    title,
    timeout: 120_000,
    node,
    action,
    addresses,
    ...overrides,
  });
  const starts = state === 'stopped' || (state === 'paused' && file !== undefined);
  // Without the start file the woken node still accepts writes, so these steps are undone if the run fails.
  const undoneBy = (undo: NonNullable<StepOf<'node'>['undo']>) => (file === undefined ? { undo } : {});
  const isConnected = addresses.some(({ connected }) => connected);
  return {
    wake: [
      ...(isConnected ? [step('cut', `Keep clients away from ${node}`, undoneBy('reconnect'))] : []),
      ...(state === 'paused' && starts ? [step('kill', `Kill ${node}, which is paused`)] : []),
      ...(state === 'paused' && !starts ? [step('resume', `Resume ${node}`, undoneBy('pause'))] : []),
      ...(starts ? [step('start', `Start ${node}`, file === undefined ? undoneBy('stop') : { file })] : []),
    ],
    reconnect: step('reconnect', `Reconnect ${node}`, {
      // The id differs from the action's name for compatibility with released versions.
      id: 'restore-node',
      addresses: addresses.map((one) => ({ ...one, connected: false })),
    }),
    starts,
  };
}
