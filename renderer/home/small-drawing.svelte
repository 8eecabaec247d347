<script lang="ts">
  import type { GlyphKind } from '../parts/kinds.ts';
  import { layOutClusterDrawing, glyphMetrics } from './drawing.ts';

  /** A small SVG drawing of a cluster for the home page, in which each node is a row of role glyphs. */
  interface Props {
    glyphsByNode: readonly (readonly GlyphKind[])[];
    /** Draws a box around each node. */
    hasBoxes?: boolean;
  }
  let { glyphsByNode, hasBoxes = false }: Props = $props();
  const padding = $derived(hasBoxes ? 6 : 0);
  const gap = $derived(hasBoxes ? 8 : 3);
  const {
    nodes: placedNodes,
    nodeSize: box,
    width,
    height,
  } = $derived(layOutClusterDrawing(glyphsByNode, padding, gap));
  /** The drawing with boxes, which is used on the cards of labs, has room to be larger. */
  const zoom = $derived(hasBoxes ? 1.25 : 1);
</script>

<svg
  viewBox="-1 -1 {width + 2} {height + 2}"
  width={(width + 2) * zoom}
  height={(height + 2) * zoom}
  aria-hidden="true"
>
  {#each placedNodes as { x, y, glyphs }, index (index)}
    {#if hasBoxes}<rect class:empty={glyphs.length === 0} {x} {y} width={box.width} height={box.height} rx="5" />{/if}
    {#each glyphs as kind, glyphIndex (glyphIndex)}
      <use
        href="#g-{kind}"
        class:leads={kind === 'leader' || kind === 'active'}
        x={x + padding + glyphIndex * glyphMetrics.pitch}
        y={y + padding}
        width={glyphMetrics.size}
        height={glyphMetrics.size}
      />
    {/each}
  {/each}
</svg>

<style>
  svg {
    max-width: 100%;
    max-height: 100%;
    color: var(--ink-2);
  }
  rect {
    fill: var(--surface);
    stroke: var(--edge);
  }
  .empty {
    stroke: var(--line-2);
  }
  .leads {
    color: var(--accent);
  }
</style>
