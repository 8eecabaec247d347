<script lang="ts" module>
  import type { Snippet } from 'svelte';

  /** Shown to the left of the canvas, over the full height, e.g. the steps of a run. */
  export interface LeftPlace {
    readonly content: Snippet;
    /** What the splitter beside it changes, e.g. `Width of the steps`. */
    readonly splitter: string;
    /** Default width in CSS pixels: in a wide window, and in one of at most 1200. */
    readonly width: { readonly wide: number; readonly narrow: number };
  }
</script>

<script lang="ts">
  import { innerHeight, innerWidth } from 'svelte/reactivity/window';
  import { getLab } from './lab-state.svelte.ts';
  import { getNetwork } from './network/network-state.svelte.ts';
  import { hasLinkLane, mostGateways } from './recorder/lanes.ts';
  import Splitter from './splitter.svelte';
  import { labWords } from './words.ts';

  interface Props {
    left: LeftPlace | null;
    /** A row between the strip and the canvas. */
    above: Snippet | null;
    canvas: Snippet;
    recorder: Snippet;
    dock: Snippet;
    side: Snippet;
    /** Whether the side panel shows something that the user asked for, e.g. a selected node. */
    isSideWanted: boolean;
  }
  let { left, above, canvas, recorder, dock, side, isSideWanted }: Props = $props();

  const words = labWords.lab;
  const lab = getLab();
  const { trace } = getNetwork();
  const width = $derived(innerWidth.current ?? 1440);
  const height = $derived(innerHeight.current ?? 900);
  const isNarrow = $derived(width <= 1200);

  /** There is only room for both the left place and the side panel in a wide window, if the user wants to see the side panel. */
  const hasSide = $derived(lab.sizes.sideShown && (left === null || (isSideWanted && !isNarrow)));
  const leftWidth = $derived(
    Math.min(lab.sizes.steps ?? left?.width[isNarrow ? 'narrow' : 'wide'] ?? 0, Math.max(320, width - 480)),
  );
  const sideWidth = $derived(Math.min(lab.sizes.side ?? (isNarrow ? 296 : 344), Math.max(240, width - 480)));
  let aboveHeight = $state(0);
  const lanes = $derived(
    (lab.recipe?.databases.length ?? 3) +
      Math.min(mostGateways, lab.live?.logical.gateways?.length ?? 0) +
      Number(hasLinkLane(lab.events)),
  );
  /** What the bars, a canvas with a logical layer, and the recorder need. That has one line in a low window, else one for each lane. */
  const needed = $derived(height < 760 ? 542 : 534 + 22 * lanes + aboveHeight);
  /** A routed network has three layers. */
  const forNetwork = $derived(lab.canvas === 'network' ? 80 : 0);
  /** A trace needs room for its form and a few hops. */
  const leastDock = $derived(lab.canvas === 'network' && trace.last !== null ? 236 : 158);
  /** By default the dock gets the rest, up to 24 rows of a terminal. */
  const usualDock = $derived(Math.max(leastDock, Math.min(444, height - needed - forNetwork)));
  const dockHeight = $derived(Math.min(lab.sizes.dock ?? usualDock, Math.max(80, height - 320)));
  const columns = $derived(
    [
      left === null ? '' : `${String(leftWidth)}px 1px`,
      'minmax(0, 1fr)',
      hasSide ? `1px ${String(sideWidth)}px` : '',
    ].join(' '),
  );
</script>

<div class="columns" style="grid-template-columns:{columns}">
  {#if left !== null}
    {@render left.content()}
    <Splitter
      axis="x"
      before
      name={left.splitter}
      size={leftWidth}
      min={320}
      max={Math.max(340, width - 480)}
      onSize={(steps) => lab.resize({ steps })}
    />
  {/if}
  <div class="rows" class:maximised={lab.isDockMaximised} style="--dock:{lab.sizes.dockShown ? dockHeight : 34}px">
    <div class="above" bind:clientHeight={aboveHeight}>{@render above?.()}</div>
    {#if !lab.isDockMaximised}
      {@render canvas()}
      {@render recorder()}
      <Splitter
        axis="y"
        name={words.dockHeight}
        size={dockHeight}
        min={80}
        max={Math.max(120, height - 320)}
        onSize={(dock) => lab.resize({ dock, dockShown: true })}
      />
    {/if}
    {@render dock()}
  </div>
  {#if hasSide}
    <Splitter
      axis="x"
      name={words.sideWidth}
      size={sideWidth}
      min={240}
      max={Math.max(260, width - 480)}
      onSize={(side) => lab.resize({ side })}
    />
    {@render side()}
  {/if}
</div>

<style>
  .columns {
    display: grid;
    grid-template-rows: minmax(0, 1fr);
    flex: 1;
    min-height: 0;
  }
  .rows {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr) auto 1px var(--dock);
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
  }
  .maximised {
    grid-template-rows: auto minmax(0, 1fr);
  }
</style>
