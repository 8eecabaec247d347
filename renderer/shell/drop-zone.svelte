<script lang="ts">
  import { isIgnoredRecipeFile } from '../../shared/model/recipe-folder.ts';
  import { askToLoad } from '../data/ask-to-load.ts';
  import { isDataFile, mayLoadData } from '../data/dropped-data.ts';
  import { readDroppedFile } from '../lib/chosen-file.ts';
  import { listDroppedFiles, isFileDrag, isFolderDrop } from '../lib/picked-files.ts';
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
  let isDraggingOver = $state(false);
  const openLabName = $derived(shell.router.route.page === 'lab' ? shell.router.route.lab : null);
  const openLabRecipe = $derived(
    openLabName === null ? undefined : shell.stores.recipe(shell.stores.lab(openLabName)?.recipe ?? ''),
  );
  const hintInLab = $derived(openLabRecipe?.loadsData === true ? words.data.dropHint : words.files.dropInLab);

  /**
   * Takes over a drag event that carries files, and returns true. Returns false if the event carries no files, or if a
   * node on the canvas has already handled the event.
   */
  function claimFileDrag(event: DragEvent): boolean {
    if (!isFileDrag(event) || event.defaultPrevented) return false;
    // Otherwise the browser would open the file in place of the app.
    event.preventDefault();
    return true;
  }

  function handleDrop(event: DragEvent): void {
    isDraggingOver = false;
    if (!claimFileDrag(event) || event.dataTransfer === null) return;
    void shell.awaitOrShowError(
      isFolderDrop(event.dataTransfer) ? openFolder(event.dataTransfer) : openFile(event.dataTransfer),
    );
  }

  // Reviews a dropped folder as a recipe, or offers to load it into the open lab as data. A drop's files are only
  // accessible during its event, so this function and `openFile` read them before their first `await`.
  async function openFolder(drop: DataTransfer): Promise<void> {
    const [folder] = drop.files;
    const lab = openLabName;
    if (lab === null || !mayLoadData(openLabRecipe))
      return openDroppedRecipe(shell, folder, () => listDroppedFiles(drop, isIgnoredRecipeFile));
    const droppedEntries = await listDroppedFiles(drop, isIgnoredRecipeFile);
    // A recipe has its `recipe.yaml` directly in the dropped folder, at a path such as `nats/recipe.yaml`.
    const isRecipe = droppedEntries.some(
      ({ path, file }) => file !== null && path.split('/').length === 2 && isRecipeFile(file),
    );
    if (isRecipe) await openDroppedRecipe(shell, folder, async () => droppedEntries);
    else await askToLoad(shell, lab, droppedEntries);
  }

  async function openFile(drop: DataTransfer): Promise<void> {
    const [firstFile] = drop.files;
    if (firstFile === undefined) return;
    if (isWalkthroughFile(firstFile))
      await openWalkthrough(shell, (await readDroppedFile(drop)) ?? { file: firstFile, handle: null });
    else if (isRecipeFile(firstFile)) openRecipeFile(shell, firstFile);
    else if (openLabName !== null && isDataFile(firstFile, openLabRecipe))
      await askToLoad(shell, openLabName, await listDroppedFiles(drop, isIgnoredRecipeFile));
    else onLabFile(firstFile);
  }
</script>

<svelte:window
  ondragover={(event) => (isDraggingOver = claimFileDrag(event))}
  ondrop={handleDrop}
  ondragleave={(event) => {
    // The pointer left the window, not only an element.
    if (event.relatedTarget === null) isDraggingOver = false;
  }}
/>

{#if isDraggingOver}<div class="zone" class:clear={openLabName !== null} aria-hidden="true">
    <p>{openLabName === null ? words.files.drop : hintInLab}</p>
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
