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
  // `targetQuote` is a warning's quote of a log line that the user asked to see, or null.
  const { node, file, minLevel: level, searchText: text, targetQuote } = $derived(logsState);
  let loadedLogs = $state.raw<LogBatch | null>(null);
  let error = $state.raw<WireError | null>(null);

  const createdAt = $derived(lab.liveView?.createdAt);
  $effect(() => {
    // Resubscribe if the creation time changes, because a walkthrough can replace the lab with one of the same name.
    void createdAt;
    let joinedBatches: LogBatch | null = null;
    const onBatch = (batch: LogBatch) => {
      joinedBatches = joinedBatches === null ? batch : joinLogs(joinedBatches, batch);
      loadedLogs = joinedBatches;
      error = null;
    };
    return lab.client.subscribe('logs', { lab: lab.name }, onBatch, (subscriptionError) => (error = subscriptionError));
  });

  /**
   * The older lines of the quoted line's log file. They are only fetched if the quoted line is too old to be in
   * `loadedLogs`, and are null until then.
   */
  let olderLines = $state.raw<readonly LogLine[] | null>(null);
  const isQuotedLineTooOld = $derived(
    loadedLogs !== null && targetQuote !== null && findQuotedLine(loadedLogs.lines, targetQuote) === null,
  );
  // Fetches the older lines: requests a long history of the quoted node's logs, and keeps the lines that precede the
  // loaded ones.
  $effect(() => {
    olderLines = null;
    if (!isQuotedLineTooOld || targetQuote === null) return;
    const quotedFileFilter = { node: targetQuote.node, file: targetQuote.log?.file ?? null };
    const onBatch = (batch: LogBatch) => {
      const [oldestLoadedLine] = filterLogs(loadedLogs?.lines ?? [], quotedFileFilter);
      olderLines ??= filterLogs(batch.lines, quotedFileFilter).filter(
        ({ at }) => at < (oldestLoadedLine?.at ?? Infinity),
      );
      // Only the first batch is needed.
      queueMicrotask(() => unsubscribe());
    };
    const input = { lab: lab.name, node: targetQuote.node, long: true };
    const unsubscribe = untrack(() => lab.client.subscribe('logs', input, onBatch, () => (olderLines ??= [])));
    return unsubscribe;
  });
  const allLines = $derived(
    olderLines === null ? (loadedLogs?.lines ?? []) : sortLogLines([...olderLines, ...(loadedLogs?.lines ?? [])]),
  );
  const quotedLine = $derived(targetQuote === null ? null : findQuotedLine(allLines, targetQuote));

  // The nodes in the filter include removed nodes whose lines remain.
  const nodeChoices = $derived([
    ...new Set([
      ...[...(lab.liveView?.nodes ?? []), ...(lab.liveView?.clients ?? [])].map(({ name }) => name),
      ...(loadedLogs?.lines ?? []).map((line) => line.node),
    ]),
  ]);
  const shownNode = $derived(node !== null && nodeChoices.includes(node) ? node : null);
  /**
   * The time at which the lines end while a past view is shown, or else null. It is extended to include the quoted
   * line.
   */
  const endTime = $derived(
    lab.pastViews.shownTime === null ? null : Math.max(lab.pastViews.shownTime, quotedLine?.at ?? 0),
  );
  // The quote and its line filter nothing. They are included so that `{#key filter}` also resets the list when they
  // change.
  const filter = $derived({ node: shownNode, file, level, text, until: endTime, targetQuote, quotedLine });
  const shownLines = $derived(filterLogs(allLines, filter));
  /** The backend's remarks on the logs: those about the shown node, and all failures. */
  const notes = $derived((loadedLogs?.notes ?? []).filter((note) => note.node === shownNode || note.failed));
  const isQuotedLineGone = $derived(quotedLine === null && olderLines !== null);
  const isFiltered = $derived(shownNode !== null || file !== null || level !== 'debug' || text.trim() !== '');
  /** If old lines were dropped because a log was too long, the time from which none are missing. */
  const completeFrom = $derived(loadedLogs?.completeFrom ?? null);
  const noLinesText = $derived(endTime === null ? words.nothingLogged : words.nothingLoggedBefore);
</script>

<div class="logs">
  <header>
    <select aria-label={words.node} bind:value={() => shownNode, (name) => (logsState.node = name)}>
      <option value={null}>{words.allNodes}</option>
      {#each nodeChoices as name (name)}<option value={name}>{name}</option>{/each}
    </select>
    <select aria-label={words.file} bind:value={logsState.file}>
      <option value={null}>{words.allFiles}</option>
      {#each loadedLogs?.files ?? [] as name (name)}<option value={name}>{name}</option>{/each}
    </select>
    <select aria-label={words.level} bind:value={logsState.minLevel}>
      {#each Object.entries(words.levels) as [value, title] (value)}<option {value}>{title}</option>{/each}
    </select>
    <input
      type="search"
      aria-label={words.filter}
      placeholder={words.filter}
      spellcheck="false"
      bind:value={logsState.searchText}
    />
    {#if endTime !== null}<span class="c-warn">{words.until(formatTimeOfDay(endTime))}</span>{/if}
  </header>
  {#if error !== null}<p class="pad c-danger">{error.message}</p>{/if}
  {#if notes.length > 0}
    {@const notesText = notes.map((note) => note.text).join(' ')}
    <p class="pad note c-warn" role="status" title={notesText}>{notesText}</p>
  {/if}
  {#if isQuotedLineGone}<p class="pad note c-warn" role="status">{words.lineGone}</p>{/if}
  {#if shownLines.length > 0}
    {#key filter}<LogLines
        lines={shownLines}
        markedLine={quotedLine}
        ariaLabel={words.title(shownNode)}
        completeFromMs={olderLines === null ? completeFrom : null}
        onFollow={() => (logsState.targetQuote = null)}
      />{/key}
  {:else if loadedLogs === null}
    {#if error === null}<p class="pad sub">{words.loading}</p>{/if}
  {:else}
    <p class="pad sub">
      {isFiltered ? words.noMatch : noLinesText}
      {completeFrom === null ? '' : words.linesOmitted(formatTimeOfDay(completeFrom))}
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
