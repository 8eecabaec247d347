<script lang="ts">
  import type { Snippet } from 'svelte';

  /** An SVG layer on the canvas that gives its shapes the default style of lines. */
  interface Props {
    /** Shapes in world units. The zoom does not change the width of their lines. */
    children: Snippet;
  }
  let { children }: Props = $props();
</script>

<svg aria-hidden="true">{@render children()}</svg>

<style>
  /* Defaults that shapes inherit. */
  svg {
    position: absolute;
    left: 0;
    top: 0;
    width: 1px;
    height: 1px;
    overflow: visible;
    pointer-events: none;
    fill: none;
    stroke: var(--edge);
    stroke-width: 1.5;
  }
  svg :global(*) {
    vector-effect: non-scaling-stroke;
  }
</style>
