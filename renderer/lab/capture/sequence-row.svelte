<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { SequenceDiagram } from '../../../shared/model/capture.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';
  import { captureWords, describeMessageFate, formatMessageGap, formatSinceFirstPacket } from './words.ts';

  type Row = SequenceDiagram['rows'][number];
  /**
   * One row of a capture's sequence diagram: a message as an arrow between two nodes, or a run of routine messages
   * folded into one band.
   */
  interface Props {
    row: Row;
    /** The previous row, if there is one. */
    before: Row | undefined;
    parties: readonly string[];
    firstMicros: number | null;
  }
  let { row, before, parties, firstMicros }: Props = $props();

  const words = captureWords.sequence;
  /**
   * The lanes that this row touches, sender first. A lane is the column of one of the `parties`, given by its index.
   */
  const lanes = $derived((row.type === 'fold' ? row.among : [row.from, row.to]).map((name) => parties.indexOf(name)));
  const [left, right] = $derived([Math.min(...lanes), Math.max(...lanes)]);
  /**
   * The time since the previous row. It is printed, because all rows have the same height however long the pause was.
   */
  const pauseMicros = $derived(
    before === undefined
      ? null
      : Math.max(0, row.micros - (before.type === 'fold' ? before.untilMicros : before.micros)),
  );
</script>

<li class={row.type === 'fold' ? 'fold' : row.kind}>
  <span class="time">
    <span class="dim">{formatSinceFirstPacket(row.micros, firstMicros)}</span>
    {#if pauseMicros !== null}<span class={pauseMicros >= 500_000 ? 'long' : 'dim'}>
        {formatMessageGap(pauseMicros)}
      </span>{/if}
  </span>
  <span class="lanes" style="--left:{left}; --span:{right - left}">
    {#if row.type === 'fold'}
      <span class="band">{words.folded(row.count)}</span>
    {:else}
      <span class="unseen">{words.arrow(row.from, row.to)}</span>
      <span
        class="arrow"
        class:back={lanes[0] === right}
        class:lost={row.fate === 'lost'}
        title={words.packet(row.packet)}
      >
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
      {words.foldedUntil(formatSinceFirstPacket(row.untilMicros, firstMicros))}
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
