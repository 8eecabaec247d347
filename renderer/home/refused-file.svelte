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
    onOptions: (recipe: RecipeCard, asked: Partial<LabRequest>, lead: string) => void;
    onClose: () => void;
  }
  let { name, checked, onOptions, onClose }: Props = $props();
  const shell = getShell();
  const recipe = $derived(checked.lab === null ? undefined : shell.stores.recipe(checked.lab.recipe));
  const text = $derived([words.home.mistakes(checked.problems.length), ...checked.notes].join(' '));

  /** Opens the deploy dialog. `checked.kind` is null for a file that is not Quorate's, but suggests a similar lab. */
  function open(card: RecipeCard): void {
    onOptions(
      card,
      checked.lab ?? {},
      checked.kind === null ? words.options.similar(name) : words.options.fromFile(name),
    );
    onClose();
  }
</script>

<Dialog open title={words.home.cannotImport(name)} lead={text} width={760} {onClose}>
  <Mistakes problems={checked.problems.map((problem) => ({ file: name, ...problem }))} />
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.close}</Button>
    {#if recipe !== undefined}
      {@const card = recipe}
      <Button kind="primary" onclick={() => open(card)}>
        {checked.kind === null ? words.home.similarLab(card.title) : words.home.correctHere}
      </Button>
    {/if}
  {/snippet}
</Dialog>
