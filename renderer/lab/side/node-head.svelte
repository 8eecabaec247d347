<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import Zap from '@lucide/svelte/icons/zap';
  import type { NodeView } from '../../../shared/model/node.ts';
  import Button from '../../parts/button.svelte';
  import Icon from '../../parts/icon.svelte';
  import Menu from '../../parts/menu.svelte';
  import type { BreakState } from '../breaking/break-state.svelte.ts';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import type { ActionTasks } from '../actions/action-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import PanelHead from './panel-head.svelte';

  /**
   * The header of a node's side panel: its name and state, and the buttons and menus to open a shell, repair it, break
   * it or run actions on it.
   */
  interface Props {
    node: NodeView;
    tasks: NodeTasks;
    actions: ActionTasks;
    breakState: BreakState;
    onOpenShell: (node: string) => void;
  }
  let { node, tasks, actions, breakState, onOpenShell }: Props = $props();

  const lab = getLab();
  const words = labWords.node;
  const card = $derived(lab.cards.get(node.name));
  const canOpenShell = $derived(node.state === 'running');
  /** The engine action that undoes the node's fault, if the node is stopped, paused or cut. */
  const repairAction = $derived(
    tasks.listAllowedActions(node).find((action) => ['start', 'resume', 'reconnect'].includes(action)),
  );
  /**
   * The safe way to bring back a former primary after a promotion, or null. If present, it gets the highlighted button.
   */
  const rejoinRepair = $derived(tasks.findRejoinRepair(node.name));
  /** The note beside the name: the node's state or its incident, and how long that has lasted. */
  const stateNote = $derived.by(() => {
    const durationText = node.since === null ? '' : words.duration(lab.shownTime - node.since);
    if (card?.state === 'working') return card.condition?.label ?? '';
    if (node.state === 'running') return words.running(node.cut, durationText);
    const stateText = card?.condition?.label ?? node.state;
    return card?.condition && durationText !== '' ? words.incident(stateText, durationText) : stateText;
  });
</script>

<PanelHead title={node.name} note={stateNote} onClose={() => lab.deselect()}>
  <!-- A past view is read-only. -->
  {#if lab.pastViews.shownTime === null}
    <div class="actions">
      {#if rejoinRepair !== null}<Button kind="primary" small onclick={() => void rejoinRepair.run()}>
          {rejoinRepair.title}
        </Button>{/if}
      {#if canOpenShell}
        <Button
          kind={rejoinRepair === null ? 'primary' : 'plain'}
          small
          icon={SquareTerminal}
          onclick={() => onOpenShell(node.name)}
        >
          {words.shell}
        </Button>
      {/if}
      {#if repairAction !== undefined}
        <Button
          kind={canOpenShell || tasks.risksSecondPrimary(node.name, repairAction) ? 'plain' : 'primary'}
          small
          icon={tasks.getIcon(repairAction)}
          busy={tasks.isBusy(node.name)}
          onclick={() => void tasks.runAction(node.name, repairAction)}
        >
          {tasks.getShortTitle(node.name, repairAction)}
        </Button>
      {/if}
      {#if breakState.canBreak(node.name)}
        <Button
          small
          icon={Zap}
          aria-label={words.breakMenuLabel(node.name)}
          onclick={() => breakState.open(node.name)}
        >
          {labWords.break.menuItem}
        </Button>
      {/if}
      {#if actions.hasActions(node.name)}
        {@const menuHead = actions.getMenuHead(node.name)}
        <Menu
          items={actions.listNodeMenuEntries(node.name)}
          header={menuHead}
          label={menuHead.title}
          kind="plain"
          align="start"
        >
          {#snippet trigger()}<Icon icon={ListChecks} size={14} /><span class="t12">
              {labWords.actions.submenuTitle}
            </span>{/snippet}
        </Menu>
      {/if}
      <span class="right">
        <Menu items={tasks.buildMenuItems(node.name)} label={words.more(node.name)}>
          {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
        </Menu>
      </span>
    </div>
  {/if}
</PanelHead>

<style>
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 4px;
    margin-top: 8px;
  }
  .actions :global(.menu-button) {
    height: 24px;
    min-width: 24px;
    padding: 0 4px;
  }
  .actions :global(.menu-button.plain) {
    padding: 0 6px;
  }
</style>
