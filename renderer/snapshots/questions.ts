import type { LabSummary } from '../../shared/model/lab.ts';
import { diskSize } from '../../shared/text/disk-size.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { moment } from '../lib/format.ts';
import type { Question } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';

const text = words.snapshots;

/**
 * Asked before a lab is replaced by a snapshot: what is lost, which nodes are removed and which restored.
 * @param now milliseconds since 1970
 */
export function restoreQuestion({ lab, name, takenAt, nodes }: Snapshot, present: LabSummary, now: number): Question {
  const saved = nodes.map((node) => node.name);
  const there = present.nodes.filter(({ state }) => state !== 'gone').map((node) => node.name);
  const added = there.filter((node) => !saved.includes(node));
  const removed = saved.filter((node) => !there.includes(node));
  return {
    title: text.askRestore(lab, name),
    lead: [
      text.lost(moment(takenAt, now)),
      ...(added.length > 0 ? [text.added(added)] : []),
      ...(removed.length > 0 ? [text.removed(removed)] : []),
    ].join(' '),
    keep: words.common.cancel,
    go: text.restoreGo(lab),
    danger: true,
  };
}

/** @param labExists false if the lab was destroyed, so that only its snapshots are left */
export function removeQuestion({ lab, name, bytes }: Snapshot, labExists: boolean): Question {
  return {
    title: text.askRemove(name),
    lead: [
      (labExists ? text.labUnchanged : text.onlyCopy)(lab),
      ...(bytes === null ? [] : [text.uses(diskSize(bytes))]),
    ].join(' '),
    keep: words.common.cancel,
    go: text.removeGo(name),
    danger: true,
  };
}
