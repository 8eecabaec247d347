<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Mark from '../parts/mark.svelte';

  /** The note on a recipe whose image could not be built, with a button that opens the build's output in a dialog. */
  interface Props {
    recipeTitle: string;
    /** Why one of the recipe's images could not be built. */
    error: WireError;
  }
  let { recipeTitle, error }: Props = $props();
  let isDialogOpen = $state(false);

  const title = $derived(words.home.imageFailedTitle(recipeTitle));
  const output = $derived(error.detail ?? '');
</script>

<div class="failure t12" role="group" aria-label={title}>
  <Mark kind="danger" size={14} />
  <strong>{words.home.imageFailed}</strong>
  <Button kind="quiet" small onclick={() => (isDialogOpen = true)}>{words.home.showImageError}</Button>
</div>

{#if isDialogOpen}
  <Dialog
    open
    {title}
    lead={[error.message, error.fix].filter(Boolean).join(' ')}
    width={760}
    onClose={() => (isDialogOpen = false)}
  >
    {#if output !== ''}
      <!-- A region that scrolls must be reachable by keyboard. -->
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <pre class="listing" tabindex="0" aria-label={title}>{output}</pre>{/if}
    {#snippet actions()}
      <Button onclick={() => (isDialogOpen = false)}>{words.common.close}</Button>
      {#if output !== ''}<CopyButton text={output} showsLabel small={false} />{/if}
    {/snippet}
  </Dialog>
{/if}

<style>
  .failure {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 4px;
  }
  strong {
    color: var(--danger);
  }
  pre {
    min-height: 160px;
    max-height: 56vh;
  }
</style>
