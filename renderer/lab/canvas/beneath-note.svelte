<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A note on the canvas below the nodes, in the layer of the logical network or the product's objects. */
  interface Props {
    /** The note's centre, in world units (pixels at a zoom of 100 %). */
    x: number;
    y: number;
    /** Omits the frame, for a remark below other objects. A framed note reports that there are no objects. */
    plain?: boolean;
    children: Snippet;
  }
  let { x, y, plain = false, children }: Props = $props();
</script>

<span class="note" class:plain style="left:{x}px;top:{y}px">{@render children()}</span>

<style>
  .note {
    position: absolute;
    transform: translate(-50%, -50%) scale(var(--inverse));
    padding: 5px 14px;
    border: 1.5px dashed var(--edge);
    border-radius: 16px;
    color: var(--ink-2);
    font-size: 12px;
    line-height: 16px;
    white-space: nowrap;
    background: var(--sunken);
    pointer-events: none;
  }
  .plain {
    padding: 0;
    border: 0;
    color: var(--ink-3);
    background: none;
  }
</style>
