<script lang="ts">
  import { untrack } from 'svelte';
  import type { WireError } from '../../../shared/errors.ts';
  import { sortLogLines, filterLogs, joinLogs, type LogBatch, type LogLine } from '../../../shared/model/logs.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import LogLines from './log-lines.svelte';
  import { getLogs } from './logs-state.svelte.ts';
  import { findQuotedLine } from './quoted-line.ts';
  import { dockWords } from './words.ts';

  // The dock's Logs tab: the merged log lines of all nodes, with filters for node, file, level and text. While a past
  // view is shown, the lines end at its time.
  const words = dockWords.log;
  const lab = getLab();
  const logsState = getLogs();
  // `wanted` is the log line that a warning quotes and that the user asked to see, or null.
  const { node, file, level, text, targetQuote: wanted } = $derived(logsState);
  let logs = $state.raw<LogBatch | null>(null);
  let error = $state.raw<WireError | null>(null);

  const createdAt = $derived(lab.liveView?.createdAt);
  $effect(() => {
    // Resubscribe if the creation time changes, because a walkthrough can replace the lab with one of the same name.
    void createdAt;
    let joined: LogBatch | null = null;
    const onBatch = (batch: LogBatch) => {
      joined = joined === null ? batch : joinLogs(joined, batch);
      logs = joined;
      error = null;
    };
    return lab.client.subscribe('logs', { lab: lab.name }, onBatch, (ended) => (error = ended));
  });

  /**
   * The older lines of the quoted line's log file. They are only fetched if the quoted line is too old to be in `logs`,
   * and are null until then.
   */
  let olderLines = $state.raw<readonly LogLine[] | null>(null);
  const isTooOld = $derived(logs !== null && wanted !== null && findQuotedLine(logs.lines, wanted) === null);
  // Fetches the older lines: requests a long history of the quoted node's logs, and keeps the lines that precede
  // `logs`.
  $effect(() => {
    olderLines = null;
    if (!isTooOld || wanted === null) return;
    const log = { node: wanted.node, file: wanted.log?.file ?? null };
    const onBatch = (batch: LogBatch) => {
      const [oldestLoadedLine] = filterLogs(logs?.lines ?? [], log);
      olderLines ??= filterLogs(batch.lines, log).filter(({ at }) => at < (oldestLoadedLine?.at ?? Infinity));
      // Only the first batch is needed.
      queueMicrotask(() => stop());
    };
    const input = { lab: lab.name, node: wanted.node, long: true };
    const stop = untrack(() => lab.client.subscribe('logs', input, onBatch, () => (olderLines ??= [])));
    return stop;
  });
  const allLines = $derived(
    olderLines === null ? (logs?.lines ?? []) : sortLogLines([...olderLines, ...(logs?.lines ?? [])]),
  );
  const marked = $derived(wanted === null ? null : findQuotedLine(allLines, wanted));

  // The nodes in the filter include removed nodes whose lines remain.
  const nodes = $derived([
    ...new Set([
      ...(lab.liveView?.nodes ?? []).map(({ name }) => name),
      ...(logs?.lines ?? []).map((line) => line.node),
    ]),
  ]);
  const shownNode = $derived(node !== null && nodes.includes(node) ? node : null);
  /** The time at which the lines end while a past view is shown. It is extended to include the marked line. */
  const until = $derived(lab.past.shownTime === null ? null : Math.max(lab.past.shownTime, marked?.at ?? 0));
  const filter = $derived({ node: shownNode, file, level, text, until, wanted, marked });
  const lines = $derived(filterLogs(allLines, filter));
  /** The backend's remarks on the logs: those about the shown node, and all failures. */
  const notes = $derived((logs?.notes ?? []).filter((note) => note.node === shownNode || note.failed));
  const isFiltered = $derived(shownNode !== null || file !== null || level !== 'debug' || text.trim() !== '');
  const completeFrom = $derived(logs?.completeFrom ?? null);
  const noLinesText = $derived(until === null ? words.none : words.noneBefore);
</script>

<div class="logs">
  <header>
    <select aria-label={words.node} bind:value={() => shownNode, (name) => (logsState.node = name)}>
      <option value={null}>{words.allNodes}</option>
      {#each nodes as name (name)}<option value={name}>{name}</option>{/each}
    </select>
    <select aria-label={words.file} bind:value={logsState.file}>
      <option value={null}>{words.allFiles}</option>
      {#each logs?.files ?? [] as name (name)}<option value={name}>{name}</option>{/each}
    </select>
    <select aria-label={words.level} bind:value={logsState.level}>
      {#each Object.entries(words.levels) as [value, title] (value)}<option {value}>{title}</option>{/each}
    </select>
    <input
      type="search"
      aria-label={words.filter}
      placeholder={words.filter}
      spellcheck="false"
      bind:value={logsState.text}
    />
    {#if until !== null}<span class="c-warn">{words.until(formatTimeOfDay(until))}</span>{/if}
  </header>
  {#if error !== null}<p class="pad c-danger">{error.message}</p>{/if}
  {#if notes.length > 0}
    {@const joined = notes.map((note) => note.text).join(' ')}
    <p class="pad note c-warn" role="status" title={joined}>{joined}</p>
  {/if}
  {#if marked === null && olderLines !== null}<p class="pad note c-warn" role="status">{words.lineGone}</p>{/if}
  {#if lines.length > 0}
    {#key filter}<LogLines
        {lines}
        {marked}
        name={words.of(shownNode)}
        completeFrom={olderLines === null ? completeFrom : null}
        onFollow={() => (logsState.targetQuote = null)}
      />{/key}
  {:else if logs === null}
    {#if error === null}<p class="pad sub">{words.loading}</p>{/if}
  {:else}
    <p class="pad sub">
      {isFiltered ? words.noMatch : noLinesText}
      {completeFrom === null ? '' : words.missing(formatTimeOfDay(completeFrom))}
    </p>
  {/if}
</div>

<style>
  .logs {
    display: flex;
    flex-direction: column;
    height: 100%;
    min-height: 0;
  }
  header {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px 8px;
    padding: 4px 16px;
    border-bottom: 1px solid var(--line);
    font-size: 12px;
  }
  select,
  input {
    height: 24px;
    max-width: 100%;
    padding: 0 4px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    font-size: 12px;
  }
  input {
    flex: 1 1 96px;
    min-width: 0;
    max-width: 280px;
    padding: 0 8px;
  }
  .pad {
    padding: 8px 16px;
  }
  .note {
    flex: none;
    padding-block: 4px;
    overflow: hidden;
    font-size: 12px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
