<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { SequenceDiagram } from '../../../shared/model/capture.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';
  import { captureWords, describeMessageFate, formatMessageGap, formatSinceFirstPacket } from './words.ts';

  type Row = SequenceDiagram['rows'][number];
  /**
   * One row of a capture's sequence diagram: a message as an arrow between two nodes, or a `fold`, which draws
   * consecutive routine messages as one band.
   */
  interface Props {
    row: Row;
    previousRow: Row | undefined;
    /** The senders and receivers, one for each column of the diagram. */
    parties: readonly string[];
    firstPacketMicros: number | null;
  }
  let { row, previousRow, parties, firstPacketMicros }: Props = $props();

  const words = captureWords.sequence;
  const longPauseMicros = 500_000;
  /** The indices of the columns that this row touches. For a message, the sender's comes first. */
  const columns = $derived(
    (row.type === 'fold' ? row.participants : [row.from, row.to]).map((name) => parties.indexOf(name)),
  );
  const [leftColumn, rightColumn] = $derived([Math.min(...columns), Math.max(...columns)]);
  const pointsLeft = $derived(columns[0] === rightColumn);
  /** The time since the previous row ended. It is printed, because the spacing of the rows does not show it. */
  const pauseMicros = $derived(
    previousRow === undefined
      ? null
      : Math.max(0, row.micros - (previousRow.type === 'fold' ? previousRow.untilMicros : previousRow.micros)),
  );
</script>

<li class={row.type === 'fold' ? 'fold' : row.kind}>
  <span class="time">
    <span class="dim">{formatSinceFirstPacket(row.micros, firstPacketMicros)}</span>
    {#if pauseMicros !== null}<span class={pauseMicros >= longPauseMicros ? 'long' : 'dim'}>
        {formatMessageGap(pauseMicros)}
      </span>{/if}
  </span>
  <span class="lanes" style="--left:{leftColumn}; --span:{rightColumn - leftColumn}">
    {#if row.type === 'fold'}
      <span class="band">{words.routineMessageCount(row.count)}</span>
    {:else}
      <span class="unseen">{words.direction(row.from, row.to)}</span>
      <span class="arrow" class:back={pointsLeft} class:lost={row.fate === 'lost'} title={words.packet(row.packet)}>
        <code>{row.name}</code>
        {#if row.role !== undefined}<span class="start" aria-hidden="true">
            <Glyph kind={row.role.glyph} size={14} />
          </span>{/if}
        <span class="end">
          {#if row.fate === 'lost'}<Icon icon={X} size={14} />{/if}
        </span>
      </span>
    {/if}
  </span>
  <span class="text">
    {#if row.type === 'fold'}
      {words.foldedUntil(formatSinceFirstPacket(row.untilMicros, firstPacketMicros))}
    {:else}
      {row.text}
      {#if row.role !== undefined}<b>{row.from}: {row.role.text}</b>{/if}
      {#if row.fate !== null}<b class={row.fate === 'lost' ? 'c-danger' : 'c-warn'}>{describeMessageFate(row)}</b>{/if}
    {/if}
  </span>
</li>

<style>
  li {
    display: grid;
    grid-template-columns: var(--columns);
    min-height: 24px;
    padding: 0 8px 0 16px;
    color: var(--ink-2);
  }
  .routine,
  .fold {
    color: var(--ink-3);
  }
  .election {
    color: var(--ink);
  }
  .time {
    display: flex;
    justify-content: space-between;
    align-self: end;
    padding-bottom: 2px;
    font-size: 11px;
    white-space: nowrap;
  }
  .long {
    color: var(--ink);
    font-weight: var(--strong);
  }
  .lanes {
    position: relative;
    background: linear-gradient(90deg, transparent 50%, var(--line-2) 0 calc(50% + 1px), transparent 0) 0 0 /
      var(--lane);
  }
  .arrow,
  .band {
    position: absolute;
    bottom: 5px;
    left: calc((var(--left) + 0.5) * var(--lane));
    display: flex;
    justify-content: center;
    width: calc(var(--span) * var(--lane) + 1px);
    white-space: nowrap;
  }
  .band {
    bottom: 2px;
    box-sizing: content-box;
    margin-left: -24px;
    padding: 1px 24px;
    border-radius: var(--r-4);
    background: var(--hover);
    color: var(--ink-2);
    font-size: 11px;
  }
  .arrow {
    border-bottom: 1px solid;
  }
  .election .arrow {
    border-bottom-width: 2px;
    color: var(--accent);
  }
  li .arrow.lost {
    border-bottom-style: dashed;
    color: var(--danger);
  }
  code {
    font-size: 11px;
  }
  .start,
  .end {
    position: absolute;
    top: calc(100% + 0.5px);
    display: flex;
    translate: 0 -50%;
  }
  .start {
    z-index: 0;
    left: -7px;
    border-radius: 50%;
    background: var(--term-bg);
  }
  .back .start {
    right: -7px;
    left: auto;
  }
  .end {
    right: 0;
    width: 8px;
    height: 8px;
    background: currentColor;
    clip-path: polygon(0 0, 100% 50%, 0 100%);
  }
  .back .end {
    right: auto;
    left: 0;
    scale: -1 1;
  }
  .lost .end {
    width: 14px;
    height: 14px;
    background: var(--term-bg);
    clip-path: none;
  }
  .text {
    display: flex;
    flex-wrap: wrap;
    align-content: end;
    column-gap: 12px;
    padding-block: 6px 2px;
    overflow-wrap: anywhere;
  }
</style>
