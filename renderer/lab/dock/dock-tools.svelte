<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronUp from '@lucide/svelte/icons/chevron-up';
  import Columns2 from '@lucide/svelte/icons/columns-2';
  import Keyboard from '@lucide/svelte/icons/keyboard';
  import Maximize2 from '@lucide/svelte/icons/maximize-2';
  import Minimize2 from '@lucide/svelte/icons/minimize-2';
  import Search from '@lucide/svelte/icons/search';
  import { getShortcutAttributes } from '../../lib/keys.ts';
  import Button from '../../parts/button.svelte';
  import Icon from '../../parts/icon.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import type { DockState } from './dock-state.svelte.ts';
  import { dockWords as words } from './words.ts';

  /** The buttons at the right of the dock's tab bar: type in all terminals, search, split, maximise and hide. */
  interface Props {
    dock: DockState;
  }
  let { dock }: Props = $props();

  const lab = getLab();
  const isDockShown = $derived(lab.sizes.dockShown);
  const openShellCount = $derived([...dock.sessions.values()].filter(({ state }) => state === 'open').length);
  const isSplit = $derived(dock.tabs.right !== null);
  const isLeftTabShell = $derived(dock.sessions.has(dock.tabs.left));
  const maximiseName = $derived(lab.isDockMaximised ? words.unmaximise : words.maximise);
  const toggleName = $derived(isDockShown ? words.hide : words.show);
  const runningNodes = $derived(
    lab.liveView?.nodes.filter((node) => node.state === 'running').map((node) => node.name) ?? [],
  );
</script>

<span class="tools">
  {#if dock.isBroadcasting}<b class="all" role="status">{words.typingInAll(openShellCount)}</b>{/if}
  <button
    class="tool"
    aria-pressed={dock.isBroadcasting}
    disabled={runningNodes.length === 0}
    title={words.typeInAll}
    onclick={() => {
      lab.updateLayout({ dockShown: true });
      dock.toggleBroadcast(runningNodes);
    }}
  >
    <Icon icon={Keyboard} size={14} /><span class="hide-s">{words.typeInAll}</span>
  </button>
  <Button
    kind="quiet"
    small
    icon={Search}
    name={words.search}
    {...getShortcutAttributes(words.search, 'terminal', 'find')}
    disabled={!isLeftTabShell}
    onclick={() => (dock.searchedShellKey = dock.tabs.left)}
  />
  <Button
    kind="quiet"
    small
    icon={Columns2}
    name={isSplit ? words.unsplit : words.split}
    aria-pressed={isSplit}
    disabled={dock.isBroadcasting}
    onclick={() => dock.toggleSplit(runningNodes)}
  />
  <Button
    kind="quiet"
    small
    icon={lab.isDockMaximised ? Minimize2 : Maximize2}
    name={maximiseName}
    {...getShortcutAttributes(maximiseName, 'dock', 'maximise')}
    onclick={() => lab.maximiseDock(!lab.isDockMaximised)}
  />
  <Button
    kind="quiet"
    small
    icon={isDockShown ? ChevronDown : ChevronUp}
    name={toggleName}
    {...getShortcutAttributes(toggleName, 'dock', 'toggle')}
    aria-expanded={isDockShown}
    onclick={() => lab.updateLayout({ dockShown: !isDockShown })}
  />
</span>

<style>
  .tools {
    display: flex;
    align-items: center;
    gap: 2px;
    margin-left: auto;
    flex: none;
  }
  .all {
    margin-right: 8px;
    color: var(--warn);
    font-size: 12px;
  }
  .tool {
    display: flex;
    align-items: center;
    gap: 6px;
    height: 24px;
    padding: 0 8px;
    border: 1px solid transparent;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-2);
    font-size: 12px;
    white-space: nowrap;
    cursor: pointer;
  }
  .tool:hover:not(:disabled) {
    background: var(--hover);
  }
  .tool:disabled {
    opacity: 0.5;
    cursor: default;
  }
  .tool[aria-pressed='true'] {
    border-color: var(--warn-line);
    background: var(--warn-soft);
    color: var(--warn);
    font-weight: var(--strong);
  }
  @container dock-bar (max-width: 1000px) {
    .hide-s {
      display: none;
    }
  }
</style>
