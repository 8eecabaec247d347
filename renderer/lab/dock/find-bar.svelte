<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import X from '@lucide/svelte/icons/x';
  import { onMount } from 'svelte';
  import { findShortcut } from '../../lib/keys.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import { matchColours } from './colours.ts';
  import { highlightLimit, type ShellSession } from './session.svelte.ts';
  import { dockWords } from './words.ts';

  /** The search bar over a terminal in the dock. It highlights the matches in the scrollback and steps through them. */
  interface Props {
    session: ShellSession;
    onClose: () => void;
  }
  let { session, onClose }: Props = $props();

  const words = dockWords.terminalSearch;
  const shell = getShell();
  let searchText = $state('');
  let field = $state<HTMLInputElement | null>(null);
  /**
   * The selected match and the number of matches. `index` is -1 if the selected match is not among the first
   * {@link highlightLimit}.
   */
  let matches = $state.raw<{ readonly index: number; readonly count: number } | null>(null);
  const statusText = $derived.by(() => {
    if (matches === null || searchText === '') return '';
    if (matches.count === 0) return words.noMatch;
    return matches.count >= highlightLimit
      ? words.tooManyMatches(highlightLimit)
      : words.matchPosition(matches.index + 1, matches.count);
  });

  onMount(() => {
    field?.focus();
    const resultsSubscription = session.search.onDidChangeResults(({ resultIndex: index, resultCount: count }) => {
      matches = { index, count };
    });
    return () => {
      resultsSubscription.dispose();
      session.search.clearDecorations();
    };
  });
  function find(direction: 'next' | 'previous', { incremental = false } = {}): void {
    if (searchText === '') return session.search.clearDecorations();
    const options = { decorations: matchColours[shell.theme.shown], incremental };
    if (direction === 'next') session.search.findNext(searchText, options);
    else session.search.findPrevious(searchText, options);
  }
  function onkeydown(event: KeyboardEvent): void {
    const shortcut = findShortcut('search', event);
    if (shortcut === 'close') onClose();
    else if (shortcut === 'match') find(event.shiftKey ? 'previous' : 'next');
    else if (findShortcut('terminal', event) === 'find') field?.select();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
</script>

<div class="find" role="search" aria-label={words.label(session.node)}>
  <input
    bind:this={field}
    bind:value={searchText}
    type="search"
    aria-label={words.label(session.node)}
    placeholder={words.placeholder}
    oninput={() => find('next', { incremental: true })}
    {onkeydown}
  />
  <span class="dim t12" role="status">{statusText}</span>
  <Button kind="quiet" small icon={ChevronUp} name={words.previous} onclick={() => find('previous')} />
  <Button kind="quiet" small icon={ChevronDown} name={words.next} onclick={() => find('next')} />
  <Button kind="quiet" small icon={X} name={words.close} onclick={onClose} />
</div>

<style>
  .find {
    position: absolute;
    right: 16px;
    top: 8px;
    max-width: calc(100% - 24px);
    z-index: 5;
    display: flex;
    align-items: center;
    gap: 4px;
    padding: 4px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-2);
  }
  span {
    min-width: 56px;
    text-align: center;
    white-space: nowrap;
  }
  input {
    min-width: 0;
    width: 180px;
    height: 24px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--sunken);
  }
</style>
