<script lang="ts">
  import GraduationCap from '@lucide/svelte/icons/graduation-cap';
  import CircleStop from '@lucide/svelte/icons/circle-stop';
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import Plus from '@lucide/svelte/icons/plus';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import Zap from '@lucide/svelte/icons/zap';
  import { Portal } from 'bits-ui';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import type { MenuEntry } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';
  import type { BreakList } from './breaking/break-list.svelte.ts';
  import type { NodeTasks } from './breaking/node-tasks.svelte.ts';
  import type { ActionTasks } from './actions/action-tasks.svelte.ts';
  import { words as pageWords } from '../lib/words.ts';
  import type { RecordingState } from '../walkthrough/recording.svelte.ts';
  import type { WalkthroughState } from '../walkthrough/walkthrough-state.svelte.ts';
  import { getLab } from './lab-state.svelte.ts';
  import { labWords } from './words.ts';

  interface Props {
    tasks: NodeTasks;
    actions: ActionTasks;
    breaks: BreakList;
    walkthrough: WalkthroughState;
    recording: RecordingState;
    /** The run whose steps are in the place of the walkthrough, or null. */
    covering: string | null;
    items: readonly MenuEntry[];
    /** Opens the ways to break a node. */
    onBreakNode: (node: string) => void;
  }
  let { tasks, actions, breaks, walkthrough, recording, covering, items, onBreakNode }: Props = $props();

  const words = labWords.lab;
  const lab = getLab();
  const hasRunning = $derived(lab.live?.nodes.some((node) => node.state === 'running') ?? false);
</script>

<!-- The top bar belongs to the app, not to this screen. -->
<Portal to="#screen-bar">
  {#if lab.live !== null}
    <span class="lab-bar">
      {#if hasRunning}
        <Menu
          items={breaks.items(lab.node, onBreakNode)}
          head={breaks.head(lab.node)}
          name={breaks.name(lab.node)}
          kind="plain"
        >
          {#snippet trigger()}<Icon icon={Zap} />{labWords.break.item}{/snippet}
        </Menu>
      {/if}
      {#if actions.has('lab')}
        {@const head = actions.head(lab.node)}
        <Menu items={actions.items(lab.node)} {head} name={head.title} kind="plain">
          {#snippet trigger()}<Icon icon={ListChecks} />{labWords.actions.item}{/snippet}
        </Menu>
      {/if}
      {#if lab.recipe?.canResize === true}
        <span class="wide">
          <Button
            icon={Plus}
            title={words.addNodeKey}
            disabled={lab.live.runId !== null}
            onclick={() => void tasks.addMember()}>{words.addNode}</Button
          >
        </span>
      {/if}
      {#if recording.isOn}
        <Button icon={CircleStop} title={pageWords.walkthrough.endRecording} onclick={() => void recording.end()}
          >{pageWords.walkthrough.recording}</Button
        >
      {/if}
      {#if walkthrough.isHidden || walkthrough.view !== null}
        <Button
          icon={GraduationCap}
          aria-pressed={!walkthrough.isHidden && covering === null}
          onclick={() => (covering === null ? walkthrough.show(walkthrough.isHidden) : walkthrough.showOver(covering))}
          >{pageWords.walkthrough.pane}</Button
        >
      {/if}
      <Menu {items} name={words.more(lab.name)}>
        {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
      </Menu>
    </span>
  {/if}
</Portal>

<style>
  .lab-bar {
    display: flex;
    flex: none;
    align-items: center;
    gap: 8px;
  }
  @media (max-width: 1200px) {
    .wide {
      display: none;
    }
  }
</style>
