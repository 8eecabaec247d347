<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { WorldRect } from './rects.ts';

  /** A note on the canvas below the nodes, in the layer of the logical network or the product's objects. */
  interface Props {
    /** The area at whose top the note is centred. */
    area: WorldRect;
    children: Snippet;
  }
  let { area, children }: Props = $props();
</script>

<span class="note" style="left:{(area.left + area.right) / 2}px;top:{area.top + 18}px">
  {@render children()}
</span>

<style>
  .note {
    position: absolute;
    transform: translate(-50%, -50%);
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
</style>
