<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import type { CommandBlock } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import Action from './action.svelte';
  import CommandOutcome from './command-outcome.svelte';
  import { getWalkthrough } from './context.ts';

  /**
   * A command in a walkthrough step. A click on it types it into its node's terminal, and the Run button also presses
   * Enter. A `quorate` command is shown by action.svelte instead.
   */
  interface Props {
    command: CommandBlock;
  }
  let { command }: Props = $props();
  const walkthrough = getWalkthrough();
  const text = words.walkthrough;

  const commandView = $derived(walkthrough.view?.commands[command.id]);
  const progress = $derived(commandView?.state ?? 'todo');
  /** Whether the command needs a value from an earlier command that has not provided it yet. */
  const lacksEarlierOutput = $derived(commandView?.values.some(({ maskedValue: value }) => value === null) === true);
  const isBlocked = $derived(walkthrough.isChangingLab || lacksEarlierOutput);
  const line = $derived(commandView?.line ?? command.text);
  const isExpectedToFail = $derived(command.fails);
  const displayedStatus = $derived(progress === 'done' && isExpectedToFail ? 'failedAsMeant' : progress);
  const marks = { running: 'run', done: 'ok', failedAsMeant: 'stopped', failed: 'danger' } as const;

  /** Runs the command, ignoring the second click of a double-click. */
  function runCommand({ detail: clickCount }: MouseEvent): void {
    const pressesEnter = true;
    if (clickCount < 2) void walkthrough.typeCommand(command, pressesEnter);
  }
</script>

{#if command.action !== null}
  <Action {command} action={command.action} />
{:else if command.node !== null}
  <div class="command" data-state={progress}>
    <header>
      {#if displayedStatus !== 'todo'}<Mark kind={marks[displayedStatus]} />{/if}
      <span class="grow" aria-live="polite">{text.nodePrefixByStatus[displayedStatus]} <b>{command.node}</b></span>
      <Button
        small
        icon={progress === 'done' ? RotateCw : Play}
        kind={progress === 'done' ? 'quiet' : 'plain'}
        busy={progress === 'running'}
        disabled={isBlocked}
        onclick={runCommand}
        aria-label="{text.runOn(command.node, progress === 'done')}: {line}"
      >
        {progress === 'done' ? text.runAgain : text.run}
      </Button>
    </header>
    <button
      class="line"
      disabled={isBlocked}
      title={text.typeIntoTerminal(command.node)}
      aria-label="{text.typeIntoTerminal(command.node)}: {line}"
      onclick={() => void walkthrough.typeCommand(command, /* pressesEnter */ false)}
    >
      <SquareTerminal size={14} aria-hidden="true" />
      <code><Unbroken text={line} /></code>
    </button>
    {#if commandView !== undefined}<CommandOutcome view={commandView} {isExpectedToFail} />{/if}
  </div>
{/if}

<style>
  .command {
    overflow: hidden;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  [data-state='failed'] {
    border-color: var(--danger);
  }
  header > :global(:not(span)) {
    flex: none;
  }
  header {
    display: flex;
    gap: 8px;
    align-items: center;
    min-height: 34px;
    padding: 4px 4px 4px 10px;
    border-bottom: 1px solid var(--line);
    background: var(--sunken);
    color: var(--ink-2);
  }
  b {
    white-space: nowrap;
    color: var(--ink);
  }
  .line {
    display: flex;
    gap: 8px;
    width: 100%;
    margin: 0;
    padding: 8px 10px;
    border: 0;
    background: var(--term-bg);
    color: var(--ink);
    font: 12px/16px var(--mono);
    text-align: left;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .line:hover:not(:disabled) {
    background: var(--hover);
  }
  .line:disabled {
    color: var(--ink-3);
    cursor: default;
  }
  .line :global(svg) {
    flex: none;
    margin-top: 1px;
    color: var(--ink-3);
  }
  .line code {
    min-width: 0;
  }
</style>
