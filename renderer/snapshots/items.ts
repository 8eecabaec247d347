import type { PaletteAction } from '../lib/actions.svelte.ts';
import { resultsRoute, snapshotsResultId } from '../lib/route.svelte.ts';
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
    { id: 'snapshot', title: snapshotWords.take, separator: true, disabled: isBusy, run: takeSnapshot },
    { id: 'snapshot-as', title: snapshotWords.takeAs, disabled: isBusy, run: openNameDialog },
    { id: 'restore', title: snapshotWords.restore, run: showSnapshots },
  ];
}

/** Builds the command palette's entries for taking and restoring a lab's snapshots. */
export function buildSnapshotPaletteActions(shell: Shell, lab: string): readonly PaletteAction[] {
  const { takeSnapshot, openNameDialog, showSnapshots } = createHandlers(shell, lab);
  const group = words.palette.groups.labs;
  return [
    { id: `snapshot:${lab}`, group, title: snapshotWords.takeOf(lab), run: takeSnapshot },
    { id: `snapshot-as:${lab}`, group, title: snapshotWords.takeOfAs(lab), run: openNameDialog },
    { id: `restore:${lab}`, group, title: snapshotWords.restoreOf(lab), run: showSnapshots },
  ];
}

const createHandlers = (shell: Shell, lab: string) => ({
  takeSnapshot: () => void shell.attempt(new SnapshotTasks(shell).take(lab)),
  openNameDialog: () => void (shell.snapshotDialogs.lab = lab),
  showSnapshots: () => shell.router.go(resultsRoute(lab, snapshotsResultId)),
});
