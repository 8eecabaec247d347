<script lang="ts">
  import { isClusterUnformed } from '../../lib/members.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import BeneathNote from './beneath-note.svelte';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { boardSizes, formatEntityCounts, type EntityChipModel } from './entities.ts';
  import EntityChip from './entity-chip.svelte';
  import { getTabStopKey } from './roving.ts';

  // The board: a panel below the nodes in the Cluster view, with a chip (a small button) for each object of the
  // product, such as an instance or a storage pool. An object of a single node is in a stack under that node, and the
  // others are in a shared tray. If there are no objects, a note says why.
  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.entities;

  /**
   * The product's objects, with the time of their observation and the name of their source. Until there is a cluster to
   * query, this is a placeholder whose `source` is empty.
   */
  const observed = $derived(lab.view?.entities ?? { source: '', observedAt: null, answers: false, entities: [] });
  const isStale = $derived(!observed.answers);
  const hasSource = $derived(observed.source !== '');
  /**
   * The product's command that creates a cluster, e.g. `lxd init`, from among the commands that the recipe suggests for
   * a terminal.
   */
  const initCommand = $derived(lab.recipe?.console.find((line) => / init\b/.test(line)));
  const isUnformed = $derived(lab.view !== null && isClusterUnformed(lab.view));
  const caption = $derived(
    [
      ...(isStale && observed.observedAt !== null ? [words.lastKnownAt(observed.observedAt)] : []),
      formatEntityCounts(observed.entities),
    ].join(' · '),
  );
  const chipKeys = $derived(
    [...(canvas.board?.stacks.flat() ?? []), ...(canvas.board?.trayChips ?? [])].map(({ key }) => key),
  );
  /** The one chip that the Tab key stops at. */
  const tabStopKey = $derived(getTabStopKey(chipKeys, lab.selectedEntityKey));
</script>

{#snippet chipGrid(chips: readonly EntityChipModel[], minWidth: number)}
  <div class="chips" style="--min-chip-width:{minWidth}px">
    {#each chips as chip (chip.key)}<EntityChip {chip} {isStale} isTabStop={chip.key === tabStopKey} />{/each}
  </div>
{/snippet}

{#if canvas.board !== null && chipKeys.length > 0}
  {@const { stacks, trayChips, left, width, bottom } = canvas.board}
  {@const { contentScale, layout } = canvas}
  <!--
    The canvas gives positions in world units, which the zoom scales. The board's content keeps its size on the screen,
    so its lengths are in CSS pixels. `contentScale` is the number of world units per pixel.
    Nodes can be drawn taller than the layout assumes, and then overhang. The board starts 8 px below them.
  -->
  {@const nodeOverhang = (canvas.nodeScreenSize.height * contentScale - layout.nodeSize.height) / 2}
  {@const top = canvas.lowerLayerTop + nodeOverhang + 8 * contentScale}
  <!-- `pitch` is the distance between the centres of two nodes. With the same gap, each stack is under its node. -->
  {@const gapBetweenNodesPx = (layout.pitch.width - layout.nodeSize.width) / contentScale}
  <div
    class="board nopan nowheel"
    role="group"
    aria-label={words.title}
    style="left:{left}px;top:{top}px;width:{width / contentScale}px;height:{Math.max(0, bottom - top) / contentScale}px"
    style:--gap="{boardSizes.gap}px"
  >
    <div class="own part" style:column-gap="{gapBetweenNodesPx}px">
      {#each stacks as chips, index (index)}{@render chipGrid(chips, boardSizes.minWidthInStack)}{/each}
    </div>
    <div class="tray part">{@render chipGrid(trayChips, boardSizes.minWidthInTray)}</div>
    <span class="caption cut" title={caption}>{caption}</span>
  </div>
{:else if canvas.positions.size > 0}
  <BeneathNote x={canvas.centreX} y={canvas.lowerLayerTop + 32}>
    {#if isUnformed}
      <b>{words.unformedTitle}</b>
      {#if initCommand !== undefined && lab.view?.state !== 'incomplete'}{words.howToFormCluster}
        <code><Unbroken text={initCommand} /></code>{/if}
    {:else if !hasSource}{words.noSourceYet}
    {:else if observed.observedAt === null}{words.noResponseYet(observed.source)}
    {:else if isStale}{words.sourceUnresponsive(observed.source)}
    {:else}<b>{words.emptyTitle}</b> {words.emptyText}{/if}
  </BeneathNote>
{/if}

<style>
  /* The two parts scroll separately, so that many instances do not push the pools out of sight. */
  .board {
    position: absolute;
    transform: scale(var(--inverse));
    transform-origin: 0 0;
    display: grid;
    grid-template: minmax(0, auto) minmax(0, auto) 18px / minmax(0, 1fr);
    align-content: start;
    min-height: 64px;
    pointer-events: none;
  }
  .part {
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .part:has(:global(button)) {
    pointer-events: auto;
  }
  /* The tray is set apart, so that its objects do not seem to belong to the nodes above them. */
  .tray:has(:global(button)) {
    padding: var(--gap);
    border: 1px solid var(--line-2);
    border-radius: 16px;
    background: var(--hover);
  }
  .own {
    display: grid;
    grid-auto-columns: minmax(0, 1fr);
    grid-auto-flow: column;
    align-items: start;
  }
  .own:has(:global(button)) {
    margin-bottom: calc(2 * var(--gap));
  }
  .chips {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(var(--min-chip-width), 100%), 1fr));
    gap: var(--gap);
  }
  .caption {
    color: var(--ink-3);
    font-size: 12px;
    line-height: 18px;
    text-align: center;
  }
</style>
