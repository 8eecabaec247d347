<script lang="ts">
  import type { Snippet } from 'svelte';
  import { columnsOf } from './columns.ts';

  interface Props {
    /** The number of cards that the columns are chosen for. */
    count: number;
    /** The cards have no drawings. */
    compact?: boolean;
    children: Snippet;
  }
  let { count, compact = false, children }: Props = $props();
  const columns = $derived(columnsOf(count));
</script>

<div class="cards" class:tall={!compact} style="--columns:{columns.wide};--columns-narrow:{columns.narrow}">
  {@render children()}
</div>

<style>
  .cards {
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    gap: 16px;
  }
  /* The height of a card, so that nothing moves when the recipes arrive. */
  .tall {
    grid-auto-rows: minmax(288px, auto);
  }
  @media (max-height: 760px) {
    .tall {
      grid-auto-rows: minmax(194px, auto);
    }
  }
  @media (max-width: 1200px) {
    .cards {
      grid-template-columns: repeat(var(--columns-narrow), minmax(0, 1fr));
      gap: 12px;
    }
  }
</style>
