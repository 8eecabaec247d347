import type { DatabaseView } from '../../../shared/model/database.ts';
import { willReturnAsPrimary } from '../../../shared/verdict/second-primary.ts';
import type { StartFile, Step, StepOf } from '../steps/step.ts';
import { requireView } from './lab-objects.ts';
import { findReplica } from './manual-promotion.ts';
import type { NodeActionRequest } from './lab.ts';

/**
 * The steps that surround the demotion of an old primary. Between `wake` and `reconnectStep` no other node can
 * reach the old primary, and the recipe runs its own steps to make it refuse writes.
 */
export interface IsolatedRestart {
  /** Steps that disconnect the node, and then start or resume it. */
  readonly wake: readonly Step[];
  readonly reconnectStep: Step;
  /** Whether the steps in `wake` start the node's servers, which then do not respond at once. */
  readonly startsServers: boolean;
}

/**
 * Plans how to bring back an old primary without clients reaching it while it still accepts writes. Returns null if
 * that is not needed, because the node cannot return as a primary, or is already in service.
 * @param startFile a file that makes the node's servers start without accepting writes. With it, a paused node is
 *   killed and started, so that it commits nothing that clients have sent meanwhile. Without it, a paused node is
 *   resumed, because its writes may not be on disk
 * @param isServerDown the node is running, but its server is stopped and can only be started in its old role
 */
export function planIsolatedRestart(
  request: NodeActionRequest,
  databases: readonly (DatabaseView | undefined)[],
  { file: startFile, isServerDown = false }: { readonly file?: StartFile; readonly isServerDown?: boolean } = {},
): IsolatedRestart | null {
  const { node } = request;
  const nodeView = requireView(request).nodes.find(({ name }) => name === node);
  // `willReturnAsPrimary` returns null if the role is unknown. To be safe, that counts as a primary.
  const mayReturnAsPrimary = databases
    .flatMap((database) => findReplica(database, node) ?? [])
    .some((replica) => willReturnAsPrimary(replica) !== false);
  if (nodeView === undefined || !mayReturnAsPrimary) return null;
  const { state, cut: isCut, addresses } = nodeView;
  const isOutOfService = state === 'stopped' || state === 'paused' || (state === 'running' && (isCut || isServerDown));
  if (!isOutOfService) return null;
  const buildNodeStep = (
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

  // Without the start file the woken node still accepts writes, so the steps that wake it are undone if the run fails.
  const undoOnFailure = (undo: NonNullable<StepOf<'node'>['undo']>) => (startFile === undefined ? { undo } : {});
  const isConnected = addresses.some(({ connected }) => connected);
  const cutSteps = isConnected
    ? [buildNodeStep('cut', `Keep clients away from ${node}`, undoOnFailure('reconnect'))]
    : [];
  const buildStartOrResumeSteps = (): readonly Step[] => {
    if (state === 'running') return [];
    const startOptions = startFile === undefined ? undoOnFailure('stop') : { file: startFile };
    const startStep = buildNodeStep('start', `Start ${node}`, startOptions);
    if (state === 'stopped') return [startStep];
    // The node is paused.
    if (startFile === undefined) return [buildNodeStep('resume', `Resume ${node}`, undoOnFailure('pause'))];
    return [buildNodeStep('kill', `Kill ${node}, which is paused`), startStep];
  };
  const startsServers = state === 'stopped' || (state === 'paused' && startFile !== undefined);
  return {
    wake: [...cutSteps, ...buildStartOrResumeSteps()],
    reconnectStep: buildNodeStep('reconnect', `Reconnect ${node}`, {
      // The id differs from the action's name for compatibility with released versions.
      id: 'restore-node',
      // By the time this step runs, the steps in `wake` have disconnected every address.
      addresses: addresses.map((address) => ({ ...address, connected: false })),
    }),
    startsServers,
  };
}
