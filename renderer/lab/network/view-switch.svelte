<script lang="ts">
  import Segments from '../canvas/segments.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { networkWords } from './words.ts';

  const lab = getLab();
  const words = networkWords.views;
</script>

<div class="views">
  <Segments name={words.name}>
    {#each ['cluster', 'network'] as const as view (view)}
      <button aria-pressed={lab.canvas === view} onclick={() => lab.showCanvas(view)}>{words[view]}</button>
    {/each}
  </Segments>
</div>

<style>
  .views {
    position: absolute;
    left: 16px;
    top: 8px;
    z-index: 6;
  }
  .views button[aria-pressed='true'] {
    background: var(--accent-soft);
    color: var(--accent);
  }
</style>
