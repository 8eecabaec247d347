<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import Lock from '@lucide/svelte/icons/lock';
  import Zap from '@lucide/svelte/icons/zap';
  import { DropdownMenu } from 'bits-ui';
  import { tick } from 'svelte';
  import { isPrintableKey } from '../../lib/key-press.ts';
  import Icon from '../../parts/icon.svelte';
  import Mark from '../../parts/mark.svelte';
  import MenuEntries from '../../parts/menu-entries.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';
  import BreakNodes from './break-nodes.svelte';
  import type { BreakRow } from './break-row.ts';
  import type { BreakState } from './break-state.svelte.ts';

  /**
   * The Break menu in the top bar. It lists the faults that can be injected into a node or zone and its links, each
   * with a forecast, and explains the highlighted fault at the bottom.
   */
  interface Props {
    breakState: BreakState;
  }
  let { breakState }: Props = $props();

  const words = labWords.break;
  const id = $props.id();
  let highlightedId = $state<string | null>(null);
  const rows = $derived(breakState.isOpen ? breakState.rows : { node: [], links: [] });
  let menu = $state<HTMLElement | null>(null);
  const zone = $derived(breakState.chosenZone);
  const allRows = $derived([...rows.node, ...rows.links]);
  const explainedRow = $derived(allRows.find((row) => row.id === highlightedId) ?? allRows[0]);

  /** The element that had the focus before the menu opened, e.g. the node on which B was pressed. */
  let previouslyFocused: Element | null = null;

  /**
   * If a node had the focus before the menu opened, focuses it again. Otherwise the menu's button gets the focus by
   * default.
   */
  function onCloseAutoFocus(event: Event): void {
    const element = previouslyFocused;
    previouslyFocused = null;
    if (!(element instanceof HTMLElement && element.matches('[data-node]') && element.isConnected)) return;
    event.preventDefault();
    element.focus();
  }

  /** A zone has fewer rows than a node, so the row that had the focus may be gone. */
  async function keepFocusInMenu(): Promise<void> {
    await tick();
    if (menu?.querySelector(':focus') === null) menu.querySelector<HTMLElement>('.menu-item')?.focus();
  }

  function onkeydowncapture(event: KeyboardEvent): void {
    const direction = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    const isOnSubmenuTrigger = event.target instanceof Element && event.target.hasAttribute('aria-haspopup');
    // The key B opens this menu, so the user may really be typing text meant for a terminal. Any further character
    // therefore closes the menu.
    if (isPrintableKey(event) || event.key === ' ') breakState.close();
    else if (direction === undefined || isOnSubmenuTrigger) return;
    else {
      breakState.chooseNeighbour(direction);
      void keepFocusInMenu();
    }
    event.preventDefault();
    event.stopPropagation();
  }
</script>

