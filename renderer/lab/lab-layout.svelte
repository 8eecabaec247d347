<script lang="ts">
  import type { Snippet } from 'svelte';
  import { innerHeight, innerWidth } from 'svelte/reactivity/window';
  import { words as pageWords } from '../lib/words.ts';
  import { getLab } from './lab-state.svelte.ts';
  import Splitter from './splitter.svelte';
  import { labWords } from './words.ts';

  /**
   * The resizable layout of the lab screen: an optional pane at the left, the canvas, the right column, and the dock
   * (terminals, logs and other tabs) at the bottom. The nodes get only the room that is left beside the right column
   * and above a terminal, so that they stay in place when either appears.
   */
  interface Props {
    /** The leftmost column: a walkthrough or a challenge. */
    pane: Snippet | null;
    /** An optional row above the canvas. */
    topRow: Snippet | null;
    /** Receives its height above a terminal. Above the flight recorder, it is higher. */
    canvas: Snippet<[minHeight: number]>;
    /** The panels stacked at the right of the canvas: the incident or a run, and the details of the selection. */
    rightColumn: Snippet | null;
    /** Whether the right column keeps its room while it has no panel. */
    reservesRightColumn: boolean;
    /** Receives the height that is reserved for it. */
    dock: Snippet<[height: number]>;
    /** Whether the dock is only as tall as its content, and so cannot be resized. */
    dockFitsContent: boolean;
  }
  let { pane, topRow, canvas, rightColumn, reservesRightColumn, dock, dockFitsContent }: Props = $props();

  const words = labWords.lab;
  const lab = getLab();
  const windowWidth = $derived(innerWidth.current ?? 1440);
  const windowHeight = $derived(innerHeight.current ?? 900);
  const isNarrow = $derived(windowWidth <= 1200);

  const maxColumnWidth = $derived(Math.max(340, windowWidth - 480));
  // `lab.sizes` holds the sizes that the user has dragged. `steps` is the pane, and `side` the right column.
  const paneWidth = $derived(Math.min(lab.sizes.steps ?? (isNarrow ? 328 : 384), maxColumnWidth));
  const rightColumnWidth = $derived(Math.min(lab.sizes.side ?? (isNarrow ? 340 : 376), maxColumnWidth));
  let layoutHeight = $state(0);
  let topRowHeight = $state(0);
  const dockBorderWidth = 1;
  /** The tab bar and nine rows of a terminal. With more, the smallest window has no room for the cards of nodes. */
  const minDefaultDockHeight = 200;
  /** About 24 rows. A large window gives the rest to the nodes. */
  const maxDefaultDockHeight = 440;
  // With a pane open the dock gets more room, because walkthroughs and challenges mostly ask the user to type.
  const canvasShareOfWindow = $derived(pane === null ? 0.51 : 0.44);
  /** The dock's default height: what is left after the canvas has got its share of the window. */
  const defaultDockHeight = $derived.by(() => {
    const rest = layoutHeight - topRowHeight - dockBorderWidth - Math.ceil(windowHeight * canvasShareOfWindow);
    return Math.max(minDefaultDockHeight, pane === null ? Math.min(rest, maxDefaultDockHeight) : rest);
  });
  const maxDockHeight = $derived(Math.max(120, windowHeight - 320));
  const dockHeight = $derived(Math.min(lab.sizes.dock ?? defaultDockHeight, maxDockHeight));
  const minCanvasHeight = $derived(layoutHeight - topRowHeight - dockBorderWidth - dockHeight);
  /** The CSS height of the dock's row. When the dock is hidden, only its tab bar remains. */
  const dockRowHeight = $derived.by(() => {
    if (!lab.sizes.dockShown) return '34px';
    return dockFitsContent ? 'auto' : `${dockHeight}px`;
  });
  const isRightColumnVacant = $derived(rightColumn === null && reservesRightColumn && !lab.isDockMaximised);
  /**
   * Whether the right column reaches down to the bottom, beside the dock. Between a pane and the column, a terminal
   * would be too narrow.
   */
  const isRightColumnTall = $derived(
    rightColumn === null ? isRightColumnVacant : lab.isDockMaximised || dockFitsContent || pane === null,
  );
</script>

