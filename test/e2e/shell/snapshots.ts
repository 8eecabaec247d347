import type { Snapshot } from '../../../shared/model/snapshot.ts';

/** A snapshot of two nodes, taken twelve minutes ago. */
export const snapshot = (lab: string, name: string, facts: Partial<Snapshot> = {}): Snapshot => ({
  lab,
  name,
  takenAt: Date.now() - 720_000,
  recipe: 'ovn-raft',
  recipeTitle: 'OVN on Raft',
  nodes: ['node-1', 'node-2'].map((node) => ({ name: node, state: 'running', cut: false })),
  bytes: 212_000_000,
  complete: true,
  ...facts,
});

/** Responds to `snapshot.list` with three snapshots of lab `a`, the last of which was interrupted, and these others. */
export function snapshots(...others: readonly Snapshot[]) {
  const all = [
    snapshot('a', 'before-upgrade'),
    snapshot('a', 'snapshot-1', { takenAt: Date.now() - 90_000_000, bytes: 199_000_000 }),
    snapshot('a', 'half', { takenAt: 0, nodes: [], bytes: 1_000_000, complete: false }),
    ...others,
  ];
  return ({ lab }: { readonly lab?: string | undefined }) =>
    Promise.resolve(all.filter((one) => lab === undefined || one.lab === lab));
}
