import type { LabView } from '../../../shared/model/lab.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import { listWorkingNodes } from '../../../shared/verdict/working.ts';
import type { LabRedundancy } from './record.ts';

/** Returns a lab's current fault tolerance: how many nodes it can lose, and how many replicas of each database work. */
export function measureRedundancy(view: LabView): LabRedundancy {
  const { margin, expendable: nodesThatCanBeLostAlone } = computeVerdict(view, view.at);
  const workingReplicaCounts = Object.fromEntries(
    view.databases.map((database) => [database.id, listWorkingNodes(database).length]),
  );
  return { margin, expendable: nodesThatCanBeLostAlone.length, copies: workingReplicaCounts };
}

/**
 * Describes how a lab has less redundancy than before a challenge's trouble, or returns null if it has as much. The
 * sentence names no node, so as not to give the trouble away.
 */
export function describeLostRedundancy(view: LabView, before: LabRedundancy): string | null {
  const current = measureRedundancy(view);
  if (current.margin < before.margin || current.expendable < before.expendable)
    return 'It can lose fewer nodes than before.';
  const hasFewerWorkingReplicas = Object.entries(before.copies).some(
    ([databaseId, countBefore]) => (current.copies[databaseId] ?? 0) < countBefore,
  );
  return hasFewerWorkingReplicas ? 'Fewer copies of the data work than before.' : null;
}
