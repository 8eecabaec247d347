<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Copy from '@lucide/svelte/icons/copy';
  import { words } from '../lib/words.ts';
  import Button from './button.svelte';

  /** A button that copies a text to the clipboard, and then shows a check mark. */
  interface Props {
    text: string;
    /** Says what is copied. It is the accessible name, and with `showsLabel` also the visible label. */
    name?: string;
    showsLabel?: boolean;
    small?: boolean;
  }
  let { text, name = words.common.copy, showsLabel = false, small = true }: Props = $props();
  let isCopied = $state(false);

  // The check mark stays until the pointer or focus leaves the button.
  async function copy(): Promise<void> {
    await navigator.clipboard.writeText(text);
    isCopied = true;
  }
  const resetCopied = () => (isCopied = false);
</script>

{#if showsLabel}
  <Button
    {small}
    icon={isCopied ? Check : Copy}
    onclick={() => void copy()}
    onblur={resetCopied}
    onpointerleave={resetCopied}
  >
    {isCopied ? words.common.copied : name}
  </Button>
{:else}
  <Button
    kind="quiet"
    {small}
    icon={isCopied ? Check : Copy}
    name={isCopied ? words.common.copied : name}
    onclick={() => void copy()}
    onblur={resetCopied}
    onpointerleave={resetCopied}
  />
{/if}
<span class="unseen" role="status">{isCopied ? words.common.copied : ''}</span>
