<script lang="ts">
  import { isDataFile, loadFile } from '../data/load-file.ts';
  import { droppedFile } from '../lib/chosen-file.ts';
  import { hasFiles, isFolderDrop } from '../lib/picked-files.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import { dropRecipe, isRecipeFile, openRecipeFile } from '../recipes/open-folder.ts';
  import { isWalkthrough, openWalkthrough } from '../walkthrough/open-file.ts';

  interface Props {
    /** Takes a file that is no walkthrough, recipe or data of a lab. */
    onLabFile: (file: File) => void;
  }
  let { onLabFile }: Props = $props();
  const shell = getShell();
  let isOver = $state(false);
  const lab = $derived(shell.router.route.page === 'lab' ? shell.router.route.lab : null);
  const recipe = $derived(lab === null ? undefined : shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? ''));
  const hintInLab = $derived(recipe?.loadsData === true ? words.data.drop : words.files.dropInLab);

  /** False if a node has taken it. */
  function claim(event: DragEvent): boolean {
    if (!hasFiles(event) || event.defaultPrevented) return false;
    // Otherwise the browser would open the file in place of the app.
    event.preventDefault();
    return true;
  }

  function ondrop(event: DragEvent): void {
    isOver = false;
    if (!claim(event) || event.dataTransfer === null) return;
    if (isFolderDrop(event.dataTransfer)) return void shell.attempt(dropRecipe(shell, event.dataTransfer));
    const dropping = droppedFile(event.dataTransfer);
    if (dropping !== null) void shell.attempt(dropping.then(open));
  }

  async function open(dropped: Awaited<ReturnType<typeof droppedFile>>): Promise<void> {
    if (dropped === null) return;
    if (isWalkthrough(dropped.file)) await openWalkthrough(shell, dropped);
    else if (isRecipeFile(dropped.file)) openRecipeFile(shell, dropped.file);
    else if (lab !== null && isDataFile(dropped.file, recipe)) await loadFile(shell, lab, dropped.file);
    else onLabFile(dropped.file);
  }
</script>

<svelte:window
  ondragover={(event) => (isOver = claim(event))}
  {ondrop}
  ondragleave={(event) => {
    // The pointer left the window, not only an element.
    if (event.relatedTarget === null) isOver = false;
  }}
/>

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
  /* The nodes stay visible. */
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
