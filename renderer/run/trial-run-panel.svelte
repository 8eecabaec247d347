<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { Snippet } from 'svelte';
  import type { RunView } from '../../shared/model/run.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import ResultLink from '../lab/test/result-link.svelte';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatPreciseDuration } from '../lib/format.ts';
  import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import StepRow from './step-row.svelte';

  /**
   * The frame of the panel for a proof or an experiment. These runs choose their steps as they go, and their result
   * matters more than the steps, so the steps are collapsed below the content.
   */
  interface Props {
    run: RunView;
    lab: LabState;
    /** What the run is doing, or its result. */
    title: string;
    subtitle: string;
    /**
     * `close` is the accessible name of the close button. `cancel` is the dialog that asks whether to cancel the run.
     */
    texts: { readonly close: string; readonly cancel: Omit<ConfirmationQuestion, 'cancelTitle'> };
    onClose: () => void;
    /** Content shown below the title while the run is in progress. */
    progress?: Snippet;
    children: Snippet;
  }
  let { run, lab, title, subtitle, texts, onClose, progress, children }: Props = $props();
  const shell = getShell();
  let showsSteps = $state(false);

  const isBusy = $derived(run.state === 'running' || run.state === 'undoing');
  const latestStep = $derived(run.steps.findLast(({ state }) => state !== 'todo'));
  const elapsedTime = $derived(formatPreciseDuration(Math.max(0, (run.endedAt ?? secondsClock.now) - run.startedAt)));

  // The question about cancelling is obsolete once the trial has ended by itself.
  $effect(() => {
    if (!isBusy && shell.questions.currentQuestion?.title === texts.cancel.title) shell.questions.submitAnswer('no');
  });

  async function cancel(): Promise<void> {
    const isConfirmed = await shell.questions.confirm({
      ...texts.cancel,
      cancelTitle: words.confirmations.keepRunning,
    });
    if (isConfirmed && run.state === 'running')
      await shell.awaitOrShowError(shell.client.call('run.cancel', { runId: run.id }));
  }
</script>

<section class="panel" data-region="steps" aria-label={run.title} tabindex="-1">
  <header>
    <div class="row">
      <div class="grow">
        <h2 aria-live="polite"><Unbroken text={title} /></h2>
        <p class="sub t12">{subtitle}</p>
        <p class="sub t12">{isBusy ? words.run.timeSoFar(elapsedTime) : words.run.totalTime(elapsedTime)}</p>
      </div>
      {#if run.state === 'running'}
        <Button small onclick={() => void cancel()}>{words.run.cancel}</Button>
      {:else if !isBusy}
        <Button small kind="quiet" icon={X} name={texts.close} onclick={onClose} />
      {/if}
    </div>
    {#if isBusy}
      {@render progress?.()}
      <p class="step t12">
        <span aria-live="polite">{latestStep?.title ?? words.run.starting}</span>{latestStep?.note
          ? `: ${latestStep.note}`
          : ''}
      </p>
    {:else}<div class="result"><ResultLink {run} /></div>{/if}
  </header>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroll" role="group" tabindex="0" aria-label={run.title}>
    {@render children()}
    <details bind:open={showsSteps}>
      <summary class="sub t12">{words.run.stepCount(run.steps.length)}</summary>
      {#if showsSteps}
        <ol>
          {#each run.steps as step (step.id)}<StepRow {run} {step} {lab} />{/each}
        </ol>
      {/if}
    </details>
  </div>
</section>

<style>
  .panel {
    container: steps / inline-size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    background: var(--surface);
    outline: none;
    overflow-wrap: break-word;
  }
  header {
    padding: 14px 20px 12px;
    border-bottom: 1px solid var(--line);
  }
  .row {
    align-items: start;
  }
  .step {
    /* Reserve two lines, so that the content below does not jump. */
    min-height: 32px;
    margin-top: 8px;
  }
  .result > :global(button) {
    margin-top: 8px;
  }
  .scroll {
    flex: 1;
    min-height: 0;
    overflow: auto;
    outline-offset: -2px;
  }
  details {
    border-top: 1px solid var(--line);
  }
  summary {
    padding: 8px 20px;
    cursor: pointer;
    outline-offset: -2px;
  }
</style>
