import type { LabSummary } from '../../shared/model/lab.ts';
import { formatDiskSize } from '../../shared/text/disk-size.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { formatTimeWithDay } from '../lib/format.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';

const text = words.snapshots;

/**
 * Builds the confirmation for restoring a snapshot over an existing lab. It says what is lost, and which nodes were
 * added or removed since.
 * @param now the current time in milliseconds since 1970
 */
export function buildRestoreSnapshotQuestion(
  { lab, name, takenAt, nodes }: Snapshot,
  present: LabSummary,
  now: number,
): ConfirmationQuestion {
  const snapshotNodes = nodes.map((node) => node.name);
  const currentNodes = present.nodes.filter(({ state }) => state !== 'gone').map((node) => node.name);
  const added = currentNodes.filter((node) => !snapshotNodes.includes(node));
  const removed = snapshotNodes.filter((node) => !currentNodes.includes(node));
  return {
    title: text.askRestore(lab, name),
    lead: [
      text.lost(formatTimeWithDay(takenAt, now)),
      ...(added.length > 0 ? [text.added(added)] : []),
      ...(removed.length > 0 ? [text.removed(removed)] : []),
    ].join(' '),
    cancelTitle: words.common.cancel,
    confirmTitle: text.restoreGo(lab),
    danger: true,
  };
}

/**
 * Builds the confirmation for removing a snapshot.
 * @param labExists false if the lab was destroyed, so that only its snapshots are left
 */
export function buildRemoveSnapshotQuestion({ lab, name, bytes }: Snapshot, labExists: boolean): ConfirmationQuestion {
  return {
    title: text.askRemove(name),
    lead: [
      (labExists ? text.labUnchanged : text.onlyCopy)(lab),
      ...(bytes === null ? [] : [text.uses(formatDiskSize(bytes))]),
    ].join(' '),
    cancelTitle: words.common.cancel,
    confirmTitle: text.removeGo(name),
    danger: true,
  };
}
