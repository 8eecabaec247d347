<script lang="ts">
  import Zap from '@lucide/svelte/icons/zap';
  import type { CommandBlock, LabAction } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import CommandOutcome from './command-outcome.svelte';
  import { getWalkthrough } from './context.ts';

  /**
   * A `quorate` command in a walkthrough step, with a button that runs it. Nodes do not have Quorate, so the command
   * cannot be typed there, and is shown as a description of its effect.
   */
  interface Props {
    command: CommandBlock;
    action: LabAction;
  }
  let { command, action }: Props = $props();
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;

  const view = $derived(walkthrough.view?.commands[command.id]);
  const progress = $derived(view?.state ?? 'todo');
  const title = $derived(walkthrough.getActionTitle(action));
  const verb = $derived(progress === 'failed' ? text.tryAgain : text.act);
  const label = $derived(progress === 'done' ? text.ran : `${verb}${walkthrough.needsConfirmation(action) ? '…' : ''}`);
</script>

<div class="action" data-state={progress}>
  <div class="head">
    {#if progress === 'todo'}<Icon icon={Zap} />
    {:else if progress === 'running'}<Mark kind="run" name={text.running} />
    {:else if progress === 'done'}<Mark kind={command.fails ? 'stopped' : 'ok'} />
    {:else}<Mark kind="danger" name={text.commandFailed} />{/if}
    <b class="grow"><Unbroken text={title} /></b>
    <Button
      small
      busy={progress === 'running'}
      disabled={walkthrough.isWorking || progress === 'done'}
      aria-label="{label.replace('…', '')}: {title}"
      onclick={() => void walkthrough.run(command)}
    >
      {label}
    </Button>
  </div>
  {#if view !== undefined}<CommandOutcome {view} fails={command.fails} />{/if}
</div>

<style>
  .action {
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
  }
  [data-state='failed'] {
    border-color: var(--danger);
  }
  .head {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 8px 4px 8px 10px;
    overflow-wrap: anywhere;
  }
  .head > :global(:not(b)) {
    flex: none;
  }
</style>
