<script lang="ts">
  import { words } from '../lib/words.ts';
  import Glyph from '../parts/glyph.svelte';

  /** The legend of the role glyphs in the recipes' drawings on the home page. */
  const glyphs = ['leader', 'voter', 'active', 'standby'] as const;
</script>

<ul aria-label={words.home.legend.name}>
  {#each glyphs as kind (kind)}<li><Glyph {kind} size={14} />{words.home.legend[kind]}</li>{/each}
</ul>

<style>
  ul {
    display: flex;
    gap: 16px;
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
  li {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  /* At this size the recipes have no drawings, so the legend is hidden. */
  @media (max-width: 1200px) {
    ul {
      display: none;
    }
  }
</style>
