import Cable from '@lucide/svelte/icons/cable';
import DatabaseBackup from '@lucide/svelte/icons/database-backup';
import Database from '@lucide/svelte/icons/database';
import FileInput from '@lucide/svelte/icons/file-input';
import FileOutput from '@lucide/svelte/icons/file-output';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { mayLoadData } from '../data/dropped-data.ts';
import { chooseLabFileToApply } from '../lab-files/choose-file.ts';
import type { PaletteAction } from '../lib/actions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import type { MenuItem } from '../parts/kinds.ts';

/** An entry that is both in a lab's menu and in the command palette. */
interface LabDialogEntry {
  readonly item: MenuItem;
  readonly palette: Pick<PaletteAction, 'title' | 'keywords' | 'changesLab'>;
  readonly unavailableReason?: string | undefined;
}

/**
 * Builds the items of a lab's menu that forward a port, load and save its data, and save and apply its lab file.
 * @param recipe undefined if it is not known
 */
export function buildLabDialogMenuItems(
  shell: Shell,
  lab: string,
  recipe: RecipeCard | undefined,
): readonly MenuItem[] {
  return listEntries(shell, lab, recipe).map(({ item, unavailableReason }, index) => ({
    ...item,
    hasSeparatorAbove: index === 0,
    ...(unavailableReason === undefined ? {} : { disabled: true, note: unavailableReason }),
  }));
}

/** Builds the command palette's entries for the same dialogs, and one that stops each open forward of the lab. */
export function buildLabDialogPaletteActions(
  shell: Shell,
  lab: string,
  recipe: RecipeCard | undefined,
): readonly PaletteAction[] {
  const group = words.palette.groups.labs;
  return [
    ...listEntries(shell, lab, recipe).map(({ item: { id, run }, palette, unavailableReason }) => ({
      id: `${id}:${lab}`,
      group,
      ...palette,
      ...(unavailableReason === undefined ? {} : { unavailableReason }),
      run,
    })),
    ...shell.labDialogs.listForwards(lab).map(({ id, address }) => ({
      id: `stop-forward:${id}`,
      group,
      title: words.forward.stopTitle(address),
      run: () => void shell.awaitOrShowError(shell.client.call('forward.close', { id })),
    })),
  ];
}

function listEntries(shell: Shell, lab: string, recipe: RecipeCard | undefined): readonly LabDialogEntry[] {
  const { labDialogs } = shell;
  const { data, forward, labFile } = words;
  const busyReason = (shell.stores.lab(lab)?.runId ?? null) === null ? undefined : words.common.labIsBusy;
  const addresses = labDialogs.listForwards(lab).map(({ address }) => address);
  const dataEntries: readonly LabDialogEntry[] = [
    {
      item: {
        id: 'load-data',
        title: data.loadMenuItem,
        icon: Database,
        run: () => labDialogs.open({ kind: 'choose-data', lab }),
      },
      palette: { title: data.loadPaletteTitle(lab), keywords: data.loadKeywords, changesLab: true },
      unavailableReason: busyReason,
    },
    {
      item: {
        id: 'save-data',
        title: data.saveMenuItem,
        icon: DatabaseBackup,
        run: () => labDialogs.open({ kind: 'save-data', lab }),
      },
      palette: { title: data.savePaletteTitle(lab), keywords: data.saveKeywords },
    },
  ];
  return [
    {
      item: {
        id: 'forward',
        title: forward.menuItem,
        icon: Cable,
        ...(addresses.length === 0 ? {} : { note: forward.openNote(addresses) }),
        run: () => labDialogs.open({ kind: 'forward', lab }),
      },
      palette: { title: forward.paletteTitle(lab), keywords: forward.paletteKeywords },
    },
    ...(mayLoadData(recipe) ? dataEntries : []),
    {
      item: {
        id: 'save-lab-file',
        title: labFile.saveMenuItem,
        icon: FileOutput,
        run: () => labDialogs.open({ kind: 'save-lab-file', lab }),
      },
      palette: { title: labFile.savePaletteTitle(lab), keywords: labFile.saveKeywords },
    },
    {
      item: {
        id: 'apply-lab-file',
        title: labFile.applyMenuItem,
        icon: FileInput,
        run: () => void chooseLabFileToApply(shell, lab),
      },
      palette: { title: labFile.applyPaletteTitle(lab), keywords: labFile.applyKeywords, changesLab: true },
      unavailableReason: busyReason,
    },
  ];
}
