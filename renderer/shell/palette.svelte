<script lang="ts">
  import Search from '@lucide/svelte/icons/search';
  import type { Action } from '../lib/actions.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Dialog from '../parts/dialog.svelte';
  import Icon from '../parts/icon.svelte';
  import { defaultOf, findActions } from './find-actions.ts';

  interface Props {
    /** The open lab, or null. */
    lab: string | null;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const shell = getShell();
  const id = $props.id();

  let query = $state('');
  /** Id of the entry that the user has selected. Its place can change, because entries follow the state of the labs. */
  let selected = $state<string | null>(null);
  let field = $state<HTMLInputElement | null>(null);

  const found = $derived(findActions(shell.actions.all, query, lab));
  /** Index of the entry that Enter runs; -1 if there is none. */
  const chosen = $derived(
    selected === null ? (defaultOf(found, lab) ?? -1) : found.findIndex(({ action }) => action.id === selected),
  );
  const current = $derived(found[chosen]);

  function run(action: Action): void {
    if (action.unavailable !== undefined) return;
    onClose();
    action.run();
  }

  function onkeydown(event: KeyboardEvent): void {
    const last = found.length - 1;
    const moves: Record<string, number> = {
      ArrowDown: chosen >= last ? 0 : chosen + 1,
      ArrowUp: chosen <= 0 ? last : chosen - 1,
      PageDown: Math.min(last, chosen + 8),
      PageUp: Math.max(0, chosen - 8),
    };
    const next = moves[event.key];
    if (next !== undefined) {
      event.preventDefault();
      selected = found[next]?.action.id ?? null;
      document.getElementById(`${id}-${chosen}`)?.scrollIntoView({ block: 'nearest' });
    } else if (event.key === 'Enter' && !event.isComposing && current !== undefined) {
      event.preventDefault();
      run(current.action);
    }
  }
</script>

<Dialog open title={words.palette.title} width={600} {onClose} focus={() => field}>
  <div class="palette">
    <div class="ask">
      <Icon icon={Search} />
      <input
        bind:this={field}
        bind:value={query}
        oninput={() => (selected = null)}
        {onkeydown}
        role="combobox"
        aria-expanded="true"
        aria-controls="{id}-list"
        aria-activedescendant={current === undefined ? undefined : `${id}-${chosen}`}
        aria-autocomplete="list"
        aria-label={words.palette.placeholder}
        placeholder={words.palette.placeholder}
        autocomplete="off"
        spellcheck="false"
      />
    </div>
    <ul id="{id}-list" role="listbox" aria-label={words.palette.title}>
      {#each found as { action, at }, index (index)}
        <!-- The focus stays in the field, which handles all keys. -->
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li
          id="{id}-{index}"
          role="option"
          aria-selected={index === chosen}
          aria-disabled={action.unavailable !== undefined}
          onclick={() => run(action)}
          onpointermove={() => (selected = action.id)}
        >
          <span class="grow cut" title={action.title}>
            {#each action.title as letter, place (place)}{#if at.includes(place)}<b>
                  {letter}
                </b>{:else}{letter}{/if}{/each}
          </span>
          {#if action.unavailable}<span class="dim t12">{action.unavailable}</span>{/if}
          {#if action.keys}<kbd>{action.keys}</kbd>{/if}
          <span class="group">{found[index - 1]?.action.group === action.group ? '' : action.group}</span>
        </li>
      {/each}
    </ul>
    {#if found.length === 0}<p class="none dim">{words.palette.none(query)}</p>{/if}
    <p class="hint dim t11">
      {current === undefined && found.length > 0 && selected === null
        ? words.palette.otherLab
        : words.palette.hint}<span class="unseen" role="status">{words.palette.count(found.length)}</span>
    </p>
  </div>
</Dialog>

<style>
  .ask {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 36px;
    padding: 0 10px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    color: var(--ink-3);
  }
  .ask:focus-within {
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
