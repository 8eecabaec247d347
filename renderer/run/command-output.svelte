<script lang="ts">
  import Eye from '@lucide/svelte/icons/eye';
  import EyeOff from '@lucide/svelte/icons/eye-off';
  import type { CommandView } from '../../shared/model/run.ts';
  import { formatPreciseDuration } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { adaptForUser } from '../lib/user-shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Mark from '../parts/mark.svelte';
  import { getStepMark } from './run-text.ts';
  import Unbroken from '../parts/unbroken.svelte';

  /**
   * One command of a run's step, with its exit code and duration. It expands to show the output, and can reveal masked
   * secrets.
   */
  interface Props {
    runId: string;
    stepId: string;
    /** The index of the command within its step. */
    index: number;
    command: CommandView;
    /** Shows where the command ran, for steps whose commands run on several nodes. */
    showNode: boolean;
    /** Expands the command by default, for when its output is the result that the user wants. */
    showOutput: boolean;
    /** Marks the only command of its step. It is expanded by default, and has no status mark or duration of its own. */
    isOnlyCommand: boolean;
  }
  let { runId, stepId, index, command, showNode, showOutput, isOnlyCommand }: Props = $props();
  const shell = getShell();
  const maxUnclampedLength = 200;
  /** The command and its output with secrets unmasked. They are held only here, and only while they are shown. */
  let revealed = $state.raw<{ readonly line: string; readonly output: string } | null>(null);
  /** Whether the user expanded or collapsed the command. Null until the user does either. */
  let userExpanded = $state<boolean | null>(null);
  /** Whether the command exited with an error, but still counts as done, because its step demonstrates a refusal. */
  const isExpectedFailure = $derived(command.state === 'done' && command.exitCode !== null && command.exitCode !== 0);
  const isExpandedByDefault = $derived(
    isOnlyCommand || showOutput || isExpectedFailure || command.state === 'running' || command.state === 'failed',
  );
  const isExpanded = $derived(userExpanded ?? isExpandedByDefault);
  /**
   * Whether the command line is clamped to its first lines. This applies to a long command that was expanded
   * automatically, so that its output stays visible. A click shows all of it.
   */
  const isClamped = $derived(isExpanded && userExpanded === null && command.line.length > maxUnclampedLength);
  const isFullyExpanded = $derived(isExpanded && !isClamped);

  async function toggleSecret(): Promise<void> {
    if (revealed !== null) revealed = null;
    else {
      revealed =
        (await shell.awaitOrShowError(shell.client.call('run.reveal', { runId, step: stepId, command: index }))) ??
        null;
      userExpanded = true;
    }
  }
  const commandLine = $derived(adaptForUser(revealed?.line ?? command.line).command);
  const output = $derived((revealed?.output ?? command.output).replace(/\n$/, ''));
  const durationText = $derived(
    command.startedAt !== null && command.endedAt !== null
      ? formatPreciseDuration(command.endedAt - command.startedAt)
      : '',
  );
  /**
   * An attachment that scrolls to the newest output, where the error is after a failure. The output of a successful
   * command is shown from its start.
   */
  const scrollOutput = (element: HTMLElement) => {
    const showsEnd = output.length > 0 && command.state !== 'done';
    element.scrollTop = showsEnd ? element.scrollHeight : 0;
  };
  /** Whether the output looks like a table, whose lines must not wrap: some line starts with `+`, `|` or `----`. */
  const isTable = $derived(/^([+|]|-{4})/m.test(output));
</script>

<div class="command {command.state}">
  <div class="line">
    {#if !isOnlyCommand}<Mark kind={getStepMark(command.state)} size={14} name={command.state} />{/if}
    {#if showNode}<span class="on">{command.on}</span>{/if}
    <button
      class="text"
      class:cut={!isExpanded}
      class:clamped={isClamped}
      aria-expanded={isFullyExpanded}
      onclick={() => (userExpanded = !isFullyExpanded)}
      title={isFullyExpanded ? undefined : commandLine}
    >
      <code><Unbroken text={commandLine} /></code>
    </button>
    {#if command.hasSecret}
      <Button
        kind="quiet"
        small
        icon={revealed === null ? Eye : EyeOff}
        name={revealed === null ? words.run.showSecret : words.run.hideSecret}
        onclick={() => void toggleSecret()}
      />
    {/if}
    {#if isExpanded}<CopyButton text={commandLine} name="{words.common.copy} {command.line}" />{/if}
    {#if command.exitCode !== null && command.exitCode !== 0}
      {#if isExpectedFailure}
        <span class="exit expected" title={words.run.expectedExitExplanation}>
          {words.run.expectedExit(command.exitCode)}
        </span>
      {:else}
        <span class="exit">{words.run.exitCode(command.exitCode)}</span>
      {/if}
    {/if}
    {#if !isOnlyCommand}<time>{durationText}</time>{/if}
  </div>
  {#if isExpanded && output !== ''}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre
      class:long={command.state === 'failed'}
      class:table={isTable}
      tabindex="0"
      role="group"
      aria-label={words.run.outputOf(command.line)}
      {@attach scrollOutput}>{output}</pre>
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
  /* Preserve line breaks, because a command's input can have several lines. */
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
  /* Show more of a failed command's output, because the cause is often not in its last lines. */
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
