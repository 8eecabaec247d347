<script lang="ts">
  import { isClusterUnformed } from '../../lib/members.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import BeneathNote from './beneath-note.svelte';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { boardSizes, formatEntityCounts, listEntityChips } from './entities.ts';
  import EntityChip from './entity-chip.svelte';
  import { formatRectStyle } from './rects.ts';
  import { getTabStopKey } from './roving.ts';

  // The board: a panel below the nodes in the Cluster view, with a chip (a small button) for each object of the
  // product, such as an instance or a storage pool. Each chip names its nodes.
  // If there are no objects, a note says why.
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
  const isUnformed = $derived(lab.view !== null && isClusterUnformed(lab.view));
  const caption = $derived(
    [
      ...(isStale && observed.observedAt !== null ? [words.lastKnownAt(observed.observedAt)] : []),
      formatEntityCounts(observed.entities),
    ].join(' · '),
  );
  const area = $derived(canvas.lowerLayer);
  const chips = $derived(listEntityChips(observed.entities, canvas.positions.size));
  const chipKeys = $derived(chips.map(({ key }) => key));
  /** The one chip that the Tab key stops at. */
  const tabStopKey = $derived(getTabStopKey(chipKeys, lab.selectedEntityKey));
</script>

{#if area !== null && chips.length > 0}
  <div class="board nopan nowheel" role="group" aria-label={words.title} style={formatRectStyle(area)}>
    <div
      class="chips"
      style:--chip-count={chips.length}
      style:--gap="{boardSizes.gap}px"
      style:--min-chip-width="{boardSizes.minChipWidth}px"
    >
      {#each chips as chip (chip.key)}<EntityChip {chip} {isStale} isTabStop={chip.key === tabStopKey} />{/each}
    </div>
    <span class="caption cut" title={caption}>{caption}</span>
  </div>
{:else if area !== null && canvas.positions.size > 0}
  <BeneathNote {area}>
    {#if isUnformed}
      <b>{words.unformedTitle}</b>
    {:else if !hasSource}{words.noSourceYet}
    {:else if observed.observedAt === null}{words.noResponseYet(observed.source)}
    {:else if isStale}{words.sourceUnresponsive(observed.source)}
    {:else}<b>{words.emptyTitle}</b> {words.emptyText}{/if}
  </BeneathNote>
{/if}

<style>
  .board {
    position: absolute;
    display: grid;
    grid-template: minmax(0, auto) 18px / minmax(0, 1fr);
    align-content: start;
    pointer-events: none;
  }
  .chips {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(var(--min-chip-width), 100%), 1fr));
    max-width: calc(var(--chip-count) * 400px);
    width: 100%;
    margin-inline: auto;
    gap: var(--gap);
    padding: var(--gap);
    overflow-y: auto;
    scrollbar-width: thin;
    pointer-events: auto;
  }
  .caption {
    color: var(--ink-3);
    font-size: 12px;
    line-height: 18px;
    text-align: center;
  }
</style>
