<script lang="ts">
  import Maximize from '@lucide/svelte/icons/maximize';
  import Minus from '@lucide/svelte/icons/minus';
  import Plus from '@lucide/svelte/icons/plus';
  import type { Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';
  import Segments from './segments.svelte';

  /** The zoom controls in the corner of the Cluster and Network views: out, 100 %, in, and fit everything. */
  interface Props {
    /** The current zoom factor, where 1 is 100 %. */
    zoom: number;
    zoomBy: (factor: number) => void;
    fit: () => void;
    /** Further buttons, appended to the group. */
    children?: Snippet;
  }
  let { zoom, zoomBy, fit, children }: Props = $props();
</script>

<Segments name="Zoom">
  <button aria-label="Zoom out" title="Zoom out (-)" onclick={() => zoomBy(0.8)}>
    <Icon icon={Minus} size={14} />
  </button>
  <button
    class="figure"
    title="Zoom to 100 %"
    aria-label="Zoom {Math.round(zoom * 100)} %, set to 100 %"
    onclick={() => zoomBy(1 / zoom)}
  >
    {Math.round(zoom * 100)} %
  </button>
  <button aria-label="Zoom in" title="Zoom in (+)" onclick={() => zoomBy(1.25)}><Icon icon={Plus} size={14} /></button>
  <button aria-label="Show everything" title="Show everything (0)" onclick={fit}>
    <Icon icon={Maximize} size={14} />
  </button>
  {@render children?.()}
</Segments>

<style>
  .figure {
    min-width: 52px;
    justify-content: center;
  }
</style>
