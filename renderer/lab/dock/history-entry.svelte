<script lang="ts">
  import type { HistoryEntry, HistoryRow, HistoryState } from '../../../shared/model/history.ts';
  import { formatTimeOfDay, formatTimeWithDay, formatPreciseDuration } from '../../lib/format.ts';
  import Mark, { type MarkKind } from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import { dockWords } from './words.ts';

  /**
   * One operation in the dock's command history, such as a deploy, with each of its commands, where it ran and how long
   * it took.
   */
  interface Props {
    entry: HistoryEntry;
  }
  let { entry }: Props = $props();

  const words = dockWords.commands;
  const marks: Readonly<Record<HistoryState, MarkKind>> = {
    running: 'run',
    done: 'ok',
    failed: 'danger',
    cancelled: 'stopped',
    undone: 'stopped',
    interrupted: 'warn',
  };
  const formatElapsed = ({ startedAt, endedAt }: HistoryRow | HistoryEntry) =>
    endedAt === null ? '' : formatPreciseDuration(endedAt - startedAt);
</script>

<li>
  <div class="head">
    <time>{formatTimeWithDay(entry.startedAt, Date.now())}</time>
    <b>{entry.title}</b>
    {#if entry.state !== 'done'}<span class="t12 {entry.state}">{words.state[entry.state]}</span>{/if}
    <!-- An entry with a single command shows the duration only in that command's row. -->
    {#if entry.rows.length > 1}<span class="took right">{formatElapsed(entry)}</span>{/if}
  </div>
  {#each entry.rows as row, index (index)}
    <div class="command">
      <time>{formatTimeOfDay(row.startedAt)}</time>
      <Mark kind={marks[row.state]} size={14} name={words.state[row.state]} />
      <span class="on cut" title={row.on}>{row.on}</span>
      <span class="lines">
        {#each row.lines as line, lineIndex (lineIndex)}<code class="cut" title={line}>{line}</code>{/each}
      </span>
      <span class="took">
        {formatElapsed(row)}
        {#if row.lines.length > 1 && row.endedAt !== null}<br />{words.sharedByLines(row.lines.length)}{/if}
      </span>
    </div>
  {/each}
  {#if entry.error !== undefined}<p class="t12 c-danger"><RichText text={entry.error} /></p>{/if}
</li>

<style>
  li {
    padding: 4px 16px;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .head {
    display: flex;
    align-items: baseline;
    gap: 8px;
  }
  .head time {
    color: var(--ink-2);
  }
  .failed {
    color: var(--danger);
  }
  .interrupted {
    color: var(--warn);
  }
  .command {
    display: grid;
    grid-template-columns: auto 14px 56px minmax(0, 1fr) auto;
    gap: 8px;
    align-items: start;
    padding: 2px 0;
    line-height: 16px;
  }
  .on {
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
  }
  .lines code {
    display: block;
  }
  time,
  .took {
    flex: none;
    color: var(--ink-3);
    font: 12px/16px var(--mono);
    text-align: right;
  }
</style>
