<script lang="ts">
  import { hasElections } from '../../../../shared/model/replication.ts';
  import type { ClientAbility } from '../../../../shared/verdict/side-forecast.ts';
  import Mark from '../../../parts/mark.svelte';
  import { getIncident, hasIncident } from '../../incident/incident-state.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { labWords } from '../../words.ts';
  import { zoneFooterHeights } from '../arrange/rows.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import type { NodeBlock } from '../layout.ts';
  import { formatRectStyle } from '../rects.ts';
  import { holdsCopy } from '../replication/drawn-links.ts';
  import { canvasWords } from '../words.ts';
  import { countVoteShare } from './summaries.ts';

  /** The frame of a zone or host: its replicas and votes above its nodes, and the forecast for its loss below. */
  interface Props {
    block: NodeBlock;
    name: string;
    forecast: ClientAbility | undefined;
  }
  let { block, name, forecast }: Props = $props();
  const lab = getLab();
  const canvas = getCanvas();
  const incidentState = hasIncident() ? getIncident() : null;
  const words = canvasWords.zones;

  const database = $derived(lab.drawnDatabase);
  const votes = $derived(
    lab.view === null || database === undefined ? null : countVoteShare(lab.view, database, block.nodes),
  );
  const nodeCount = $derived(canvas.groups.find((group) => group.name === name)?.nodes.length ?? 0);
  const isDivided = $derived(block.nodes.length < nodeCount);
  const contents = $derived.by(() => {
    if (isDivided) return words.nodeShare(block.nodes.length, nodeCount);
    if (database === undefined) return '';
    const replicas = database.replicas.filter((one) => block.nodes.includes(one.node) && holdsCopy(database, one));
    return labWords.replication.serverCount(replicas.length, hasElections(database));
  });
  // During an incident, colour is kept for what has really happened.
  const isNeeded = $derived(forecast?.mark === 'warn' && incidentState?.incident?.verdict.healthy !== false);
  /** The width beside the name, whose characters are about 9 pixels wide. */
  const spareWidth = $derived(block.right - block.left - 9 * Math.max(name.length, 6));
  const isStacked = $derived(spareWidth < (isDivided ? 154 : 190));
  /** With less room, a whole zone shows only its votes, and a divided one only its share of the nodes. */
  const showsAllTexts = $derived(spareWidth >= 245);
  const isAway = $derived(block.nodes.every((node) => lab.cards.get(node)?.state === 'unknown'));
</script>

<div
  class={['frame', canvas.groupKey, { needed: isNeeded, away: isAway, divided: isDivided, stacked: isStacked }]}
  role="group"
  aria-label={words.frameName[canvas.groupKey](name)}
  style={formatRectStyle(block)}
>
  <div
    class="head"
    style:height="{block.headerHeight}px"
    title={[name, contents, votes?.text].filter(Boolean).join(', ')}
  >
    <b class="name cut">{name}</b>
    {#if showsAllTexts || isDivided}<span class="contents dim t12 cut">{contents}</span>{/if}
    {#if votes !== null}
      <span class="votes">
        <span class="bars">
          {#each votes.bars as bar, index (index)}<i class={bar}></i>{/each}
        </span>
        {#if showsAllTexts || !isDivided}<b class="cut">{votes.text}</b>{/if}
      </span>
    {/if}
  </div>
  {#if forecast !== undefined && block.footerHeight > 0}
    <div class="forecast" style:height="{block.footerHeight}px" title="{forecast.text}. {forecast.reason}">
      <Mark kind={forecast.mark} size={14} /><b>{forecast.text}</b>
      {#if block.footerHeight === zoneFooterHeights.roomy}<span class="sub t12">{forecast.reason}</span>{/if}
    </div>
  {/if}
</div>

<style>
  .frame {
    container: zone / inline-size;
    position: absolute;
    display: flex;
    flex-direction: column;
    justify-content: space-between;
    border: 1px solid var(--line-2);
    border-radius: var(--r-12);
    background: color-mix(in srgb, var(--surface) 55%, var(--sunken));
    pointer-events: none;
  }
  .head {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 2px 14px 0;
  }
  .name {
    flex: none;
    font-size: 15px;
  }
  .contents {
    flex-shrink: 100;
  }
  .votes {
    display: flex;
    gap: 8px;
    align-items: center;
    min-width: 0;
    margin-left: auto;
    font-size: 12px;
  }
  .bars {
    display: flex;
    gap: 2px;
    min-width: 0;
  }
  i {
    width: 8px;
    height: 16px;
    border-radius: 2px;
    background: var(--line);
  }
  .working {
    background: var(--ink-2);
  }
  .lost {
    border: 1px dashed var(--danger-line);
    background: none;
  }
  .forecast {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: 8px;
    align-content: center;
    align-items: center;
    padding: 0 14px;
    border-top: 1px solid var(--line);
    border-radius: 0 0 11px 11px;
    background: var(--surface);
  }
  .forecast b {
    line-height: 14px;
  }
  .forecast span {
    grid-column: 2;
  }
  .forecast :is(b, span) {
    overflow-wrap: anywhere;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }
  .needed,
  .away {
    border-color: var(--warn-line);
  }
  .away {
    border-style: dashed;
  }
  .needed .votes {
    color: var(--warn);
  }
  .needed .working {
    background: var(--warn);
  }
  .needed .forecast {
    border-top-color: transparent;
    background: var(--warn-soft);
  }
  [title] {
    pointer-events: auto;
  }
  .stacked {
    .head {
      flex-direction: column;
      gap: 0;
      align-items: start;
      padding: 3px 10px 0;
      line-height: 16px;
    }
    .name,
    .votes {
      max-width: 100%;
      margin: 0;
    }
    .name {
      font-size: 13px;
    }
    .bars,
    &.divided .votes {
      display: none;
    }
    .votes b {
      font-weight: var(--regular);
    }
  }
  @container zone (max-width: 205px) {
    .forecast {
      column-gap: 5px;
      padding-inline: 8px;
      font-size: 12px;
    }
  }
</style>
