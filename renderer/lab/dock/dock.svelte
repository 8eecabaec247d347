<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import { tick, type Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';
  import Menu, { type MenuItem } from '../../parts/menu.svelte';
  import CaptureTab from '../capture/capture-tab.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import TraceTab from '../network/trace/trace-tab.svelte';
  import CommandHistory from './command-history.svelte';
  import type { DockState } from './dock-state.svelte.ts';
  import DockTools from './dock-tools.svelte';
  import FindBar from './find-bar.svelte';
  import Logs from './logs.svelte';
  import ShellView from './shell-view.svelte';
  import TabBar from './tab-bar.svelte';
  import { findTabSide, listTabIds, getTabTitle } from './tabs.ts';
  import TerminalMenu, { type TerminalMenuTarget } from './terminal-menu.svelte';
  import { dockWords as words } from './words.ts';

  /**
   * The dock at the bottom of the lab screen. Its tabs hold the terminals, the flight recorder, the logs, the command
   * history and, if available, the trace and the packet capture.
   */
  interface Props {
    dock: DockState;
    recorder: Snippet;
  }
  let { dock, recorder }: Props = $props();

  const lab = getLab();

  let menuTarget = $state.raw<TerminalMenuTarget | null>(null);

  const isDockOpen = $derived(lab.sizes.dockShown);
  const tabs = $derived(dock.tabs);
  const newTerminalItems = $derived(
    (lab.liveView?.nodes ?? []).map(({ name }): MenuItem => ({
      id: name,
      title: words.shellOn(name),
      icon: SquareTerminal,
      run: () => {
        lab.updateLayout({ dockShown: true });
        const session = dock.openNewShell(name);
        void tick().then(() => session.focus());
      },
    })),
  );
  /**
   * Returns where a tab is shown: in the `left` or `right` pane, or as one of `all` terminals. Returns null if the tab
   * is hidden. While typing is broadcast, all terminals are shown and nothing else.
   */
  const getPlacement = (tabId: string) => {
    if (!isDockOpen) return null;
    if (dock.isBroadcasting) return dock.sessions.has(tabId) ? 'all' : null;
    return findTabSide(tabs, tabId);
  };
  /** The number of columns while all terminals are shown: up to four share one row, and more take two rows. */
  const broadcastColumnCount = $derived(
    dock.sessions.size <= 4 ? dock.sessions.size : Math.ceil(dock.sessions.size / 2),
  );

  function openTab(tabId: string, shouldFocus = false): void {
    lab.updateLayout({ dockShown: true });
    dock.selectTab(tabId);
    if (shouldFocus) void tick().then(() => dock.sessions.get(tabId)?.focus());
  }
</script>

<section class="dock" class:hidden={!isDockOpen} data-region="dock" aria-label={words.name}>
  <div class="tabs">
    <TabBar {dock} isShown={(tabId) => getPlacement(tabId) !== null} onShow={openTab}>
      <Menu items={newTerminalItems} label={words.newTerminal} align="start">
        {#snippet trigger()}<Icon icon={Plus} size={14} />{words.terminal}{/snippet}
      </Menu>
    </TabBar>
    <DockTools {dock} />
  </div>
  <div
    class="panes"
    class:split={tabs.right !== null}
    class:together={dock.isBroadcasting}
    style="--columns:{broadcastColumnCount}"
  >
    {#each listTabIds(tabs) as tabId (tabId)}
      {@const session = dock.sessions.get(tabId)}
      {@const placement = getPlacement(tabId)}
      <div
        id="panel-{tabId}"
        class="pane {placement ?? 'away'}"
        class:fitted={tabId === 'recorder' && dock.isCompact}
        class:broadcast={dock.isBroadcasting && session !== undefined}
        role="tabpanel"
        aria-label={getTabTitle(tabs, tabId)}
        inert={placement === null}
      >
        {#if session !== undefined}
          <ShellView
            {session}
            isVisible={placement !== null}
            title={placement === 'all' ? getTabTitle(tabs, tabId) : null}
            onMenu={(at) => (menuTarget = { session, position: at })}
            onReopen={() => {
              void dock.closeShell(tabId).then(() => dock.openNewShell(session.node));
            }}
          />
          {#if dock.searchedShellKey === tabId && placement !== null}
            <FindBar
              {session}
              onClose={() => {
                dock.searchedShellKey = null;
                session.focus();
              }}
            />
          {/if}
        {:else if placement !== null && tabId === 'recorder'}{@render recorder()}
        {:else if placement !== null && tabId === 'history'}<CommandHistory />
        {:else if placement !== null && tabId === 'trace'}<TraceTab />
        {:else if placement !== null && tabId === 'capture'}<CaptureTab />
        {:else if placement !== null && tabId === 'logs'}<Logs />
        {/if}
      </div>
    {/each}
  </div>
</section>
<TerminalMenu
  {dock}
  target={menuTarget}
  onFind={(session) => (dock.searchedShellKey = session.key)}
  onCloseTerminal={(session) => void dock.closeShell(session.key)}
  onClose={() => (menuTarget = null)}
/>

<style>
  .dock {
    display: grid;
    grid-template-rows: 34px minmax(0, 1fr);
    min-width: 0;
    min-height: 0;
    height: 100%;
    background: var(--term-bg);
  }
  .dock.hidden .panes {
    visibility: hidden;
  }
  .tabs {
    container: dock-bar / inline-size;
    display: flex;
    align-items: stretch;
    gap: 4px;
    min-width: 0;
    padding: 0 8px;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }
  .tabs :global(.menu-button) {
    align-self: center;
    height: 24px;
    min-width: 24px;
  }
  .panes {
    position: relative;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
  }
  /* The flight recorder's list of events extends above the pane. */
  .panes:has(.fitted) {
    overflow: visible;
  }
  .pane {
    position: absolute;
    inset: 0;
    min-width: 0;
    background: var(--term-bg);
  }
  /* The recorder's lanes determine the height of the dock. */
  .pane.fitted {
    position: relative;
  }
  .pane.away {
    visibility: hidden;
    z-index: -1;
  }
  .split .left {
    right: 50%;
  }
  .split .right {
    left: 50%;
    border-left: 1px solid var(--line);
  }
  .together {
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    grid-auto-rows: minmax(96px, 1fr);
    overflow-y: auto;
  }
  .together .all {
    position: relative;
  }
  .pane.broadcast {
    box-shadow: inset 0 0 0 2px var(--warn-line);
  }
  .pane.broadcast :global(.shell) {
    background: none;
  }
</style>
