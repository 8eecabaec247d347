import type { LabGroup, RowContent } from './lab-row.ts';

const groupOrder: readonly LabGroup[] = ['needs attention', 'changing', 'running', 'stopped'];

/** Labs in trouble first, the worst at the top. Equal labs keep their order. */
export function troubleFirst<T>(labs: readonly T[], rowOf: (lab: T) => Pick<RowContent, 'group' | 'tone'>): T[] {
  return labs
    .map((lab) => {
      const { group, tone } = rowOf(lab);
      return { lab, rank: tone === 'danger' ? -1 : groupOrder.indexOf(group) };
    })
    .sort((a, b) => a.rank - b.rank)
    .map(({ lab }) => lab);
}
