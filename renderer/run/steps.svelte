<script lang="ts">
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import X from '@lucide/svelte/icons/x';
  import { findFailedStep, findRunRefusal } from '../../shared/model/refusal.ts';
  import { hasRestoredEverything, type RunView } from '../../shared/model/run.ts';
  import LoadResult from '../data/load-result.svelte';
  import { getRunProgress } from '../lib/progress.ts';
  import { tenthsClock } from '../lib/clock.svelte.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { findActionResult } from '../lab/actions/result.ts';
  import { labWords } from '../lab/words.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { RunDurationStore } from './run-durations.ts';
  import Receipt from './receipt.svelte';
  import Refusal from './refusal.svelte';
  import { buildCancelRunQuestion } from './questions.ts';
  import {
    getRunFooter,
    getStepProgress,
    isDataReplacingRun,
    isLoadingData,
    getRunNote,
    getRunHeading,
  } from './run-text.ts';
  import Group from './result-group.svelte';
  import StepRow from './step-row.svelte';
  import WaysOut from './ways-out.svelte';
  import { groupByResult } from './result-groups.ts';

  /**
   * The panel with a run's steps: a heading, a progress bar, the list of steps, and the buttons to cancel or leave. It
   * either fills the run page, or is shown on the lab screen, beside the canvas.
   * Above the steps, it shows the run's outcome: an action's result, the summary of a data load, the receipt that lists
   * what was removed, or a refusal (a failure before any change). A failed run waits until the user decides how to go
   * on.
   */
  interface Props {
    run: RunView;
    /** The state of the lab, or null while it has no nodes. */
    lab: LabState | null;
    onShowScript?: () => void;
    /** Closes the panel after the run has ended. It is passed only if the panel is on the lab screen. */
    onClose?: () => void;
    /** Navigates to the lab and opens a terminal on a node. */
    onOpenTerminal: (node: string) => void;
  }
  let { run, lab, onShowScript, onClose, onOpenTerminal }: Props = $props();
  const shell = getShell();
  const isOnLabScreen = $derived(onClose !== undefined);
  let stepList = $state<HTMLOListElement | null>(null);
  /** The id of the run that is being cancelled, or null. */
  let cancellingRunId = $state<string | null>(null);

  const labSummary = $derived(shell.stores.lab(run.lab));
  const recipe = $derived(labSummary?.recipe ?? '');
  const isRecipeKnown = $derived(recipe !== '');
  const nodeCount = $derived(labSummary?.nodes.length ?? 0);
  const durations = new RunDurationStore(localStorage);
  // The key under which the duration is stored. Actions and drills use their title, because their durations differ
  // widely.
  const durationKey = $derived(run.kind === 'action' || run.kind === 'drill' ? run.title : run.kind);
  const lastDurationMs = $derived(isRecipeKnown ? durations.get(durationKey, recipe, nodeCount) : null);
  // Store the duration of a successful run, as the estimate for the next one.
  $effect(() => {
    if (run.state === 'done' && run.endedAt !== null && isRecipeKnown)
      durations.set(durationKey, recipe, nodeCount, run.endedAt - run.startedAt);
  });

  let showsAllCommands = $state(false);
  /** A failed run shows its single steps, because its error is in the output of one of them. */
  const allGroups = $derived(run.state === 'failed' ? [] : groupByResult(run));
  /** The run as the product's guide would tell it. Empty if its single steps are shown instead. */
  const groups = $derived(showsAllCommands ? [] : allGroups);
  const commandCount = $derived(run.steps.reduce((sum, { commands }) => sum + commands.length, 0));
  const progress = $derived(getRunProgress(run));
  const currentStep = $derived(run.steps[progress.stepNumber - 1]);
  const isCancelling = $derived(run.state === 'running' && cancellingRunId === run.id);
  const statusHeading = $derived(isCancelling ? words.run.cancelling : getRunHeading(run));
  const note = $derived.by(() => {
    if (isCancelling && isDataReplacingRun(run)) return words.run.cancellingRestore;
    if (isCancelling) return run.kind === 'destroy' ? words.run.cancellingDestroy : words.run.cancellingNote;
    // The note of an ended run ignores `now`. Not reading the clock then keeps its ticks from recomputing the note.
    const now = run.endedAt === null ? tenthsClock.now : run.startedAt;
    return getRunNote(run, now, lastDurationMs);
  });
  const actionResult = $derived(findActionResult(run));
  const refusal = $derived(findRunRefusal(run));
  /**
   * The error of a failed data load. Such a run ends at once instead of waiting in the state `failed`, so no step shows
   * the error.
   */
  const loadError = $derived(isLoadingData(run) && run.state !== 'failed' ? run.error : undefined);
  const hasEnded = $derived(run.state !== 'running' && run.state !== 'failed' && run.state !== 'undoing');
  const footer = $derived(getRunFooter(run));
  const isPartlyRestored = $derived(
    run.kind === 'restore-snapshot' && run.state === 'cancelled' && !hasRestoredEverything(run),
  );
  const canOpenLab = $derived(run.kind !== 'destroy' && labSummary !== undefined);

  /** The text for screen readers, which changes once per step. */
  const announcement = $derived.by(() => {
    if (run.state === 'failed' && refusal === null)
      return words.run.announceFailure(currentStep?.title ?? run.title, run.error?.message ?? '');
    if (run.state === 'running' && !isCancelling)
      return words.run.announceStep(progress.stepNumber, progress.stepCount, currentStep?.title ?? '');
    return `${run.title}: ${statusHeading}`;
  });

  // Scroll to the top if a message is shown there. Otherwise keep the running or failed step in view.
  $effect(() => {
    const stepIndex = progress.stepNumber - 1;
    const hasMessageAtTop = refusal !== null || loadError !== undefined || Boolean(run.loaded);
    if (hasMessageAtTop) return void stepList?.parentElement?.scrollTo({ top: 0 });
    if (run.state !== 'running' && run.state !== 'failed') return;
    const current = groups.length === 0 ? stepList?.children[stepIndex] : stepList?.querySelector('[aria-current]');
    current?.scrollIntoView({ block: 'nearest' });
    // A failed step can be taller than the window, and its buttons matter most.
    if (run.state === 'failed') stepList?.querySelector('.ways-out')?.scrollIntoView({ block: 'nearest' });
  });

  async function cancel(): Promise<void> {
    const isConfirmed = await shell.questions.confirm(buildCancelRunQuestion(run));
    // The run may have ended or failed before the user answered.
    if (isConfirmed && run.state === 'running') {
      const { id } = run;
      cancellingRunId = id;
      await shell.awaitOrShowError(shell.client.call('run.cancel', { runId: id }));
      if (cancellingRunId === id) cancellingRunId = null;
    } else if (isConfirmed && run.state === 'failed' && !isDataReplacingRun(run)) {
      // A failed run cannot be cancelled, but undoing it removes what a cancellation would remove.
      await shell.awaitOrShowError(shell.client.call('run.undo', { runId: run.id }));
    }
  }
