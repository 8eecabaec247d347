import type { LabView } from '../../../shared/model/lab.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import { workingNodes } from '../../../shared/verdict/working.ts';
import type { Standing } from './record.ts';

/** Returns a lab's current fault tolerance: how many nodes it can lose, and how many replicas of each database work. */
export function standingOf(view: LabView): Standing {
  const { margin, expendable } = verdictOf(view, view.at);
  const copies = Object.fromEntries(view.databases.map((database) => [database.id, workingNodes(database).length]));
  return { margin, expendable: expendable.length, copies };
}

/**
 * Describes how a lab has less redundancy than before a challenge's trouble, in a sentence that names no node, so as
 * not to give the trouble away. Null if it has not.
 */
export function whyWeaker(view: LabView, before: Standing): string | null {
  const current = standingOf(view);
  if (current.margin < before.margin || current.expendable < before.expendable)
    return 'It can lose fewer nodes than before.';
  const hasFewer = Object.entries(before.copies).some(([id, copies]) => (current.copies[id] ?? 0) < copies);
  return hasFewer ? 'Fewer copies of the data work than before.' : null;
}
