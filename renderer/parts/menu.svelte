<script lang="ts" module>
  export type { MenuItem } from './kinds.ts';
</script>

<script lang="ts">
  import type { MenuEntry, MenuHead } from './kinds.ts';
  import { DropdownMenu } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { isPrintableKey } from '../lib/key-press.ts';
  import MenuEntries from './menu-entries.svelte';

  /** A button that opens a dropdown menu. */
  interface Props {
    items: readonly MenuEntry[];
    /** The accessible name and tooltip of the button, e.g. `More about microovn-1`. */
    label: string;
    /** The content of the button. */
    trigger: Snippet;
    /** The style of the button: `quiet` for an icon without a border, or `plain`. */
    kind?: 'quiet' | 'plain';
    align?: 'start' | 'end';
    open?: boolean;
    header?: MenuHead | undefined;
    /**
     * Whether typing a character closes the menu instead of selecting an item. Use it if a single key opens the menu,
     * since the user may have hit that key by accident while typing.
     */
    closesOnTyping?: boolean;
  }
  let {
    items,
    label,
    trigger,
    kind = 'quiet',
    align = 'end',
    open = $bindable(false),
    header,
    closesOnTyping = false,
  }: Props = $props();
  const id = $props.id();

  function onkeydown(event: KeyboardEvent): void {
    if (!closesOnTyping || !isPrintableKey(event)) return;
    event.preventDefault();
    open = false;
  }
</script>

<DropdownMenu.Root bind:open>
  <DropdownMenu.Trigger class="menu-button {kind}" aria-label={label} title={label}>
    {@render trigger()}
  </DropdownMenu.Trigger>
  <DropdownMenu.Portal>
    <DropdownMenu.Content
      class="menu"
      {align}
      sideOffset={4}
      collisionPadding={8}
      preventScroll={false}
      {onkeydown}
      aria-label={label}
      aria-describedby={header === undefined ? undefined : `${id}-head`}
    >
      {#if header !== undefined}
        <div class="head" id="{id}-head">
          <b>{header.title}</b>
          {#each header.sentences as line (line)}<span>{line}</span>{/each}
        </div>
      {/if}
      <MenuEntries {items} />
    </DropdownMenu.Content>
  </DropdownMenu.Portal>
</DropdownMenu.Root>

<style>
  :global(.menu-button) {
    display: inline-flex;
    align-items: center;
    justify-content: center;
    gap: 6px;
    height: 28px;
    min-width: 28px;
    padding: 0 6px;
    border: 1px solid transparent;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-2);
    cursor: pointer;
  }
  :global(.menu-button.plain) {
    padding: 0 10px;
    border-color: var(--line-2);
    background: var(--surface);
    color: var(--ink);
  }
  :global(.menu-button:hover),
  :global(.menu-button[data-state='open']) {
    background: var(--hover);
  }
  :global(.menu-button:disabled) {
    opacity: 0.5;
    cursor: default;
  }
  :global(.menu) {
    z-index: 50;
    min-width: 200px;
    max-width: 360px;
    overflow-wrap: anywhere;
    padding: 4px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-2);
    outline: none;
    max-height: var(--bits-dropdown-menu-content-available-height, calc(100vh - 64px));
    overflow-y: auto;
  }
  :global(.menu-item) {
    display: flex;
    align-items: flex-start;
    gap: 8px;
    min-height: 28px;
    padding: 4px 8px;
    border-radius: var(--r-4);
    cursor: pointer;
    outline: none;
  }
  :global(.menu-item > svg) {
    margin-top: 3px;
  }
  :global(.menu-item[data-highlighted]) {
    background: var(--hover);
  }
  :global(.menu-item[data-disabled]) {
    color: var(--ink-3);
    cursor: default;
  }
  :global(.menu-item.danger) {
    color: var(--danger);
  }
  :global(.menu-line) {
    height: 1px;
    margin: 4px 0;
    background: var(--line);
  }
  .head {
    display: grid;
    gap: 2px;
    padding: 4px 8px 8px;
    border-bottom: 1px solid var(--line);
    margin-bottom: 4px;
  }
  .head span {
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
</style>
