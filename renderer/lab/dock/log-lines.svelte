<script lang="ts">
  import { onMount, tick, untrack } from 'svelte';
  import type { LogLine } from '../../../shared/model/logs.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Button from '../../parts/button.svelte';
  import { dockWords } from './words.ts';

  /**
   * The scrolling list of log lines in the dock's Logs tab. It is in one of two modes:
   * - *Following*: it scrolls to each new line.
   * - *Frozen*: it ignores new lines, so that the text does not move while it is read. It freezes when the user scrolls
   *   up, and starts frozen if a line is marked.
   * Only a window of the lines is drawn: the last `maxShownLines` before the `hiddenLaterCount` newest ones. The
   * buttons Earlier and Later widen that window.
   */
  interface Props {
    /** The lines, oldest first. */
    lines: readonly LogLine[];
    ariaLabel: string;
    /** If earlier lines are missing, the time from which the list is complete; otherwise null. */
    completeFromMs: number | null;
    /** The line to highlight and scroll to, instead of following the newest. */
    markedLine: LogLine | null;
    /** Called when the user clicks the button that goes to the newest line, so that the parent clears the mark. */
    onFollow: () => void;
  }
  let { lines, ariaLabel, completeFromMs, markedLine, onFollow }: Props = $props();

  /** The number of lines that are drawn at first, and that each click on Earlier or Later adds. */
  const pageSize = 300;
  const words = dockWords.log;
  let list = $state<HTMLElement | null>(null);
  let maxShownLines = $state(pageSize);
  // The marked line only decides where the list starts, so later changes of the props are not tracked.
  const markedIndex = untrack(() => (markedLine === null ? -1 : lines.indexOf(markedLine)));
  const startsAtMarkedLine = markedIndex !== -1;
  /** The lines as they were when the list froze. Null while following. */
  let frozenLines = $state.raw<readonly LogLine[] | null>(startsAtMarkedLine ? untrack(() => lines) : null);
  /**
   * The number of newest lines that are not drawn. It is 0 unless a line is marked: the window then ends half a page
   * after that line.
   */
  let hiddenLaterCount = $state(
    startsAtMarkedLine ? Math.max(0, untrack(() => lines.length) - markedIndex - pageSize / 2) : 0,
  );

  const linesUpToWindowEnd = $derived(
    frozenLines === null ? lines : frozenLines.slice(0, frozenLines.length - hiddenLaterCount),
  );
  const shownLines = $derived(linesUpToWindowEnd.slice(-maxShownLines));
  const nodeColumnChars = $derived(Math.max(...shownLines.map(({ node }) => node.length)));
  const fileColumnChars = $derived(Math.max(...shownLines.map(({ file }) => file.length)));

  function scrollToEndIfFollowing(): void {
    if (frozenLines === null) list?.scrollTo({ top: list.scrollHeight });
  }
  $effect(() => {
    void shownLines; // Runs again whenever the lines change.
    scrollToEndIfFollowing();
  });
  $effect(() => {
    const resizeObserver = new ResizeObserver(scrollToEndIfFollowing);
    if (list !== null) resizeObserver.observe(list);
    return () => resizeObserver.disconnect();
  });

  onMount(() => {
    const line = list?.querySelector<HTMLElement>('.marked');
    if (line === null || line === undefined) return;
    // Use `scrollTo`, because `scrollIntoView` would also scroll the page around the list.
    list?.scrollTo({ top: line.offsetTop - Math.max(0, list.clientHeight - line.offsetHeight) / 2 });
  });

  let lastScrollTop = 0;
  function onScroll({
    currentTarget: { scrollTop, scrollHeight, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }): void {
    // While a line is marked, only the button resumes following, and scrolling to the end does not.
    if (startsAtMarkedLine) return;
    const isAtEnd = scrollHeight - scrollTop - clientHeight < 8;
    const hasScrolledUp = scrollTop < lastScrollTop;
    if (isAtEnd) frozenLines = null;
    else if (hasScrolledUp) frozenLines ??= lines;
    lastScrollTop = scrollTop;
  }

  /** Draws one more page at the top, without moving the lines that are in view. */
  async function showEarlier(): Promise<void> {
    const distanceFromEnd = (list?.scrollHeight ?? 0) - (list?.scrollTop ?? 0);
    frozenLines ??= lines;
    maxShownLines += pageSize;
    await tick();
    list?.scrollTo({ top: list.scrollHeight - distanceFromEnd });
    list?.focus();
  }

  function showLater(): void {
    const addedCount = Math.min(pageSize, hiddenLaterCount);
    hiddenLaterCount -= addedCount;
    maxShownLines += addedCount;
    list?.focus();
  }

  function resumeFollowing(): void {
    onFollow();
    frozenLines = null;
    hiddenLaterCount = 0;
    maxShownLines = pageSize;
    list?.focus();
  }

  const formatTime = (at: number) => `${formatTimeOfDay(at)}.${String(at % 1000).padStart(3, '0')}`;
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div
  bind:this={list}
  class="lines"
  style="--node:{nodeColumnChars}ch; --file:{fileColumnChars}ch"
  role="log"
  aria-live="off"
  aria-label={ariaLabel}
  tabindex="0"
  onscroll={onScroll}
>
  {#if linesUpToWindowEnd.length > maxShownLines}
    <Button small onclick={() => void showEarlier()}>
      {words.showEarlierLines(linesUpToWindowEnd.length - maxShownLines)}
    </Button>
  {:else if completeFromMs !== null}<p class="sub">{words.linesOmitted(formatTimeOfDay(completeFromMs))}</p>{/if}
  {#each shownLines as line (line)}
    <div class="line {line.level}" class:marked={line === markedLine} aria-current={line === markedLine || undefined}>
      <span class="time">{line.untimed ? '' : formatTime(line.at)}</span>
      <span class="node">{line.node}</span>
      <span class="file">{line.file}</span>
      <span class="text">{line.text}</span>
    </div>
  {/each}
  {#if hiddenLaterCount > 0}<Button small onclick={showLater}>{words.showLaterLines(hiddenLaterCount)}</Button>{/if}
</div>
{#if frozenLines !== null}
  <footer><Button small onclick={resumeFollowing}>{words.goToNewest}</Button></footer>
{/if}

<style>
  .lines {
    position: relative;
    flex: 1;
    min-height: 0;
    padding: 8px 16px;
    overflow: auto;
    overflow-anchor: none;
    scrollbar-width: thin;
    color: var(--term-ink);
    font: 12px/16px var(--mono);
  }
  .line {
    display: flex;
    flex-wrap: wrap;
    column-gap: 1.5ch;
  }
  .marked {
    margin-inline: -16px;
    padding-inline: 16px;
    background: var(--accent-soft);
    box-shadow: inset 4px 0 0 var(--accent);
  }
  .marked .time,
  .marked .file {
    color: var(--ink-2);
  }
  .time {
    width: 12ch;
    color: var(--ink-3);
  }
  .node {
    width: var(--node);
    white-space: nowrap;
  }
  .file {
    width: var(--file);
    color: var(--ink-3);
    white-space: nowrap;
  }
  .text {
    flex: 1 1 40ch;
    min-width: 0;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    tab-size: 2;
  }
  .debug .text {
    color: var(--ink-3);
  }
  .warning .text {
    color: var(--warn);
  }
  .error .text {
    color: var(--danger);
  }
  footer {
    padding: 4px 16px;
    border-top: 1px solid var(--line);
  }
</style>
