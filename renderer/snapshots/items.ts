import type { PaletteAction } from '../lib/actions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import type { MenuItem } from '../parts/kinds.ts';
import { SnapshotTasks } from './snapshot-tasks.ts';

const snapshotWords = words.snapshots;

/**
 * Builds the snapshot items of a lab's menu: take one, take one with a name, and restore.
 * @param isBusy whether a run is changing the lab
 */
export function buildSnapshotMenuItems(shell: Shell, lab: string, isBusy: boolean): readonly MenuItem[] {
  const { takeSnapshot, openNameDialog, showSnapshots } = createHandlers(shell, lab);
  return [
    { id: 'snapshot', title: snapshotWords.take, hasSeparatorAbove: true, disabled: isBusy, run: takeSnapshot },
    { id: 'snapshot-as', title: snapshotWords.takeNamed, disabled: isBusy, run: openNameDialog },
    { id: 'restore', title: snapshotWords.showSnapshots, run: showSnapshots },
  ];
}

/** Builds the command palette's entries for taking and restoring a lab's snapshots. */
export function buildSnapshotPaletteActions(shell: Shell, lab: string): readonly PaletteAction[] {
  const { takeSnapshot, openNameDialog, showSnapshots } = createHandlers(shell, lab);
  const group = words.palette.groups.labs;
  return [
    { id: `snapshot:${lab}`, group, title: snapshotWords.takeForLab(lab), run: takeSnapshot },
    { id: `snapshot-as:${lab}`, group, title: snapshotWords.takeNamedForLab(lab), run: openNameDialog },
    { id: `restore:${lab}`, group, title: snapshotWords.restoreForLab(lab), run: showSnapshots },
  ];
}

const createHandlers = (shell: Shell, lab: string) => ({
  takeSnapshot: () => void shell.awaitOrShowError(new SnapshotTasks(shell).take(lab)),
  openNameDialog: () => void (shell.snapshotDialogs.lab = lab),
  showSnapshots: () => shell.snapshotDialogs.showList(lab),
});