<div class="columns">
  {#if pane !== null}
    <div class="pane" style:width="{paneWidth}px">{@render pane()}</div>
    <Splitter
      axis="x"
      resizesPanelBefore
      label={pageWords.walkthrough.paneWidthLabel}
      size={paneWidth}
      min={320}
      max={maxColumnWidth}
      onResize={(width) => lab.updateLayout({ steps: width })}
    />
  {/if}
  <div
    class="rows"
    class:maximised={lab.isDockMaximised}
    class:tall={isRightColumnTall}
    style:--dock={dockRowHeight}
    bind:clientHeight={layoutHeight}
  >
    <div class="above" bind:clientHeight={topRowHeight}>{@render topRow?.()}</div>
    {#if !lab.isDockMaximised}<div class="canvas">{@render canvas(minCanvasHeight)}</div>{/if}
    {#if rightColumn !== null}
      <div class="side" style:width="{rightColumnWidth}px">
        <Splitter
          axis="x"
          label={words.sideWidth}
          size={rightColumnWidth}
          min={300}
          max={maxColumnWidth}
          onResize={(width) => lab.updateLayout({ side: width })}
        />
        <div class="cards">{@render rightColumn()}</div>
      </div>
    {:else if isRightColumnVacant}
      <div class="side" style:width="{rightColumnWidth}px"><p class="vacant dim t12">{words.emptyColumn}</p></div>
    {/if}
    <div class="edge">
      {#if !dockFitsContent && !lab.isDockMaximised}
        <Splitter
          axis="y"
          label={words.dockHeight}
          size={dockHeight}
          min={80}
          max={maxDockHeight}
          onResize={(height) => lab.updateLayout({ dock: height })}
        />
      {/if}
    </div>
    <div class="dock">{@render dock(dockHeight)}</div>
  </div>
</div>

<style>
  .columns {
    display: flex;
    flex: 1;
    min-height: 0;
  }
  .pane,
  .canvas,
  .dock {
    display: grid;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
  }
  .pane {
    flex: none;
  }
  .rows {
    display: grid;
    flex: 1;
    grid-template: auto minmax(0, 1fr) 1px var(--dock) / minmax(0, 1fr) auto;
    min-width: 0;
  }
  .maximised {
    grid-template-rows: auto 0 0 minmax(0, 1fr);
  }
  .above {
    grid-area: 1 / 1 / auto / -1;
  }
  .canvas {
    grid-area: 2 / 1;
  }
  .side {
    display: flex;
    grid-area: 2 / 2;
    min-height: 0;
    background: var(--sunken);
  }
  .side > :global(.splitter:not(:hover, :focus-visible)) {
    background: none;
  }
  .edge {
    grid-area: 3 / 1 / auto / -1;
    background: var(--line);
  }
  .dock {
    grid-area: 4 / 1 / auto / -1;
  }
  /* The right column spans the dock's row too, because above a terminal it would be too short. */
  .tall .side {
    grid-row-end: -1;
  }
  .tall .edge,
  .tall .dock {
    grid-column-end: 2;
  }
  .tall .dock {
    border-right: 1px solid var(--line);
  }
  .vacant {
    flex: 1;
    align-self: start;
    margin: 12px 12px 0 8px;
    padding: 12px 16px;
    border: 1px dashed var(--line-2);
    border-radius: var(--r-8);
  }
  .cards {
    display: flex;
    flex: 1;
    flex-direction: column;
    gap: 8px;
    min-width: 0;
    padding: 12px 12px 12px 7px;
  }
  .rows .cards > :global(*) {
    flex: 0 100 auto;
    min-height: min(160px, 34%);
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
    outline-offset: -2px;
    overflow: hidden auto;
  }
  .rows .cards > :global(:is([data-region='incident'], [data-region='forming']):not(.open)) {
    flex: none;
    min-height: 0;
  }
  /* An open incident shrinks last, because its heading and buttons would leave only a slit for its text. */
  .rows .cards > :global([data-region='incident'].open) {
    flex-shrink: 1;
  }
  /* Below an incident, the next step of forming keeps room for its command and its button. */
  .rows .cards > :global([data-region='incident'] + [data-region='forming'].open) {
    min-height: min(340px, 55%);
  }
  /* Above a terminal, each card would get only a few lines, so the cards scroll together. */
  @media (max-height: 699px) {
    .cards {
      padding-block: 8px;
    }
    .rows:not(.tall) .cards {
      overflow-y: auto;
      scrollbar-width: thin;
    }
    .rows:not(.tall) .cards > :global(*) {
      flex: none;
      max-height: 100%;
    }
    .rows:not(.tall) .cards > :global(.open) {
      max-height: max(100%, 340px);
    }
  }
</style>
