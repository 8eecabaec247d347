<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A segmented group of buttons, used for the controls in the corner of the canvas. */
  interface Props {
    /** Accessible name of the group. */
    name: string;
    /** The buttons. */
    children: Snippet;
  }
  let { name, children }: Props = $props();
</script>

<div class="seg" role="group" aria-label={name}>{@render children()}</div>

<style>
  .seg {
    display: inline-flex;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  .seg > :global(button) {
    display: flex;
    gap: 6px;
    align-items: center;
    height: 26px;
    padding: 0 9px;
    border: 0;
    border-right: 1px solid var(--line);
    background: none;
    font: var(--regular) var(--t-12) var(--sans);
    color: var(--ink-2);
    white-space: nowrap;
    cursor: pointer;
  }
  .seg > :global(button:hover) {
    background: var(--hover);
  }
  .seg > :global(button:last-child) {
    border-right: 0;
  }
  .seg > :global(button[aria-pressed='true']) {
    color: var(--ink);
    font-weight: var(--strong);
  }
</style>
