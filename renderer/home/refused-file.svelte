<script lang="ts">
  import type { CheckedFile } from '../../shared/model/checked-file.ts';
  import type { LabRequest } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Mistakes from '../parts/mistakes.svelte';

  /**
   * A dialog that lists the validation errors of an imported file, each with its line and fix. If the recipe is known,
   * it offers to open the deploy dialog with what could be read.
   */
  interface Props {
    name: string;
    checked: CheckedFile;
    onOptions: (recipe: RecipeCard, request: Partial<LabRequest>, lead: string) => void;
    onClose: () => void;
  }
  let { name: fileName, checked: checkedFile, onOptions: openOptionsDialog, onClose }: Props = $props();
  const shell = getShell();
  const recipe = $derived(checkedFile.lab === null ? undefined : shell.stores.recipe(checkedFile.lab.recipe));
  // A file in another tool's format cannot be imported, but it can suggest a similar lab.
  const isForeignFormat = $derived(checkedFile.kind === null);
  const summary = $derived([words.home.errorCount(checkedFile.problems.length), ...checkedFile.notes].join(' '));

  function openDeployDialog(knownRecipe: RecipeCard): void {
    openOptionsDialog(
      knownRecipe,
      checkedFile.lab ?? {},
      isForeignFormat ? words.options.mostSimilarToFile(fileName) : words.options.filledFromFile(fileName),
    );
    onClose();
  }
</script>

<Dialog open title={words.home.cannotImport(fileName)} lead={summary} width={760} {onClose}>
  <Mistakes problems={checkedFile.problems.map((problem) => ({ file: fileName, ...problem }))} />
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.close}</Button>
    {#if recipe !== undefined}
      {@const knownRecipe = recipe}
      <Button kind="primary" onclick={() => openDeployDialog(knownRecipe)}>
        {isForeignFormat ? words.home.deploySimilarLab(knownRecipe.title) : words.home.correctHere}
      </Button>
    {/if}
  {/snippet}
</Dialog>
