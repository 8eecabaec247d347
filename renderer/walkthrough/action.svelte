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
   * A `quorate` command in a walkthrough step. Quorate is not installed in the nodes, so the user cannot type it in a
   * terminal. It is shown as a description of its effect, with a button that runs it.
   */
  interface Props {
    command: CommandBlock;
    action: LabAction;
  }
  let { command, action }: Props = $props();
  const walkthrough = getWalkthrough();
  const walkthroughWords = words.walkthrough;

  const commandStatus = $derived(walkthrough.view?.commands[command.id]);
  const progress = $derived(commandStatus?.state ?? 'todo');
  const title = $derived(walkthrough.getActionTitle(action));
  const runLabel = $derived(progress === 'failed' ? walkthroughWords.tryAgain : walkthroughWords.runAction);
  const confirmationSuffix = $derived(walkthrough.needsConfirmation(action) ? '…' : '');
  const buttonLabel = $derived(progress === 'done' ? walkthroughWords.alreadyRun : `${runLabel}${confirmationSuffix}`);
  const isExpectedToFail = $derived(command.fails);
</script>

<div class="action" data-state={progress}>
  <div class="head">
    {#if progress === 'todo'}<Icon icon={Zap} />
    {:else if progress === 'running'}<Mark kind="run" name={walkthroughWords.running} />
    {:else if progress === 'done'}<Mark kind={isExpectedToFail ? 'stopped' : 'ok'} />
    {:else}<Mark kind="danger" name={walkthroughWords.commandFailed} />{/if}
    <b class="grow"><Unbroken text={title} /></b>
    <Button
      small
      busy={progress === 'running'}
      disabled={walkthrough.isChangingLab || progress === 'done'}
      aria-label="{buttonLabel.replace('…', '')}: {title}"
      onclick={() => void walkthrough.run(command)}
    >
      {buttonLabel}
    </Button>
  </div>
  {#if commandStatus !== undefined}<CommandOutcome view={commandStatus} {isExpectedToFail} />{/if}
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
