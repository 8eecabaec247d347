<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { Snippet } from 'svelte';
  import { findRunRefusal } from '../../shared/model/refusal.ts';
  import type { RunView, StepView } from '../../shared/model/run.ts';
  import { findActionResult } from '../lab/actions/result.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { tenthsClock } from '../lib/clock.svelte.ts';
  import { formatPreciseDuration } from '../lib/format.ts';
  import { words } from '../lib/words.ts';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import CommandOutput from './command-output.svelte';
  import JoinAnatomy from './join-anatomy.svelte';
  import { getStepText, isDataReplacingRun } from './run-text.ts';
  import { groupByResult } from './result-groups.ts';

  /**
   * One step in a run's list: its status, where it runs, its command or title, and its duration. It expands to show all
   * commands with their output.
   */
  interface Props {
    run: RunView;
    step: StepView;
    /** The state of the lab, used to show the stages of a join. Null if the lab has no nodes. */
    lab: LabState | null;
    /** Content below the output of a failed step: the reason, and the buttons to go on. */
    failureHelp?: Snippet | undefined;
  }
  let { run, step, lab, failureHelp }: Props = $props();
  const bodyId = $props.id();

  const previousStep = $derived(run.steps[run.steps.indexOf(step) - 1]);
  const stepText = $derived(getStepText(step, previousStep));
  /**
   * Whether the run was refused before it changed anything. The reason is then shown above the steps, which stay
   * collapsed.
   */
  const isRefused = $derived(findRunRefusal(run) !== null);
  /**
   * Whether this step's failure stopped the run. If the run continues, the step is being retried, e.g. with another
   * subnet, and its failure does not matter.
   */
  const hasStoppedRun = $derived(step.state === 'failed' && run.state !== 'running' && !isRefused);
  /**
   * Whether this step's output is the action's result, e.g. a list of pools. That applies to the last step with output,
   * if the action reports no result of its own.
   */
  const isOutputTheResult = $derived(
    run.kind === 'action' &&
      run.state === 'done' &&
      findActionResult(run) === null &&
      step === run.steps.findLast((other) => other.commands.some(({ output }) => output.trim() !== '')),
  );
  /**
   * Whether a command failed as expected. Such a command exists to demonstrate its error, so its output is worth
   * showing.
   */
  const hasExpectedFailure = $derived(
    step.commands.some(({ state, exitCode }) => state === 'done' && (exitCode ?? 0) !== 0),
  );
  /** Whether the user expanded or collapsed the step. Null until the user does either. */
  let isExpandedByUser = $state<boolean | null>(null);
  const showsExpectedFailure = $derived(run.kind === 'action' && hasExpectedFailure && findActionResult(run) === null);
  const isExpandedByDefault = $derived(
    step.state === 'running' || hasStoppedRun || isOutputTheResult || showsExpectedFailure,
  );
  const isExpanded = $derived(isExpandedByUser ?? isExpandedByDefault);
  /**
   * Whether the collapsed row shows the step's title instead of its command. In a data load, the steps that load a file
   * and that roll it back run the same commands, so only the titles tell them apart. The beginning of an engine's
   * command, such as `docker create --init`, does not say what a step is for. Nor does the plumbing of a deploy.
   */
  const prefersTitle = $derived(
    isDataReplacingRun(run) || step.commands[0]?.on === 'engine' || groupByResult(run).length > 0,
  );
  const isExpandable = $derived(step.commands.length > 0);
  /** The dimmed text after the command or title. */
  const note = $derived.by(() => {
    if (!isExpanded) return prefersTitle ? step.note : stepText.note;
    // A note that is the step's result is shown in the expanded body instead.
    const stepNote = step.hasResult ? '' : step.note;
    const commandCount = step.commands.length > 1 ? words.run.commandCount(step.commands.length) : '';
    return [stepNote, commandCount].filter((part) => part !== '').join(' · ');
  });
  const usesSeveralNodes = $derived(new Set(step.commands.map((command) => command.on)).size > 1);
  const durationText = $derived.by(() => {
    if (step.startedAt === null) return '';
    if (step.endedAt !== null) return formatPreciseDuration(step.endedAt - step.startedAt);
    return step.state === 'running' ? formatPreciseDuration(tenthsClock.now - step.startedAt) : '';
  });
  const visibleCommands = $derived(isExpanded ? step.commands : []);
  const isInCommandOutput = (detail: string) => visibleCommands.some(({ output }) => output.includes(detail));
</script>

