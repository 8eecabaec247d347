<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import RichText from '../parts/rich-text.svelte';

  /** The bar that appears while the backend is unreachable or refuses this page, with a button to reconnect. */
  const shell = getShell();
  const state = $derived(shell.client.state);
</script>

<div role="status" class="away" class:on={state === 'away' || state === 'refused'}>
  {#if state === 'away' || state === 'refused'}
    <Mark kind="warn" />
    <span class="grow">
      <RichText text={state === 'refused' ? shell.client.refusalMessage : words.connection.backendUnresponsive} />
    </span>
    <Button small onclick={() => shell.client.reconnectNow()}>{words.connection.reconnectNow}</Button>
  {/if}
</div>

<style>
  .on {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 6px 16px;
    border-bottom: 1px solid var(--warn-line);
    background: var(--warn-soft);
  }
</style>
