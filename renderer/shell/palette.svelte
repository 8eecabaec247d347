<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import type { PaletteAction } from '../lib/actions.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Dialog from '../parts/dialog.svelte';
  import Icon from '../parts/icon.svelte';
  import { getDefaultPaletteIndex, searchPaletteActions } from './find-actions.ts';

  /** The command palette: a search field above the matching actions, nodes and labs. */
  interface Props {
    /** The open lab, or null. */
    lab: string | null;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const shell = getShell();
  const id = $props.id();

  let query = $state('');
  /**
   * The id of the entry that the user has selected. It is not an index, because the entries change with the state of
   * the labs.
   */
  let selectedId = $state<string | null>(null);
  let searchInput = $state<HTMLInputElement | null>(null);

  const matches = $derived(searchPaletteActions(shell.actions.all, query, lab));
  /** The index of the entry that Enter runs, or -1 if there is none. */
  const activeIndex = $derived(
    selectedId === null
      ? (getDefaultPaletteIndex(matches, lab) ?? -1)
      : matches.findIndex(({ action }) => action.id === selectedId),
  );
  const activeMatch = $derived(matches[activeIndex]);
  /**
   * Whether Enter runs nothing. No entry is active by default if the best match would change a lab other than the open
   * one.
   */
  const isBestMatchInOtherLab = $derived(activeMatch === undefined && matches.length > 0 && selectedId === null);

  function run(action: PaletteAction): void {
    if (action.unavailableReason !== undefined) return;
    onClose();
    action.run();
  }

  function onkeydown(event: KeyboardEvent): void {
    const lastIndex = matches.length - 1;
    const entriesPerPage = 8;
    const targetIndexByKey: Record<string, number> = {
      ArrowDown: activeIndex >= lastIndex ? 0 : activeIndex + 1,
      ArrowUp: activeIndex <= 0 ? lastIndex : activeIndex - 1,
      PageDown: Math.min(lastIndex, activeIndex + entriesPerPage),
      PageUp: Math.max(0, activeIndex - entriesPerPage),
    };
    const targetIndex = targetIndexByKey[event.key];
    if (targetIndex !== undefined) {
      event.preventDefault();
      selectedId = matches[targetIndex]?.action.id ?? null;
      document.getElementById(`${id}-${activeIndex}`)?.scrollIntoView({ block: 'nearest' });
    } else if (event.key === 'Enter' && activeMatch !== undefined) {
      event.preventDefault();
      run(activeMatch.action);
    }
  }
</script>

<Dialog open title={words.palette.title} width={600} {onClose} focus={() => searchInput}>
  <div class="palette">
    <div class="search-row">
      <Icon icon={Search} />
      <input
        bind:this={searchInput}
        bind:value={query}
        oninput={() => (selectedId = null)}
        {onkeydown}
        role="combobox"
        aria-expanded="true"
        aria-controls="{id}-list"
        aria-activedescendant={activeMatch === undefined ? undefined : `${id}-${activeIndex}`}
        aria-autocomplete="list"
        aria-label={words.palette.placeholder}
        placeholder={words.palette.placeholder}
        autocomplete="off"
        spellcheck="false"
      />
    </div>
    <ul id="{id}-list" role="listbox" aria-label={words.palette.title}>
      {#each matches as { action, matchedIndices }, index (index)}
        {@const startsGroup = matches[index - 1]?.action.group !== action.group}
        <!-- The focus stays in the field, which handles all keys. -->
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li
          id="{id}-{index}"
          role="option"
          aria-selected={index === activeIndex}
          aria-disabled={action.unavailableReason !== undefined}
          onclick={() => run(action)}
          onpointermove={() => (selectedId = action.id)}
        >
          <span class="grow cut" title={action.title}>
            {#each action.title as letter, letterIndex (letterIndex)}{#if matchedIndices.includes(letterIndex)}<b>
                  {letter}
                </b>{:else}{letter}{/if}{/each}
          </span>
          {#if action.unavailableReason}<span class="dim t12">{action.unavailableReason}</span>{/if}
          {#if action.keyboardShortcuts}<kbd>{action.keyboardShortcuts}</kbd>{/if}
          <span class="group">{startsGroup ? action.group : ''}</span>
        </li>
      {/each}
    </ul>
    {#if matches.length === 0}<p class="none dim">{words.palette.noResults(query)}</p>{/if}
    <p class="hint dim t11">
      {isBestMatchInOtherLab ? words.palette.otherLabHint : words.palette.keyboardHint}<span
        class="unseen"
        role="status"
      >
        {words.palette.matchCount(matches.length)}
      </span>
    </p>
  </div>
</Dialog>

<style>
  .search-row {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 36px;
    padding: 0 10px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    color: var(--ink-3);
  }
  .search-row:focus-within {
    border-color: var(--accent);
    outline: 1px solid var(--accent);
  }
  input {
    flex: 1;
    min-width: 0;
    border: 0;
    outline: none;
    background: none;
    color: var(--ink);
    font: var(--regular) var(--t-15) var(--sans);
  }
  ul {
    height: min(360px, 48vh);
    margin: 8px -8px 0;
    overflow: auto;
  }
  li {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 32px;
    padding: 0 8px;
    border-radius: var(--r-4);
    cursor: pointer;
  }
  li[aria-selected='true'] {
    background: var(--accent-soft);
  }
  li[aria-disabled='true'] {
    color: var(--ink-3);
    cursor: default;
  }
  li b {
    color: var(--accent);
  }
  .group {
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  .none {
    position: absolute;
    padding: 8px 0;
    margin-top: -340px;
  }
  .hint {
    margin-top: 6px;
  }
</style>
