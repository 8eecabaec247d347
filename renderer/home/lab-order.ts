import type { LabGroup, LabRowContent } from './lab-row.ts';

const groupOrder: readonly LabGroup[] = ['needs attention', 'changing', 'running', 'stopped'];

/**
 * Sorts the labs on the home page by urgency: those in danger first, then those that need attention, are changing, are
 * running, and are stopped. Labs of equal rank keep their order.
 */
export function sortLabsByUrgency<T>(
  labs: readonly T[],
  getRow: (lab: T) => Pick<LabRowContent, 'group' | 'tone'>,
): T[] {
  return labs
    .map((lab) => {
      const { group, tone } = getRow(lab);
      // The rank -1 puts a lab in danger before all groups.
      return { lab, rank: tone === 'danger' ? -1 : groupOrder.indexOf(group) };
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ lab }) => lab);
}
