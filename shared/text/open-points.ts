import { mergeEvidence } from '../incident/merge-evidence.ts';
import type { LabView } from '../model/lab.ts';
import { formatList, plural } from './sentences.ts';

/** The titles of what a healthy lab leaves open, in the app and on the command line. */
export const openPointTitles = {
  unconfirmed: 'Not yet confirmed',
  unexplained: 'Not explained',
  unchecked: 'Not checked',
} as const;

/**
 * Counts the evidence of a healthy lab, e.g. `2 changed files and 1 new error`. A file that has changed on several
 * nodes counts once, and so does an error. Null if there is none.
 */
export function countEvidence({ evidence = [] }: Pick<LabView, 'evidence'>): string | null {
  const { changes, newLogLines } = mergeEvidence(evidence);
  const counts = [
    [new Set(changes.map(({ path }) => path)).size, 'changed file', 'changed files'],
    [newLogLines.length, 'new error', 'new errors'],
  ] as const;
  const parts = counts.flatMap(([count, one, many]) => (count === 0 ? [] : [`${count} ${plural(count, one, many)}`]));
  return parts.length === 0 ? null : formatList(parts);
}

/** Names the checks that could not run, e.g. `files and logs`. Null if there are none. */
export const listUnchecked = ({ unchecked = [] }: Pick<LabView, 'unchecked'>): string | null =>
  unchecked.length === 0 ? null : formatList([...new Set(unchecked.map(({ subject }) => subject))]);

/** Says in one line what a headline leaves open, the most urgent first. Null if nothing. */
export function summariseOpenPoints(view: LabView, isHealthy: boolean): string | null {
  const [count, unchecked] = [isHealthy ? countEvidence(view) : null, listUnchecked(view)];
  const points = [
    ...(view.unconfirmed ?? []).map(
      ({ message }) => `${openPointTitles.unconfirmed}: ${message.replaceAll('`', '').replace(/\.$/, '')}`,
    ),
    ...(count === null ? [] : [`${openPointTitles.unexplained}: ${count}`]),
    ...(unchecked === null ? [] : [`${openPointTitles.unchecked}: ${unchecked}`]),
  ];
  return points.length === 0 ? null : points.join(' · ');
}
