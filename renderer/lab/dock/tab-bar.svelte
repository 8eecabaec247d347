<script lang="ts">
  import ChartNoAxesGantt from '@lucide/svelte/icons/chart-no-axes-gantt';
  import FileText from '@lucide/svelte/icons/file-text';
  import List from '@lucide/svelte/icons/list';
  import Radar from '@lucide/svelte/icons/radar';
  import Route from '@lucide/svelte/icons/route';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import Unplug from '@lucide/svelte/icons/unplug';
  import X from '@lucide/svelte/icons/x';
  import { tick, type Snippet } from 'svelte';
  import { findShortcut } from '../../lib/keys.ts';
  import Icon from '../../parts/icon.svelte';
  import Menu from '../../parts/menu.svelte';
  import type { DockState } from './dock-state.svelte.ts';
  import { selectFittingShells, listNonShellTabIds, listTabIds, getTabTitle } from './tabs.ts';
  import { dockWords as words } from './words.ts';

  /**
   * The dock's tab bar: one tab per shell, then the fixed tabs such as Logs. It handles the keyboard, and moves shells
   * that do not fit into an overflow menu.
   */
  interface Props {
    dock: DockState;
    isShown: (id: string) => boolean;
    /** Shows a tab. With `focusesShell`, its shell is focused too. */
    onShow: (id: string, focusesShell?: boolean) => void;
    /** A button after the tabs. */
    children: Snippet;
  }
  let { dock, isShown, onShow, children }: Props = $props();

  /** The width that each element needs, in CSS pixels. */
  const widthsPx = {
    shellTab: 112,
    fixedTabWithTitle: 112,
    fixedTabIconOnly: 40,
    trailingButton: 92,
    overflowMenu: 48,
  } as const;
  const fixedTabIcons: Readonly<Record<string, typeof List>> = {
    recorder: ChartNoAxesGantt,
    history: List,
    trace: Route,
    capture: Radar,
  };
  let barWidthPx = $state(Infinity);

  const tabs = $derived(dock.tabs);
  const fixedTabIds = $derived(listNonShellTabIds(tabs));
  const tabIds = $derived(listTabIds(tabs));
  /**
   * Whether the fixed tabs show their titles. When space is short, the titles go first. If that is not enough, shells
   * move to the overflow menu.
   */
  const showsFixedTitles = $derived(
    tabs.shells.length * widthsPx.shellTab +
      fixedTabIds.length * widthsPx.fixedTabWithTitle +
      widthsPx.trailingButton <=
      barWidthPx,
  );
  const shellSpacePx = $derived(barWidthPx - fixedTabIds.length * widthsPx.fixedTabIconOnly - widthsPx.trailingButton);
  const allShellsFit = $derived(tabs.shells.length * widthsPx.shellTab <= shellSpacePx);
  const maxShellTabs = $derived(
    Math.floor((allShellsFit ? shellSpacePx : shellSpacePx - widthsPx.overflowMenu) / widthsPx.shellTab),
  );
  const fittingShellKeys = $derived(selectFittingShells(tabs, maxShellTabs));
  const overflowItems = $derived(
    tabs.shells
      .filter(({ key }) => !fittingShellKeys.includes(key))
      .map(({ key }) => ({
        id: key,
        title: getTabTitle(tabs, key),
        icon: SquareTerminal,
        run: () => onShow(key, true),
      })),
  );

  function showAndFocusTab(id: string | undefined): void {
    if (id === undefined) return;
    onShow(id);
    void tick().then(() => document.getElementById(`tab-${id}`)?.focus());
  }

  /** Closes a shell's tab on a click with the middle mouse button. */
  function closeOnMiddleClick(event: MouseEvent, id: string): void {
    const isMiddleButton = event.button === 1;
    if (isMiddleButton && dock.sessions.has(id)) void dock.closeShell(id);
  }

  function onkeydown(event: KeyboardEvent, id: string): void {
    const shortcut = findShortcut('tab', event);
    const step = event.key === 'ArrowRight' ? 1 : -1;
    if (shortcut === 'move') dock.moveShell(id, step);
    else if (shortcut === 'neighbour') showAndFocusTab(tabIds.at((tabIds.indexOf(id) + step) % tabIds.length));
    else if (shortcut === 'ends') showAndFocusTab(tabIds.at(event.key === 'Home' ? 0 : -1));
    else if (shortcut === 'close' && dock.sessions.has(id)) void dock.closeShell(id);
    else if (shortcut === 'enter') onShow(id, true);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
</script>

<div class="bar" bind:clientWidth={barWidthPx}>
  <div class="list" role="tablist" aria-label={words.name}>
    {#each [...fittingShellKeys, ...fixedTabIds] as id (id)}
      {@const session = dock.sessions.get(id)}
      {@const isTabShown = isShown(id)}
      <!-- The dock can be split in two. The tab in its left half counts as the selected one. -->
      {@const isSelected = id === tabs.left}
      {@const title = getTabTitle(tabs, id)}
      <!-- Null unless the tab is a shell that is not connected. -->
      {@const disconnectedState =
        session === undefined || session.state === 'open' || session.state === 'opening' ? null : session.state}
      {@const shellIcon = disconnectedState === null ? SquareTerminal : Unplug}
      {@const customShellTitle = session?.title === session?.node ? null : session?.title}
      <div
        class="tab"
        class:shell={session !== undefined}
        class:on={isTabShown}
        class:broadcast={dock.isBroadcasting && session !== undefined}
        role="presentation"
      >
        <button
          id="tab-{id}"
          role="tab"
          aria-selected={isSelected}
          aria-controls="panel-{id}"
          tabindex={isSelected ? 0 : -1}
          title={[title, disconnectedState, customShellTitle].filter(Boolean).join(' · ')}
          onclick={() => onShow(id, true)}
          onauxclick={(event) => closeOnMiddleClick(event, id)}
          onkeydown={(event) => onkeydown(event, id)}
        >
          <Icon icon={session !== undefined ? shellIcon : (fixedTabIcons[id] ?? FileText)} size={14} />
          <span
            class={session !== undefined || showsFixedTitles ? 'cut' : 'unseen'}
            class:dim={disconnectedState !== null}
          >
            {title}
          </span>
          {#if session?.hasUnseenOutput}<i class="dot"></i><span class="unseen">{words.newOutput}</span>{/if}
          {#if disconnectedState !== null}<span class="unseen">{disconnectedState}</span>{/if}
        </button>
        {#if session !== undefined && isTabShown}
          <button
            class="close"
            tabindex="-1"
            aria-hidden="true"
            title={words.close(title)}
            onclick={() => void dock.closeShell(id)}
          >
            <Icon icon={X} size={14} />
          </button>
        {/if}
      </div>
    {/each}
  </div>
  {#if overflowItems.length > 0}
    <Menu items={overflowItems} label={words.moreShells(overflowItems.length)} align="start">
      {#snippet trigger()}+{overflowItems.length}{/snippet}
    </Menu>
  {/if}
  {@render children()}
</div>

<style>
  .bar {
    display: flex;
    flex: 1;
    gap: 4px;
    min-width: 0;
  }
  .list {
    display: flex;
    min-width: 0;
  }
  .tab {
    position: relative;
    display: flex;
    align-items: center;
    flex: none;
  }
  .tab.shell {
    flex: 0 1 auto;
    min-width: 0;
  }
  .tab.on {
    margin-bottom: -1px;
    background: var(--term-bg);
    box-shadow:
      inset 0 2px 0 var(--accent),
      inset 1px 0 0 var(--line),
      inset -1px 0 0 var(--line);
  }
  .tab.broadcast {
    box-shadow: inset 0 0 0 1.5px var(--warn-line);
  }
  .tab button {
    display: flex;
    align-items: center;
    gap: 6px;
    min-width: 0;
    height: 100%;
    padding: 0 10px;
    border: 0;
    background: none;
    color: var(--ink-2);
    white-space: nowrap;
    cursor: pointer;
  }
  .tab.on button {
    color: var(--ink);
    font-weight: var(--strong);
  }
  .tab button:focus-visible {
    outline-offset: -3px;
  }
  .tab .close {
    flex: none;
    margin-left: -4px;
    padding: 0 6px 0 0;
    color: var(--ink-3);
  }
  .tab .close:hover {
    color: var(--ink);
  }
  .dot {
    flex: none;
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: var(--accent);
  }
</style>
