import type { LabSummary } from '../../shared/model/lab.ts';
import { formatDiskSize } from '../../shared/text/disk-size.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { formatTimeWithDay } from '../lib/format.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';

const snapshotWords = words.snapshots;

/**
 * Builds the confirmation for restoring a snapshot over an existing lab. It says what is lost, and which nodes were
 * added or removed since.
 * @param now the current time in milliseconds since 1970
 */
export function buildRestoreSnapshotQuestion(
  { lab, name, takenAt, nodes }: Snapshot,
  currentLab: LabSummary,
  now: number,
): ConfirmationQuestion {
  const snapshotNodes = nodes.map((node) => node.name);
  const currentNodes = currentLab.nodes.filter(({ state }) => state !== 'gone').map((node) => node.name);
  const addedNodes = currentNodes.filter((node) => !snapshotNodes.includes(node));
  const removedNodes = snapshotNodes.filter((node) => !currentNodes.includes(node));
  return {
    title: snapshotWords.restoreQuestion(lab, name),
    lead: [
      snapshotWords.changesLostSince(formatTimeWithDay(takenAt, now)),
      ...(addedNodes.length > 0 ? [snapshotWords.nodesAddedSince(addedNodes)] : []),
      ...(removedNodes.length > 0 ? [snapshotWords.nodesRemovedSince(removedNodes)] : []),
    ].join(' '),
    cancelTitle: words.common.cancel,
    confirmTitle: snapshotWords.restoreButton(lab),
    isDangerous: true,
  };
}

/**
 * Builds the confirmation for removing a snapshot.
 * @param labExists false if the lab was destroyed, so that only its snapshots are left
 */
export function buildRemoveSnapshotQuestion({ lab, name, bytes }: Snapshot, labExists: boolean): ConfirmationQuestion {
  return {
    title: snapshotWords.removeQuestion(name),
    lead: [
      (labExists ? snapshotWords.labUnchanged : snapshotWords.labDestroyed)(lab),
      ...(bytes === null ? [] : [snapshotWords.diskUsage(formatDiskSize(bytes))]),
    ].join(' '),
    cancelTitle: words.common.cancel,
    confirmTitle: snapshotWords.removeButton(name),
    isDangerous: true,
  };
}
