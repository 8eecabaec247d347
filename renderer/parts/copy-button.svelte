<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Copy from '@lucide/svelte/icons/copy';
  import { words } from '../lib/words.ts';
  import Button from './button.svelte';

  /** A button that copies a text to the clipboard, and then shows a check mark. */
  interface Props {
    text: string;
    /** The button's name, which says what is copied. It is shown as its label if `labelled` is set. */
    name?: string;
    labelled?: boolean;
    small?: boolean;
  }
  let { text, name = words.common.copy, labelled = false, small = true }: Props = $props();
  let copied = $state(false);

  // The check mark stays until the pointer or focus leaves the button.
  async function copy(): Promise<void> {
    await navigator.clipboard.writeText(text);
    copied = true;
  }
  const resetCopied = () => (copied = false);
</script>

{#if labelled}
  <Button
    {small}
    icon={copied ? Check : Copy}
    onclick={() => void copy()}
    onblur={resetCopied}
    onpointerleave={resetCopied}
  >
    {copied ? words.common.copied : name}
  </Button>
{:else}
  <Button
    kind="quiet"
    {small}
    icon={copied ? Check : Copy}
    name={copied ? words.common.copied : name}
    onclick={() => void copy()}
    onblur={resetCopied}
    onpointerleave={resetCopied}
  />
{/if}
<span class="unseen" role="status">{copied ? words.common.copied : ''}</span>
