<script lang="ts">
  import { isIgnoredRecipeFile } from '../../shared/model/recipe-folder.ts';
  import type { DataSource } from '../../shared/rpc/transfer-data.ts';
  import { isDataFile, mayLoadData, buildDataSources } from '../data/dropped-data.ts';
  import LoadDialog from '../data/load-dialog.svelte';
  import { readDroppedFile } from '../lib/chosen-file.ts';
  import { listDroppedFiles, isFileDrag, isFolderDrop, type PickedEntry } from '../lib/picked-files.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import { openDroppedRecipe, isRecipeFile, openRecipeFile } from '../recipes/open-folder.ts';
  import { isWalkthroughFile, openWalkthrough } from '../walkthrough/open-file.ts';

  /**
   * Handles files and folders that are dropped anywhere on the window. Depending on what they are, it opens a
   * walkthrough, reviews a recipe, loads data into the open lab, or imports a lab file.
   */
  interface Props {
    /** Called with a file that is not a walkthrough, a recipe or data for the open lab. */
    onLabFile: (file: File) => void;
  }
  let { onLabFile }: Props = $props();
  const shell = getShell();
  let isOver = $state(false);
  let pendingLoad = $state.raw<{ lab: string; sources: readonly DataSource[]; canAdd: boolean } | null>(null);
  const lab = $derived(shell.router.route.page === 'lab' ? shell.router.route.lab : null);
  const recipe = $derived(lab === null ? undefined : shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? ''));
  const hintInLab = $derived(recipe?.loadsData === true ? words.data.drop : words.files.dropInLab);

  /**
   * Takes over a drag event that carries files. Returns false for other drags, and if a node on the canvas has already
   * handled it.
   */
  function claimFileDrag(event: DragEvent): boolean {
    if (!isFileDrag(event) || event.defaultPrevented) return false;
    // Otherwise the browser would open the file in place of the app.
    event.preventDefault();
    return true;
  }

  function ondrop(event: DragEvent): void {
    isOver = false;
    if (!claimFileDrag(event) || event.dataTransfer === null) return;
    void shell.attempt(
      isFolderDrop(event.dataTransfer) ? openFolder(event.dataTransfer) : openFile(event.dataTransfer),
    );
  }

  // The data of a drop can only be read during its event, so both functions read it before their first `await`.
  async function openFolder(drop: DataTransfer): Promise<void> {
    const [folder] = drop.files;
    if (lab === null || !mayLoadData(recipe))
      return openDroppedRecipe(shell, folder, () => listDroppedFiles(drop, isIgnoredRecipeFile));
    const picked = await listDroppedFiles(drop, isIgnoredRecipeFile);
    // A recipe has its `recipe.yaml` directly in the dropped folder, at a path such as `nats/recipe.yaml`.
    const isRecipe = picked.some(
      ({ path, file }) => file !== null && path.split('/').length === 2 && isRecipeFile(file),
    );
    if (isRecipe) await openDroppedRecipe(shell, folder, async () => picked);
    else await askToLoad(picked);
  }

  async function openFile(drop: DataTransfer): Promise<void> {
    const [first] = drop.files;
    if (first === undefined) return;
    if (isWalkthroughFile(first))
      await openWalkthrough(shell, (await readDroppedFile(drop)) ?? { file: first, handle: null });
    else if (isRecipeFile(first)) openRecipeFile(shell, first);
    else if (lab !== null && isDataFile(first, recipe))
      await askToLoad(await listDroppedFiles(drop, isIgnoredRecipeFile));
    else onLabFile(first);
  }

  async function askToLoad(picked: readonly PickedEntry[]): Promise<void> {
    const name = lab;
    if (name === null) return;
    // A recipe folder that was deployed but never added is not in the list of recipes. In that case, request the lab's
    // own recipe.
    const card = recipe ?? (await shell.client.call('lab.recipe', { lab: name })).card;
    pendingLoad = { lab: name, sources: buildDataSources(picked), canAdd: card?.addsData === true };
  }
</script>

<svelte:window
  ondragover={(event) => (isOver = claimFileDrag(event))}
  {ondrop}
  ondragleave={(event) => {
    // The pointer left the window, not only an element.
    if (event.relatedTarget === null) isOver = false;
  }}
/>

{#key pendingLoad}
  {#if pendingLoad !== null}<LoadDialog {...pendingLoad} onClose={() => (pendingLoad = null)} />{/if}
{/key}

{#if isOver}<div class="zone" class:clear={lab !== null} aria-hidden="true">
    <p>{lab === null ? words.files.drop : hintInLab}</p>
  </div>{/if}

<style>
  .zone {
    position: fixed;
    inset: 8px;
    z-index: 60;
    display: grid;
    place-items: center;
    border: 2px dashed var(--accent);
    border-radius: var(--r-12);
    background: color-mix(in srgb, var(--surface) 80%, transparent);
    font: var(--strong) var(--t-15) var(--sans);
    pointer-events: none;
  }
  /* In a lab the overlay is transparent, so that the nodes stay visible as drop targets. */
  .clear {
    align-items: end;
    background: none;
  }
  .clear p {
    margin: 24px;
    padding: 8px 16px;
    border: 1px solid var(--accent);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-2);
  }
</style>
