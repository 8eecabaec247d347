<script lang="ts">
  import Eye from '@lucide/svelte/icons/eye';
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import type { CommandView } from '../../shared/model/run.ts';
  import { took } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Mark from '../parts/mark.svelte';
  import { markOf } from './run-text.ts';
  import Unbroken from '../parts/unbroken.svelte';

  interface Props {
    runId: string;
    step: string;
    /** Index of the command in its step. */
    index: number;
    command: CommandView;
    /** Set if the commands of the step run on several nodes. */
    showNode: boolean;
    /** Set if the output is the result that the user wants. */
    showOutput: boolean;
    /** Set for the only command of its step: it is always open, and has no mark and time of its own. */
    alone: boolean;
  }
  let { runId, step, index, command, showNode, showOutput, alone }: Props = $props();
  const shell = getShell();
  /** The command with its secrets. It is only stored here, while it is shown. */
  let revealed = $state.raw<{ readonly line: string; readonly output: string } | null>(null);
  /** What the user chose. Until then, running and failed commands are open. */
  let chosen = $state<boolean | null>(null);
  /** It failed, and its step still succeeded: the step shows that the command is refused. */
  const isExpectedFailure = $derived(command.state === 'done' && command.exitCode !== null && command.exitCode !== 0);
  const open = $derived(
    chosen ?? (alone || showOutput || isExpectedFailure || command.state === 'running' || command.state === 'failed'),
  );
  /** A long command that opened by itself is cut off, so that its output is visible. */
  const clamped = $derived(open && chosen === null && command.line.length > 200);

  async function toggleSecret(): Promise<void> {
    if (revealed !== null) revealed = null;
    else {
      revealed = (await shell.attempt(shell.client.call('run.reveal', { runId, step, command: index }))) ?? null;
      chosen = true;
    }
  }
  const line = $derived(revealed?.line ?? command.line);
  const output = $derived((revealed?.output ?? command.output).replace(/\n$/, ''));
  const time = $derived(
    command.startedAt !== null && command.endedAt !== null ? took(command.endedAt - command.startedAt) : '',
  );
  /**
   * Scrolls to the newest output, which also contains the error after a failure. Output of a successful command is
   * shown from its start.
   */
  const toEnd = (element: HTMLElement) => {
    element.scrollTop = output.length > 0 && command.state !== 'done' ? element.scrollHeight : 0;
  };
  /** Lines of a table do not wrap. */
  const isTable = $derived(/^([+|]|-{4})/m.test(output));
</script>

<div class="command {command.state}">
  <div class="line">
    {#if !alone}<Mark kind={markOf(command.state)} size={14} name={command.state} />{/if}
    {#if showNode}<span class="on">{command.on}</span>{/if}
    <button
      class="text"
      class:cut={!open}
      class:clamped
      aria-expanded={open && !clamped}
      onclick={() => (chosen = clamped || !open)}
      title={open && !clamped ? undefined : line}
    >
      <code><Unbroken text={line} /></code>
    </button>
    {#if command.hasSecret}
      <Button
        kind="quiet"
        small
        icon={revealed === null ? Eye : EyeOff}
        name={revealed === null ? words.run.reveal : words.run.hide}
        onclick={() => void toggleSecret()}
      />
    {/if}
    {#if open}<CopyButton text={line} name="{words.common.copy} {command.line}" />{/if}
    {#if command.exitCode !== null && command.exitCode !== 0}
      {#if isExpectedFailure}
        <span class="exit expected" title={words.run.expectedExitWhy}>{words.run.expectedExit(command.exitCode)}</span>
      {:else}
        <span class="exit">{words.run.exit(command.exitCode)}</span>
      {/if}
    {/if}
    {#if !alone}<time>{time}</time>{/if}
  </div>
  {#if open && output !== ''}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre
      class:long={command.state === 'failed'}
      class:table={isTable}
      tabindex="0"
      role="group"
      aria-label={words.run.output(command.line)}
      {@attach toEnd}>{output}</pre>
  {/if}
</div>

<style>
  .command {
    min-width: 0;
  }
  .line {
    display: flex;
    flex-wrap: wrap;
    align-items: flex-start;
    gap: 6px;
    min-height: 24px;
    padding: 2px 0;
    line-height: 20px;
  }
  .line > :global(svg) {
    margin-top: 3px;
  }
  .line > :global(.btn) {
    margin: -2px 0;
  }
  .on {
    flex: none;
    min-width: 48px;
    color: var(--ink-2);
    font: var(--regular) 12px/20px var(--sans);
  }
  .text {
    flex: 1;
    min-width: 120px;
    padding: 0;
    border: 0;
    border-radius: 2px;
    background: none;
    text-align: left;
    cursor: pointer;
  }
  .text:not(.cut) {
    overflow-wrap: anywhere;
    user-select: text;
  }
  code {
    line-height: 20px;
  }
  /* The input of a command has lines of its own. */
  .text:not(.cut) code {
    white-space: pre-wrap;
  }
  .clamped code {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
  }
  .todo code {
    color: var(--ink-3);
  }
  .exit {
    color: var(--danger);
    font: var(--strong) 12px/20px var(--sans);
    white-space: nowrap;
  }
  .expected {
    color: var(--ink-2);
  }
  time {
    min-width: 44px;
    color: var(--ink-2);
    font: 12px/20px var(--mono);
    text-align: right;
  }
  /* The cause of a failure is often not in its last lines. */
  pre.long {
    max-height: 40vh;
  }
  pre {
    max-height: 176px;
    overflow: auto;
    margin: 2px 0 6px;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    color: var(--term-ink);
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .table {
    white-space: pre;
  }
</style>