</script>

{#snippet scriptButton()}
  {#if onShowScript !== undefined && (canOpenLab || run.state === 'running')}
    <Button small icon={ScrollText} disabled={!canOpenLab} onclick={onShowScript}>{words.run.asScript}</Button>
  {/if}
{/snippet}

<section class="steps" data-region="steps" aria-label={run.title} tabindex="-1">
  <header>
    <div class="row">
      <div class="grow">
        <h2><Unbroken text={isOnLabScreen ? run.title : statusHeading} /></h2>
        <p class="sub t12 two">
          <RichText isAdvice text={isOnLabScreen ? `${statusHeading} · ${note}` : note} />
        </p>
      </div>
      {#if allGroups.length === 0}{@render scriptButton()}{/if}
      {#if isPartlyRestored}
        <Button small kind="primary" onclick={() => void new SnapshotTasks(shell).finishRestore(run.lab)}>
          {words.run.finishRestore}
        </Button>
      {/if}
      {#if run.state === 'running'}
        <Button small busy={isCancelling} onclick={() => void cancel()}>{words.run.cancel}</Button>
      {:else if hasEnded && onClose !== undefined}
        <Button small kind="quiet" icon={X} name={labWords.actions.closeSteps} onclick={onClose} />
      {:else if hasEnded}
        {#if canOpenLab}
          <Button
            small
            kind={isPartlyRestored ? 'plain' : 'primary'}
            onclick={() => {
              shell.dismissRun(run.lab);
              shell.router.go({ page: 'lab', lab: run.lab });
            }}
          >
            {words.run.openLab(run.lab)}
          </Button>
        {/if}
        <Button small kind={canOpenLab ? 'plain' : 'primary'} onclick={() => shell.router.go({ page: 'home' })}>
          {words.common.home}
        </Button>
      {/if}
    </div>
    <div
      class="progress"
      role="progressbar"
      aria-label={run.title}
      aria-valuemin={0}
      aria-valuemax={Math.max(1, progress.stepCount)}
      aria-valuenow={run.steps.filter((step) => step.state === 'done' || step.state === 'skipped').length}
    >
      {#each run.steps as step (step.id)}
        <i class={step.state} class:refused={refusal !== null}><b style="width:{getStepProgress(step) * 100}%"></b></i>
      {/each}
    </div>
  </header>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" role="group" tabindex="0" aria-label={run.title}>
    {#if actionResult !== null}<p class="answer"><RichText text={actionResult} /></p>{/if}
    {#if run.loaded}<LoadResult lab={run.lab} result={run.loaded} hadEarlierData={run.kind === 'load-data'} />{/if}
    {#if run.receipt}<Receipt receipt={run.receipt} />{/if}
    {#if refusal !== null}
      <Refusal runId={run.id} error={refusal} />
    {:else if run.state === 'failed' && findFailedStep(run) === undefined}
      <div class="stopped"><WaysOut {run} failedStep={undefined} {onOpenTerminal} /></div>
    {:else if loadError !== undefined}
      <div class="stopped two" role="alert">
        <p><RichText text={loadError.message} /></p>
        {#if loadError.detail && !run.steps.some(({ error }) => error?.detail === loadError.detail)}
          <pre class="listing">{loadError.detail}</pre>
        {/if}
        {#if loadError.fix}<p class="sub"><RichText isAdvice text={loadError.fix} /></p>{/if}
      </div>
    {/if}
    <ol bind:this={stepList}>
      {#each groups as group (group.title)}<Group {group} />{/each}
      {#each groups.length === 0 ? run.steps : [] as step (step.id)}
        {#snippet recoveryButtons()}<WaysOut {run} failedStep={step} {onOpenTerminal} />{/snippet}
        <StepRow
          {run}
          {step}
          {lab}
          failureHelp={step.state === 'failed' && run.state === 'failed' && refusal === null
            ? recoveryButtons
            : undefined}
        />
      {/each}
    </ol>
  </div>
  <!-- On the lab screen, the heading already shows the run's title. -->
  {#if allGroups.length > 0}
    <footer class="row">
      <span class="grow">
        <Button
          small
          kind="quiet"
          aria-expanded={showsAllCommands}
          onclick={() => (showsAllCommands = !showsAllCommands)}
        >
          {showsAllCommands ? words.run.showResults : words.run.showAllCommands(commandCount)}
        </Button>
      </span>
      {@render scriptButton()}
    </footer>
  {/if}
  {#if footer !== run.title || (!isOnLabScreen && allGroups.length === 0)}<footer>{footer}</footer>{/if}
  <div class="unseen" aria-live="polite">{announcement}</div>
</section>

<style>
  .steps {
    container: steps / inline-size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    background: var(--surface);
    outline: none;
  }
  header {
    padding: 14px 20px 12px;
    border-bottom: 1px solid var(--line);
  }
  .two {
    overflow-wrap: anywhere;
  }
  .progress {
    display: flex;
    gap: 2px;
    height: 4px;
    margin-top: 10px;
    overflow: hidden;
    border-radius: 2px;
  }
  .progress i {
    flex: 1;
    background: var(--hover);
  }
  .progress b {
    display: block;
    height: 100%;
    background: var(--accent);
    transition: width var(--m-move) var(--ease);
  }
  .progress .running {
    background: color-mix(in srgb, var(--accent) 35%, var(--hover));
  }
  .progress .failed {
    background: var(--danger);
  }
  .progress .failed b {
    background: var(--danger);
  }
  .progress .failed.refused,
  .progress .failed.refused b {
    background: var(--warn);
  }
  .scroll {
    flex: 1;
    min-height: 0;
    overflow: auto;
    outline-offset: -2px;
  }
  .answer {
    padding: 12px 20px;
    border-bottom: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .stopped {
    padding: 8px 20px 12px;
    border-bottom: 1px solid var(--line);
    background: var(--danger-soft);
  }
  footer {
    padding: 10px 20px;
    border-top: 1px solid var(--line);
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
    overflow-wrap: anywhere;
  }
  .stopped .listing {
    margin: 6px 0;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
