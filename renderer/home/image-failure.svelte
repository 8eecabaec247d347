<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Mark from '../parts/mark.svelte';
  import RichText from '../parts/rich-text.svelte';

  interface Props {
    /** The title of the recipe. */
    recipe: string;
    /** Why one of its images could not be built. */
    error: WireError;
  }
  let { recipe, error }: Props = $props();
  let isOpen = $state(false);

  const title = $derived(words.home.imageFailedOf(recipe));
  const output = $derived(error.detail ?? '');
</script>

<div class="failure" role="group" aria-label={title}>
  <div class="head">
    <Mark kind="danger" size={16} />
    <strong>{words.home.imageFailed}</strong>
    {#if output !== ''}
      <Button kind="quiet" small onclick={() => (isOpen = true)}>{words.home.imageOutput}</Button>
    {/if}
  </div>
  <p><RichText text={[error.message, error.fix].filter(Boolean).join(' ')} /></p>
</div>

{#if isOpen}
  <Dialog open {title} lead={error.fix ?? error.message} width={760} onClose={() => (isOpen = false)}>
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="listing" tabindex="0" aria-label={title}>{output}</pre>
    {#snippet actions()}
      <Button onclick={() => (isOpen = false)}>{words.common.close}</Button>
      <CopyButton text={output} labelled small={false} />
    {/snippet}
  </Dialog>
{/if}

<style>
  .failure {
    padding: 2px 16px 0;
  }
  .head {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  strong {
    flex: 1;
    color: var(--danger);
  }
  p {
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
    overflow-wrap: anywhere;
  }
  pre {
    min-height: 160px;
    max-height: 56vh;
  }
</style>
