<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A titled section of the challenge pane. */
  interface Props {
    title: string;
    /** Dimmed text beside the title. */
    note?: string;
    children: Snippet;
  }
  let { title, note = '', children }: Props = $props();
</script>

<div role="group" aria-label={title}>
  <h3>{title} <span class="dim t12">{note}</span></h3>
  {@render children()}
</div>

<style>
  div {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    align-content: start;
    margin-bottom: 4px;
    overflow-wrap: anywhere;
  }
  h3 {
    display: flex;
    justify-content: space-between;
    align-items: baseline;
    font: var(--strong) var(--t-13) var(--sans);
  }
  span {
    font-weight: var(--regular);
  }
</style>
