<script lang="ts">
  import type { Snippet } from 'svelte';
  import X from '@lucide/svelte/icons/x';
  import Button from '../../parts/button.svelte';
  import { words } from '../../lib/words.ts';

  /** The header of a panel beside the canvas: a title, a note and a close button. */
  interface Props {
    title: string;
    /** Dimmed text beside the title, or below a long title. */
    note?: string;
    /** Closes the panel. If omitted, there is no close button. */
    onClose?: (() => void) | undefined;
    /** Accessible name of the close button. */
    closeLabel?: string;
    /** Content below the title, e.g. buttons. */
    children?: Snippet;
  }
  let { title, note = '', onClose, closeLabel = words.common.close, children }: Props = $props();
</script>

<header>
  <div class="top">
    <div class="title">
      <h2>{title}</h2>
      {#if note !== ''}<span class="dim t12">{note}</span>{/if}
    </div>
    {#if onClose !== undefined}<Button kind="quiet" small icon={X} name={closeLabel} onclick={onClose} />{/if}
  </div>
  {@render children?.()}
</header>

<style>
  header {
    padding: 10px 16px 12px;
    border-bottom: 1px solid var(--line);
  }
  .top {
    display: flex;
    justify-content: space-between;
    align-items: flex-start;
    gap: 8px;
    min-height: 24px;
  }
  .title {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: 8px;
    min-width: 0;
    padding-top: 2px;
  }
  h2 {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  @media (max-width: 1200px) {
    header {
      padding-left: 12px;
      padding-right: 12px;
    }
  }
</style>
