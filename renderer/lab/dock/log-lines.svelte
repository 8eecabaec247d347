<script lang="ts">
  import { onMount, tick, untrack } from 'svelte';
  import type { LogLine } from '../../../shared/model/logs.ts';
  import { clockTime } from '../../lib/format.ts';
  import Button from '../../parts/button.svelte';
  import { dockWords } from './words.ts';

  interface Props {
    /** Oldest first. */
    lines: readonly LogLine[];
    name: string;
    /** See `LogBatch`. */
    completeFrom: number | null;
    /** The line to begin at, instead of the newest. */
    marked: LogLine | null;
    onFollow: () => void;
  }
  let { lines, name, completeFrom, marked, onFollow }: Props = $props();

  /** Lines that are drawn at first, and that each click adds. */
  const page = 300;
  const words = dockWords.log;
  let list = $state<HTMLElement | null>(null);
  let most = $state(page);
  const markedAt = untrack(() => (marked === null ? -1 : lines.indexOf(marked)));
  /** The lines when the user scrolled up. They stay, so that the text does not move while it is read. */
  let held = $state.raw<readonly LogLine[] | null>(markedAt === -1 ? null : untrack(() => lines));
  /** Lines at the end that are not drawn, because the marked one is far before them. */
  let later = $state(markedAt === -1 ? 0 : Math.max(0, untrack(() => lines.length) - markedAt - page / 2));

  const all = $derived(held === null ? lines : held.slice(0, held.length - later));
  const shown = $derived(all.slice(-most));
  const nodeWidth = $derived(Math.max(...shown.map(({ node }) => node.length)));
  const fileWidth = $derived(Math.max(...shown.map(({ file }) => file.length)));

  const toEnd = () => held === null && list?.scrollTo({ top: list.scrollHeight });
  $effect(() => {
    void shown;
    toEnd();
  });
  $effect(() => {
    const sizes = new ResizeObserver(toEnd);
    if (list !== null) sizes.observe(list);
    return () => sizes.disconnect();
  });

  onMount(() => {
    const line = list?.querySelector<HTMLElement>('.marked');
    if (line === null || line === undefined) return;
    // `scrollIntoView` would also move the page around the list.
    list?.scrollTo({ top: line.offsetTop - Math.max(0, list.clientHeight - line.offsetHeight) / 2 });
  });

  let top = 0;
  function onScroll({
    currentTarget: { scrollTop, scrollHeight, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }): void {
    if (markedAt !== -1) return;
    if (scrollHeight - scrollTop - clientHeight < 8) held = null;
    else if (scrollTop < top) held ??= lines;
    top = scrollTop;
  }

  async function showEarlier(): Promise<void> {
    const below = (list?.scrollHeight ?? 0) - (list?.scrollTop ?? 0);
    held ??= lines;
    most += page;
    await tick();
    list?.scrollTo({ top: list.scrollHeight - below });
    list?.focus();
  }

  function showLater(): void {
    const more = Math.min(page, later);
    later -= more;
    most += more;
    list?.focus();
  }

  function follow(): void {
    onFollow();
    held = null;
    later = 0;
    most = page;
    list?.focus();
  }

  const timeOf = (at: number) => `${clockTime(at)}.${String(at % 1000).padStart(3, '0')}`;
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div
  bind:this={list}
  class="lines"
  style="--node:{nodeWidth}ch; --file:{fileWidth}ch"
  role="log"
  aria-live="off"
  aria-label={name}
  tabindex="0"
  onscroll={onScroll}
>
  {#if all.length > most}
    <Button small onclick={() => void showEarlier()}>{words.earlier(all.length - most)}</Button>
  {:else if completeFrom !== null}<p class="sub">{words.missing(clockTime(completeFrom))}</p>{/if}
  {#each shown as line (line)}
    <div class="line {line.level}" class:marked={line === marked} aria-current={line === marked || undefined}>
      <span class="time">{line.untimed ? '' : timeOf(line.at)}</span>
      <span class="node">{line.node}</span>
      <span class="file">{line.file}</span>
      <span class="text">{line.text}</span>
    </div>
  {/each}
  {#if later > 0}<Button small onclick={showLater}>{words.later(later)}</Button>{/if}
</div>
{#if held !== null}
  <footer><Button small onclick={follow}>{words.follow}</Button></footer>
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