<li
  class="step {step.state}"
  class:stopped={hasStoppedRun}
  class:open={isExpanded}
  aria-current={step.state === 'running' ? 'step' : undefined}
>
  <svelte:element
    this={isExpandable ? 'button' : 'div'}
    class="head"
    type={isExpandable ? 'button' : undefined}
    aria-expanded={isExpandable ? isExpanded : undefined}
    aria-controls={isExpandable ? bodyId : undefined}
    title={stepText.title}
    role={isExpandable ? 'button' : undefined}
    onclick={isExpandable ? () => (isExpandedByUser = !isExpanded) : undefined}
  >
    {#if isRefused && step.state === 'failed'}<Mark kind="warn" name={words.run.refused} />{:else}<Mark
        kind={stepText.mark}
        name={step.state}
      />{/if}
    <span class="on cut">{step.on}</span>
    <span class="what" class:titled={isDataReplacingRun(run)}>
      {#if stepText.command === null || isExpanded || prefersTitle}<span
          class="title"
          class:cut={!isDataReplacingRun(run)}
        >
          {stepText.title}
        </span>{:else}<code class="cut">{stepText.command}</code>{/if}
      {#if note}<span class="note cut" title={note}>{note}</span>{/if}
    </span>
    <time>{durationText}</time>
    <span class="fold">
      {#if isExpandable}<Icon icon={isExpanded ? ChevronDown : ChevronRight} size={14} />{/if}
    </span>
  </svelte:element>
  {#if isExpanded}
    <div class="body" id={bodyId}>
      {#if lab !== null}<JoinAnatomy {run} {step} {lab} />{/if}
      {#each visibleCommands as command, index (index)}
        <CommandOutput
          runId={run.id}
          stepId={step.id}
          {index}
          {command}
          showNode={usesSeveralNodes}
          showOutput={run.kind === 'action' && command.output.trim() !== ''}
          isOnlyCommand={visibleCommands.length === 1}
        />
      {/each}
      {#if step.hasResult}<p class="result">{step.note}</p>{/if}
      {#if step.error?.detail && !isInCommandOutput(step.error.detail)}
        <pre>{step.error.detail}</pre>
      {/if}
      {@render failureHelp?.()}
    </div>
  {/if}
</li>

<style>
  .result {
    margin: 2px 0 6px;
    overflow-wrap: anywhere;
  }
  .step {
    border-bottom: 1px solid var(--line);
  }
  .head {
    display: grid;
    grid-template-columns: 20px 64px minmax(0, 1fr) auto 14px;
    gap: 0 8px;
    align-items: center;
    width: 100%;
    min-height: 33px;
    padding: 5px 16px 5px 20px;
    border: 0;
    background: none;
    text-align: left;
  }
  button.head {
    cursor: pointer;
  }
  button.head:hover {
    background: var(--hover);
  }
  button.head:focus-visible {
    outline-offset: -2px;
  }
  .on {
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
  .what {
    display: flex;
    gap: 12px;
    align-items: baseline;
    min-width: 0;
  }
  .titled {
    display: grid;
    gap: 0;
    overflow-wrap: anywhere;
  }
  .what code {
    min-width: 0;
    font-size: 12.5px;
    line-height: 20px;
  }
  /* A long note gets the space that the command leaves, but at least a third. */
  .note {
    flex: 1 0 30%;
    max-width: max-content;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  time {
    color: var(--ink-3);
    font: 12px/16px var(--mono);
    text-align: right;
  }
  .fold {
    color: var(--ink-3);
  }
  .body {
    padding: 0 20px 8px 120px;
  }
  .running {
    background: var(--accent-soft);
    box-shadow: inset 3px 0 0 var(--accent);
  }
  .running time,
  .running .on,
  .running .note {
    color: var(--ink);
  }
  .stopped {
    background: var(--danger-soft);
    box-shadow: inset 3px 0 0 var(--danger);
  }
  .stopped time,
  .stopped .note,
  .stopped .fold,
  .running .fold {
    color: var(--ink-2);
  }
  .todo .on,
  .todo .what {
    color: var(--ink-3);
  }
  pre {
    max-height: 176px;
    overflow: auto;
    margin: 2px 0 4px;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    color: var(--term-ink);
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  @media (max-width: 1200px) {
    .body {
      padding-left: 48px;
    }
  }
  @container steps (max-width: 520px) {
    .head {
      grid-template-columns: 20px 52px minmax(0, 1fr) auto 14px;
      padding: 5px 12px 5px 16px;
    }
    .body {
      padding: 0 12px 8px 44px;
    }
    .open .note {
      display: none;
    }
  }
</style>
