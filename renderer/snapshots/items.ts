import type { PaletteAction } from '../lib/actions.svelte.ts';
import { resultsRoute, snapshotsResultId } from '../lib/route.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import type { MenuItem } from '../parts/kinds.ts';
import { SnapshotTasks } from './snapshot-tasks.ts';

const text = words.snapshots;

/**
 * Builds the snapshot items of a lab's menu: take one, take one with a name, and restore.
 * @param isBusy whether a run is changing the lab
 */
export function buildSnapshotMenuItems(shell: Shell, lab: string, isBusy: boolean): readonly MenuItem[] {
  const [take, takeAs, restore] = createHandlers(shell, lab);
  return [
    { id: 'snapshot', title: text.take, separator: true, disabled: isBusy, run: take },
    { id: 'snapshot-as', title: text.takeAs, disabled: isBusy, run: takeAs },
    { id: 'restore', title: text.restore, run: restore },
  ];
}

/** Builds the command palette's entries for taking and restoring a lab's snapshots. */
export function buildSnapshotPaletteActions(shell: Shell, lab: string): readonly PaletteAction[] {
  const [take, takeAs, restore] = createHandlers(shell, lab);
  const group = words.palette.groups.labs;
  return [
    { id: `snapshot:${lab}`, group, title: text.takeOf(lab), run: take },
    { id: `snapshot-as:${lab}`, group, title: text.takeOfAs(lab), run: takeAs },
    { id: `restore:${lab}`, group, title: text.restoreOf(lab), run: restore },
  ];
}

/** Creates the handlers that take a snapshot, open the dialog that names one, and show the lab's snapshots. */
const createHandlers = (shell: Shell, lab: string) =>
  [
    () => void shell.attempt(new SnapshotTasks(shell).take(lab)),
    () => void (shell.snapshotDialogs.lab = lab),
    () => shell.router.go(resultsRoute(lab, snapshotsResultId)),
  ] as const;
