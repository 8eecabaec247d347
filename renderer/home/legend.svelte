<script lang="ts">
  import { words } from '../lib/words.ts';
  import Glyph from '../parts/glyph.svelte';

  const glyphs = ['leader', 'voter', 'active', 'standby'] as const;
</script>

<!-- What the drawings of the recipes show. -->
<ul aria-label={words.home.legend.name}>
  <li>{words.home.legend.copy}</li>
  {#each glyphs as kind (kind)}<li><Glyph {kind} size={14} />{words.glyph[kind]}</li>{/each}
  <li><i></i>{words.home.legend.tunnel}</li>
</ul>

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 16px;
    margin-bottom: 10px;
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
  li {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  i {
    width: 18px;
    border-top: 4px double var(--edge);
  }
  /* There are no drawings then. */
  @media (max-height: 760px) {
    ul {
      display: none;
    }
  }
</style>
