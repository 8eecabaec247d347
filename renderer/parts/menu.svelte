<script lang="ts" module>
  export type { MenuItem } from './kinds.ts';
</script>

<script lang="ts">
  import type { MenuEntry, MenuHead } from './kinds.ts';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { DropdownMenu } from 'bits-ui';
  import type { Snippet } from 'svelte';
  import { isLetter } from '../lib/letter.ts';
  import Icon from './icon.svelte';
  import Unbroken from './unbroken.svelte';

  interface Props {
    items: readonly MenuEntry[];
    /** Accessible name and tooltip of the button, e.g. `More about microovn-1`. */
    name: string;
    /** Content of the button. */
    trigger: Snippet;
    /** Class of the button: `quiet icon`, `plain`. */
    kind?: 'quiet' | 'plain';
    align?: 'start' | 'end';
    open?: boolean;
    head?: MenuHead | undefined;
    /** A letter closes the menu instead of selecting an item. For menus that open with a single key, because the user may be typing a text. */
    closesOnLetter?: boolean;
  }
  let {
    items,
    name,
    trigger,
    kind = 'quiet',
    align = 'end',
    open = $bindable(false),
    head,
    closesOnLetter = false,
  }: Props = $props();
  const id = $props.id();

  /** If one item has an icon, all leave room for one, so that their titles line up. */
  const hasIcons = (of: readonly MenuEntry[]): boolean => of.some((item) => 'icon' in item);

  function onkeydown(event: KeyboardEvent): void {
    if (!closesOnLetter || !isLetter(event)) return;
    event.preventDefault();
    open = false;
  }
</script>

{#snippet lines(of: readonly MenuEntry[])}
  {#each of as item (item.id)}
    {#if item.separator}<DropdownMenu.Separator class="menu-line" />{/if}
    {#if 'items' in item}
      <DropdownMenu.Sub>
        <DropdownMenu.SubTrigger class="menu-item" textValue={item.title}>
          {#if item.icon}<span class="at"><Icon icon={item.icon} /></span>{/if}
          <span class="words">{item.title}</span>
          <Icon icon={ChevronRight} size={14} />
        </DropdownMenu.SubTrigger>
        <DropdownMenu.Portal>
          <DropdownMenu.SubContent class="menu" sideOffset={4} collisionPadding={8} aria-label={item.title}>
            {@render lines(item.items)}
          </DropdownMenu.SubContent>
        </DropdownMenu.Portal>
      </DropdownMenu.Sub>
    {:else if item.checked !== undefined}
      <DropdownMenu.CheckboxItem
        class="menu-item"
        checked={item.checked}
        closeOnSelect={false}
        onCheckedChange={() => item.run()}
      >
        <span class="words">{item.title}</span><i class="switch" class:on={item.checked}></i>
      </DropdownMenu.CheckboxItem>
    {:else}
      <DropdownMenu.Item
        class="menu-item {item.danger ? 'danger' : ''}"
        disabled={item.disabled ?? false}
        textValue={item.title}
        onSelect={() => item.run()}
      >
        {#if hasIcons(of)}
          <span class="at"
            >{#if item.icon}<Icon icon={item.icon} />{/if}</span
          >
        {/if}
        <span class="words">
          <span>{item.title}</span>
          {#if item.note}<small>{item.note}</small>{/if}
          {#each item.lines ?? [] as line (line)}<code><Unbroken text={line} /></code>{/each}
        </span>
        {#if item.keys}<kbd>{item.keys}</kbd>{/if}
      </DropdownMenu.Item>
    {/if}
  {/each}
{/snippet}

<DropdownMenu.Root bind:open>
  <DropdownMenu.Trigger class="menu-button {kind}" aria-label={name} title={name}>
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
      aria-label={name}
      aria-describedby={head === undefined ? undefined : `${id}-head`}
    >
      {#if head !== undefined}
        <div class="head" id="{id}-head">
          <b>{head.title}</b>
          {#each head.lines as line (line)}<span>{line}</span>{/each}
        </div>
      {/if}
      {@render lines(items)}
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
  .switch {
    position: relative;
    flex: none;
    width: 28px;
    height: 16px;
    margin-top: 2px;
    border: 1px solid var(--edge);
    border-radius: 8px;
  }
  .switch::after {
    content: '';
    position: absolute;
    inset: 3px auto 3px 3px;
    width: 8px;
    border-radius: 50%;
    background: var(--edge);
    transition: transform var(--m-fast);
  }
  .switch.on {
    border-color: var(--accent);
    background: var(--accent);
  }
  .switch.on::after {
    background: var(--on-accent);
    transform: translateX(12px);
  }
  .at {
    width: 16px;
    padding-top: 2px;
  }
  .words {
    flex: 1;
    min-width: 0;
    display: grid;
  }
  small {
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  code {
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--mono);
    overflow-wrap: anywhere;
  }
</style>
