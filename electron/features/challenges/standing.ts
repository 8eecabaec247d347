import type { LabView } from '../../../shared/model/lab.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import { workingNodes } from '../../../shared/verdict/working.ts';
import type { Standing } from './record.ts';

/** What a lab can lose now. */
export function standingOf(view: LabView): Standing {
  const { margin, expendable } = verdictOf(view, view.at);
  const copies = Object.fromEntries(view.databases.map((database) => [database.id, workingNodes(database).length]));
  return { margin, expendable: expendable.length, copies };
}

/** How a lab is weaker than before, in a sentence that names no node. Null if it is not. */
export function whyWeaker(view: LabView, before: Standing): string | null {
  const now = standingOf(view);
  if (now.margin < before.margin || now.expendable < before.expendable) return 'It can lose fewer nodes than before.';
  const hasFewer = Object.entries(before.copies).some(([id, copies]) => (now.copies[id] ?? 0) < copies);
  return hasFewer ? 'Fewer copies of the data work than before.' : null;
}
