<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import { DropdownMenu } from 'bits-ui';
  import Icon from './icon.svelte';
  import type { MenuEntry } from './kinds.ts';
  import Unbroken from './unbroken.svelte';

  /** The entries of a dropdown menu: items, toggles and nested submenus. */
  interface Props {
    items: readonly MenuEntry[];
  }
  let { items }: Props = $props();

  /** If one item has an icon, all leave room for one, so that their titles line up. */
  const hasIcons = (entries: readonly MenuEntry[]): boolean => entries.some((item) => 'icon' in item);
</script>

{#snippet entryList(entries: readonly MenuEntry[])}
  {#each entries as item (item.id)}
    {#if item.hasSeparatorAbove}<DropdownMenu.Separator class="menu-line" />{/if}
    {#if 'items' in item}
      <DropdownMenu.Sub>
        <DropdownMenu.SubTrigger class="menu-item" textValue={item.title}>
          {#if item.icon}<span class="at"><Icon icon={item.icon} /></span>{/if}
          <span class="words">{item.title}</span>
          <Icon icon={ChevronRight} size={14} />
        </DropdownMenu.SubTrigger>
        <DropdownMenu.Portal>
          <DropdownMenu.SubContent class="menu" sideOffset={4} collisionPadding={8} aria-label={item.title}>
            {@render entryList(item.items)}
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
        {#if hasIcons(entries)}
          <span class="at">
            {#if item.icon}<Icon icon={item.icon} />{/if}
          </span>
        {/if}
        <span class="words">
          <span>{item.title}</span>
          {#if item.note}<small>{item.note}</small>{/if}
          {#each item.commandLines ?? [] as line (line)}<code><Unbroken text={line} /></code>{/each}
        </span>
        {#if item.shortcut}<kbd>{item.shortcut}</kbd>{/if}
      </DropdownMenu.Item>
    {/if}
  {/each}
{/snippet}

{@render entryList(items)}

<style>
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
