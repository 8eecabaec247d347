import { expect, test } from 'vitest';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { NodeState } from '../../shared/model/node.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { buildRemoveSnapshotQuestion, buildRestoreSnapshotQuestion } from './questions.ts';

const takenAt = new Date(2026, 0, 5, 12, 18, 7).getTime();
const snapshot: Snapshot = {
  lab: 'demo',
  name: 'before-upgrade',
  takenAt,
  recipe: 'ovn-raft',
  recipeTitle: 'OVN on Raft',
  nodes: ['node-1', 'node-2'].map((name) => ({ name, state: 'running', cut: false })),
  bytes: 212_000_000,
  complete: true,
};
const lab = (nodes: Readonly<Record<string, NodeState>>): LabSummary => ({
  name: 'demo',
  recipe: 'ovn-raft',
  recipeTitle: 'OVN on Raft',
  createdAt: null,
  nodes: Object.entries(nodes).map(([name, state]) => ({ name, state, cut: false })),
  databases: [],
  state: 'complete',
  runId: null,
  warnings: [],
});

test('the question before a restore says what is lost, and which nodes are removed and restored', () => {
  const ask = (nodes: Readonly<Record<string, NodeState>>) =>
    buildRestoreSnapshotQuestion(snapshot, lab(nodes), takenAt + 1000);
  expect(ask({ 'node-1': 'running', 'node-2': 'stopped' })).toEqual({
    title: 'Restore demo to before-upgrade?',
    lead: 'All changes since 12:18:07 are lost.',
    cancelTitle: 'Cancel',
    confirmTitle: 'Restore demo',
    isDangerous: true,
  });
  expect(ask({ 'node-1': 'running', 'node-2': 'gone', 'node-3': 'running', 'node-4': 'running' }).lead).toBe(
    'All changes since 12:18:07 are lost. node-3 and node-4 were added since then and are removed. node-2 was removed since then and is restored.',
  );
});

test('the question before a snapshot is removed says whether the lab still exists', () => {
  expect(buildRemoveSnapshotQuestion(snapshot, true).lead).toBe(
    'demo itself does not change. The snapshot uses 212 MB.',
  );
  expect(buildRemoveSnapshotQuestion(snapshot, false).lead).toBe(
    'demo was destroyed. Without a snapshot it cannot be restored. The snapshot uses 212 MB.',
  );
});
