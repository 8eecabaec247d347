<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import { findShortcut } from '../../lib/keys.ts';
  import Icon from '../../parts/icon.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getNetwork } from './network-state.svelte.ts';
  import { networkWords } from './words.ts';

  // The search field of the Network view. It finds objects by name or address, and Enter steps through the matches.
  const lab = getLab();
  const network = getNetwork();
  const words = networkWords.search;
  const selectedIndex = $derived(network.searchResults.indexOf(lab.selectedObjectId ?? ''));

  function onkeydown(event: KeyboardEvent): void {
    const { searchResults: matches } = network;
    const shortcut = findShortcut('search', event);
    if (shortcut === null) return;
    event.preventDefault();
    if (shortcut === 'close') network.searchQuery = '';
    // Both directions wrap around: an index of -1 is the last match.
    const previousIndex = Math.max(selectedIndex, 0) - 1;
    const nextIndex = (selectedIndex + 1) % matches.length;
    const match = matches.at(event.shiftKey ? previousIndex : nextIndex);
    if (shortcut === 'match' && match !== undefined) network.select(match);
  }
</script>

<label class="search">
  <Icon icon={Search} size={14} />
  <input
    aria-label={words.name}
    placeholder={words.placeholder}
    spellcheck="false"
    bind:value={network.searchQuery}
    {onkeydown}
  />
  <small aria-live="polite">
    {network.searchQuery.trim() === '' ? '' : words.matchPosition(selectedIndex + 1, network.searchResults.length)}
  </small>
</label>

<style>
  .search {
    position: absolute;
    right: 40px;
    top: 8px;
    z-index: 6;
    display: flex;
    gap: 6px;
    align-items: center;
    /* Limit the width, because the time of a past view is shown in the middle. */
    width: clamp(120px, 50cqw - 190px, 240px);
    height: 28px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink-3);
  }
  .search:focus-within {
    outline: 2px solid var(--accent);
    outline-offset: 1px;
  }
  input {
    flex: 1;
    min-width: 0;
    padding: 0;
    border: 0;
    outline: none;
    background: none;
    color: var(--ink);
    font-size: 12px;
  }
  small {
    font: var(--t-11) var(--sans);
    white-space: nowrap;
  }
</style>
