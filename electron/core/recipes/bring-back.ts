import type { DatabaseView } from '../../../shared/model/database.ts';
import { returnsLeading } from '../../../shared/verdict/second-primary.ts';
import type { StartFile, Step, StepOf } from '../steps/step.ts';
import { viewOf } from './lab-objects.ts';
import { replicaOn } from './promote-by-hand.ts';
import type { NodeActionRequest } from './lab.ts';

/**
 * The steps around those with which a product makes an old primary refuse writes. In between, no other node can reach
 * it.
 */
export interface Apart {
  /** Disconnect the node, and let it run. */
  readonly wake: readonly Step[];
  readonly reconnect: Step;
  /** Its servers are started by `wake`, so they do not respond at once. */
  readonly starts: boolean;
}

/**
 * How to bring back an old primary that is stopped, paused or disconnected, without clients reaching it in that role.
 * Null for any other node.
 * @param file makes its servers start without taking writes. A paused node is then killed and started, so that it
 *   commits nothing that clients have sent meanwhile. Without it, a paused node is resumed, because nothing says that
 *   its writes are on disk.
 * @param isDown the node runs, but its server is stopped, and can only be started as it was
 */
export function apart(
  asked: NodeActionRequest,
  databases: readonly (DatabaseView | undefined)[],
  { file, isDown = false }: { readonly file?: StartFile; readonly isDown?: boolean } = {},
): Apart | null {
  const { node } = asked;
  const seen = viewOf(asked).nodes.find(({ name }) => name === node);
  const mayLead = databases.flatMap((one) => replicaOn(one, node) ?? []).some((one) => returnsLeading(one) !== false);
  if (seen === undefined || !mayLead) return null;
  const { state, cut, addresses } = seen;
  if (state !== 'stopped' && state !== 'paused' && !(state === 'running' && (cut || isDown))) return null;
  const step = (action: StepOf<'node'>['action'], title: string, more: Partial<StepOf<'node'>> = {}): Step => ({
    kind: 'node',
    id: `${action}-node`,
    title,
    timeout: 120_000,
    node,
    action,
    addresses,
    ...more,
  });
  const starts = state === 'stopped' || (state === 'paused' && file !== undefined);
  // Without the file it still takes writes, so after a failure it must not stay awake.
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
      // As released.
      id: 'restore-node',
      addresses: addresses.map((one) => ({ ...one, connected: false })),
    }),
    starts,
  };
}