{#snippet rowContent({ title, icon, outlook, isDisabled }: BreakRow)}
  <span class="icon" class:disabled={isDisabled}><Icon {icon} /></span>
  <span class="fault-title">{title}</span>
  <span class="outlook">
    {#if isDisabled}<Icon icon={Lock} size={14} />{:else if outlook.mark === undefined}<Icon
        icon={ChevronRight}
        size={14}
      />{:else}<Mark kind={outlook.mark} size={14} />{/if}
    <span>
      {outlook.text}{#if outlook.note !== undefined}<span class="dim">; {outlook.note}</span>{/if}
    </span>
  </span>
{/snippet}

{#snippet group(title: string, groupRows: readonly BreakRow[], { isFirst }: { isFirst: boolean })}
  {#if groupRows.length > 0}
    <DropdownMenu.Group aria-label={title}>
      <div class="column-headings" aria-hidden="true">
        <span>{title}</span>{#if isFirst}<span>{words.forecast}</span>{/if}
      </div>
      {#each groupRows as row (row.id)}
        {@const itemProps = {
          class: 'menu-item',
          'aria-describedby': `${id}-details`,
          onfocus: () => (highlightedId = row.id),
          // A disabled row gets no focus, but is explained too.
          onpointerenter: () => (highlightedId = row.id),
        }}
        {#if 'items' in row}
          <DropdownMenu.Sub>
            <DropdownMenu.SubTrigger {...itemProps}>{@render rowContent(row)}</DropdownMenu.SubTrigger>
            <DropdownMenu.Portal>
              <DropdownMenu.SubContent class="menu" sideOffset={4} collisionPadding={8} aria-label={row.title}>
                <MenuEntries items={row.items} />
              </DropdownMenu.SubContent>
            </DropdownMenu.Portal>
          </DropdownMenu.Sub>
        {:else}
          <DropdownMenu.Item {...itemProps} disabled={row.isDisabled === true} onSelect={() => row.run()}>
            {@render rowContent(row)}
          </DropdownMenu.Item>
        {/if}
      {/each}
    </DropdownMenu.Group>
  {/if}
{/snippet}

<DropdownMenu.Root bind:open={() => breakState.isOpen, (isOpen) => (isOpen ? breakState.open() : breakState.close())}>
  <DropdownMenu.Trigger
    class="menu-button plain"
    title="{words.menuName} (B)"
    disabled={breakState.chosenNode === null}
  >
    <Icon icon={Zap} />{words.menuName}<Icon icon={ChevronDown} size={14} />
  </DropdownMenu.Trigger>
  <DropdownMenu.Portal>
    <DropdownMenu.Content
      bind:ref={menu}
      class="menu break"
      align="end"
      sideOffset={6}
      collisionPadding={8}
      preventScroll={false}
      {onkeydowncapture}
      onOpenAutoFocus={() => (previouslyFocused ??= document.activeElement)}
      {onCloseAutoFocus}
      aria-label={labWords.node.breakMenuLabel(
        zone === null ? (breakState.chosenNode ?? '') : words.zone.label(zone.name),
      )}
    >
      <div class="header"><b aria-hidden="true">{words.menuName}</b><BreakNodes breaks={breakState} /></div>
      {@render group(zone === null ? words.node : words.zone.heading, rows.node, { isFirst: true })}
      {@render group(words.links, rows.links, { isFirst: rows.node.length === 0 })}
      <p class="details" id="{id}-details" aria-hidden="true">
        <Unbroken text={(explainedRow?.listDetails() ?? []).map((sentence) => `${sentence}.`).join(' ')} />
      </p>
    </DropdownMenu.Content>
  </DropdownMenu.Portal>
</DropdownMenu.Root>

<style>
  :global(.menu.break) {
    width: 584px;
    max-width: calc(100vw - 16px);
    padding: 0 6px;
    box-shadow: var(--e-3);
  }
  :global(.menu.break .menu-item) {
    padding: 5px 10px;
  }
  .header b {
    flex: none;
  }
  .header {
    display: flex;
    justify-content: space-between;
    align-items: center;
    gap: 12px;
    margin: 0 -6px;
    padding: 10px 16px;
    border-bottom: 1px solid var(--line);
  }
  .column-headings {
    display: flex;
    justify-content: space-between;
    padding: 12px 10px 4px;
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  .icon {
    padding-top: 2px;
    color: var(--ink-2);
  }
  .icon.disabled {
    color: inherit;
  }
  .fault-title {
    flex: 1;
  }
  .column-headings span + span,
  .outlook {
    flex: none;
    width: 356px;
  }
  .outlook {
    display: flex;
    align-items: center;
    gap: 6px;
    color: var(--ink-2);
    font-size: 12px;
  }
  .details {
    /* Reserve four lines, so that the menu keeps its size while the pointer moves. */
    min-height: 97px;
    margin: 8px -6px 0;
    padding: 12px 16px;
    border-top: 1px solid var(--line);
    background: var(--sunken);
    color: var(--ink-2);
    font-size: 12px;
    line-height: 18px;
  }
</style>
