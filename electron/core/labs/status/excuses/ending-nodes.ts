import type { LabView } from '../../../../../shared/model/lab.ts';
import type { NodeExitTracker } from '../../node-exit-tracker.ts';
import type { Excuse } from './excuse.ts';

/**
 * Returns the excuse of the nodes that are being killed or stopped, or null. Their servers fall silent before the
 * engine reports the exit, and a repair of those servers would be the wrong one.
 */
export function findEndingNodesExcuse(view: LabView, exitTracker: NodeExitTracker): Excuse | null {
  // The waits of a run need to see everything.
  if (view.runId !== null) return null;
  const nodes = view.nodes
    .filter(({ id, state }) => state === 'running' && exitTracker.isExitExpected(id, view.at))
    .map(({ name }) => name);
  return nodes.length === 0 ? null : { nodes };
}
