<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import { toWireError, type WireError } from '../../../shared/errors.ts';
  import type { LabHistory } from '../../../shared/model/history.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import HistoryEntry from './history-entry.svelte';
  import { dockWords } from './words.ts';

  // The dock's command history tab. It lists the commands that Quorate has run on the lab or, if none are recorded,
  // shows the script that builds the lab. A button copies that script.
  const words = dockWords.commands;
  const lab = getLab();
  const shell = getShell();

  let history = $state.raw<LabHistory | null>(null);
  let script = $state.raw<string | null>(null);
  let scriptError = $state.raw<WireError | null>(null);
  /** The script as it was last copied to the clipboard. */
  let copiedScript = $state<string | null>(null);

  $effect(() => lab.client.subscribe('history', { lab: lab.name }, (value) => (history = value)));
  const nodeCount = $derived(lab.liveView?.nodes.length ?? 0);
  $effect(() => {
    // The script changes when a node is added or removed.
    if (nodeCount > 0) void loadScript();
  });
  async function loadScript(): Promise<void> {
    try {
      script = (await lab.client.call('lab.script', { lab: lab.name })).script;
      scriptError = null;
    } catch (thrown) {
      scriptError = toWireError(thrown);
    }
  }
  async function copyScript(): Promise<void> {
    if (script === null) return;
    const wasCopied = await navigator.clipboard.writeText(script).then(
      () => true,
      () => false,
    );
    if (wasCopied) copiedScript = script;
    else shell.toasts.show({ mark: 'warn', title: words.clipboardWriteDenied });
  }

  const entries = $derived(history?.entries ?? []);
  const title = $derived.by(() => {
    if (history === null || lab.liveView?.concealed === true) return '';
    if (entries.length === 0) return words.nothingRecordedNote;
    return entries.some(({ kind }) => kind === 'deploy') ? words.completeHistoryNote : words.deployNotRecordedNote;
  });

  /** An attachment that keeps the list scrolled to the newest entry, unless the user has scrolled up. */
  function followEnd(list: HTMLElement): () => void {
    let scrollState = { top: 0, isFollowing: true };
    const onScroll = () => {
      // New entries also move the list away from its end, so only scrolling up stops the following.
      const isAtEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 8;
      const hasScrolledUp = list.scrollTop < scrollState.top;
      scrollState = { top: list.scrollTop, isFollowing: isAtEnd || (scrollState.isFollowing && !hasScrolledUp) };
    };
    const observer = new ResizeObserver(() => {
      if (scrollState.isFollowing) list.scrollTo({ top: list.scrollHeight });
    });
    for (const part of [list, ...list.children]) observer.observe(part);
    list.addEventListener('scroll', onScroll);
    return () => observer.disconnect();
  }
</script>

<div class="history">
  <header>
    <span class="sub t12 cut" {title}>{title}</span>
    <span class="right">
      <Button small icon={Copy} disabled={script === null} onclick={() => void copyScript()}>
        {script !== null && copiedScript === script ? words.copied : words.copyDeployScript}
      </Button>
    </span>
  </header>
  {#if history?.error !== undefined}<p class="pad t12 c-danger" role="alert">{history.error.message}</p>{/if}
  {#if entries.length > 0}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div class="entries" role="group" tabindex="0" aria-label={title} {@attach followEnd}>
      <ol>
        {#each entries as entry (entry.id)}<HistoryEntry {entry} />{/each}
      </ol>
    </div>
  {:else if history !== null && script !== null}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre role="group" tabindex="0" aria-label={words.script}>{script}</pre>
  {:else}
    <p class="sub pad">{scriptError?.message ?? words.loading}</p>
  {/if}
</div>

<style>
  .history {
    display: flex;
    flex-direction: column;
    height: 100%;
    min-height: 0;
  }
  header {
    display: flex;
    align-items: center;
    gap: 12px;
    padding: 4px 16px;
    border-bottom: 1px solid var(--line);
  }
  .entries,
  pre {
    flex: 1;
    min-height: 0;
    margin: 0;
    overflow: auto;
    scrollbar-width: thin;
  }
  pre,
  .pad {
    padding: 8px 16px;
  }
  pre {
    font: 12px/18px var(--mono);
    color: var(--term-ink);
  }
</style>
