<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A titled section of a result's report on the Results page. */
  interface Props {
    title: string;
    /** Dimmed text beside the title. */
    note?: string;
    children: Snippet;
  }
  let { title, note = '', children }: Props = $props();
</script>

<div class="part">
  <div class="head">
    <h2>{title}</h2>
    <span class="dim t12">{note}</span>
  </div>
  {@render children()}
</div>

<style>
  .part {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    align-content: start;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    gap: 0 8px;
    align-items: baseline;
  }
  h2 {
    font-size: 13px;
  }
</style>
