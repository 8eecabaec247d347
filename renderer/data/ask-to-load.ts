import type { PickedEntry } from '../lib/picked-files.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { buildDataSources } from './dropped-data.ts';

/** Opens the dialog that checks the chosen or dropped files, and asks whether to load them into a lab. */
export async function askToLoad(shell: Shell, lab: string, entries: readonly PickedEntry[]): Promise<void> {
  // The list of recipes lacks a recipe folder that was deployed but never added. In that case, ask the backend for the
  // lab's recipe.
  const recipe =
    shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? '') ?? (await shell.client.call('lab.recipe', { lab })).card;
  shell.labDialogs.open({
    kind: 'load-data',
    lab,
    sources: buildDataSources(entries),
    canAdd: recipe?.addsData === true,
  });
}
