<script lang="ts">
  import ScrollText from '@lucide/svelte/icons/scroll-text';
  import X from '@lucide/svelte/icons/x';
  import { failedStep, refusalOf } from '../../shared/model/refusal.ts';
  import type { RunView } from '../../shared/model/run.ts';
  import LoadResult from '../data/load-result.svelte';
  import { progressOf } from '../lib/progress.ts';
  import { tenths } from '../lib/clock.svelte.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { resultOf } from '../lab/actions/result.ts';
  import { labWords } from '../lab/words.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { LastTime } from './last-time.ts';
  import Receipt from './receipt.svelte';
  import Refusal from './refusal.svelte';
  import { cancelQuestion } from './questions.ts';
  import { footerText, progressWithin, replacesData, runNote, runTitle } from './run-text.ts';
  import StepRow from './step-row.svelte';
  import WaysOut from './ways-out.svelte';

  interface Props {
    run: RunView;
    /** The observed lab. Null while it has no nodes. */
    lab: LabState | null;
    onScript?: () => void;
    /** Set if the steps are beside the lab's screen. They can be closed after the run has ended. */
    onClose?: () => void;
    /** Goes to the lab and opens a shell on that node. */
    onShell: (node: string) => void;
  }
  let { run, lab, onScript, onClose, onShell }: Props = $props();
  const shell = getShell();
  let list = $state<HTMLOListElement | null>(null);
  /** Id of the run that is being cancelled. */
  let cancelAsked = $state<string | null>(null);

  const summary = $derived(shell.stores.lab(run.lab));
  const recipe = $derived(summary?.recipe ?? '');
  const nodes = $derived(summary?.nodes.length ?? 0);
  const times = new LastTime(localStorage);
  // Different actions and drills take very different times.
  const task = $derived(run.kind === 'action' || run.kind === 'drill' ? run.title : run.kind);
  const lastTime = $derived(recipe === '' ? null : times.get(task, recipe, nodes));
  $effect(() => {
    if (run.state === 'done' && run.endedAt !== null && recipe !== '')
      times.keep(task, recipe, nodes, run.endedAt - run.startedAt);
  });

  const progress = $derived(progressOf(run));
  const now = $derived(run.steps[progress.at - 1]);
  const cancelling = $derived(run.state === 'running' && cancelAsked === run.id);
  const title = $derived(cancelling ? words.run.cancelling : runTitle(run));
  const note = $derived.by(() => {
    if (cancelling && replacesData(run)) return words.run.cancellingRestore;
    if (cancelling) return run.kind === 'destroy' ? words.run.cancellingDestroy : words.run.cancellingNote;
    return runNote(run, run.endedAt === null ? tenths.now : run.startedAt, lastTime);
  });
  const result = $derived(resultOf(run));
  const refusal = $derived(refusalOf(run));
  /** A failed load leaves nothing to decide, so no step shows its error. */
  const loadError = $derived(run.kind === 'load-data' && run.state !== 'failed' ? run.error : undefined);
  const footer = $derived(footerText(run));
  const isPartlyRestored = $derived(run.kind === 'restore-snapshot' && run.state === 'cancelled');
  const hasLab = $derived(run.kind !== 'destroy' && summary !== undefined);

  /** For screen readers, one sentence per step. */
  const announcement = $derived.by(() => {
    if (run.state === 'failed' && refusal === null)
      return words.run.announceFailure(now?.title ?? run.title, run.error?.message ?? '');
    if (run.state === 'running' && !cancelling)
      return words.run.announceStep(progress.at, progress.all, now?.title ?? '');
    return `${run.title}: ${title}`;
  });

  // Keeps the running or failed step visible.
  $effect(() => {
    const at = progress.at - 1;
    if (refusal !== null || loadError !== undefined || run.loaded)
      return void list?.parentElement?.scrollTo({ top: 0 });
    if (run.state !== 'running' && run.state !== 'failed') return;
    list?.children[at]?.scrollIntoView({ block: 'nearest' });
    // A failed step can be longer than the window, and its buttons matter most.
    if (run.state === 'failed') list?.querySelector('.ways-out')?.scrollIntoView({ block: 'nearest' });
  });

  async function cancel(): Promise<void> {
    const agreed = await shell.questions.ask(cancelQuestion(run));
    // The run may have ended or failed before the user answered.
    if (agreed && run.state === 'running') {
      const { id } = run;
      cancelAsked = id;
      await shell.attempt(shell.client.call('run.cancel', { runId: id }));
      if (cancelAsked === id) cancelAsked = null;
    } else if (agreed && run.state === 'failed' && !replacesData(run))
      await shell.attempt(shell.client.call('run.undo', { runId: run.id }));
  }
</script>

<section class="steps" data-region="steps" aria-label={run.title} tabindex="-1">
  <header>
    <div class="row">
      <div class="grow">
        <h2>{onClose === undefined ? title : run.title}</h2>
        <p class="sub t12 two">
          <RichText advice text={onClose === undefined ? note : `${title} · ${note}`} />
        </p>
      </div>
      {#if onScript !== undefined && (hasLab || run.state === 'running')}
        <Button small icon={ScrollText} disabled={!hasLab} onclick={onScript}>{words.run.asScript}</Button>
      {/if}
      {#if isPartlyRestored}
        <Button small kind="primary" onclick={() => void new SnapshotTasks(shell).finishRestore(run.lab)}>
          {words.run.finishRestore}
        </Button>
      {/if}
      {#if run.state === 'running'}
        <Button small busy={cancelling} onclick={() => void cancel()}>{words.run.cancel}</Button>
      {:else if run.state !== 'failed' && run.state !== 'undoing' && onClose !== undefined}
        <Button small kind="quiet" icon={X} name={labWords.actions.close} onclick={onClose} />
      {:else if run.state !== 'failed' && run.state !== 'undoing'}
        {#if hasLab}
          <Button
            small
            kind={isPartlyRestored ? 'plain' : 'primary'}
            onclick={() => {
              shell.leave(run.lab);
              shell.router.go({ page: 'lab', lab: run.lab });
            }}
          >
            {words.run.openLab(run.lab)}
          </Button>
        {/if}
        <Button small kind={hasLab ? 'plain' : 'primary'} onclick={() => shell.router.go({ page: 'home' })}>
          {words.common.home}
        </Button>
      {/if}
    </div>
    <div
      class="progress"
      role="progressbar"
      aria-label={run.title}
      aria-valuemin={0}
      aria-valuemax={Math.max(1, progress.all)}
      aria-valuenow={run.steps.filter((step) => step.state === 'done' || step.state === 'skipped').length}
    >
      {#each run.steps as step (step.id)}
        <i class={step.state} class:refused={refusal !== null}><b style="width:{progressWithin(step) * 100}%"></b></i>
      {/each}
    </div>
  </header>
  <div class="scroll">
    {#if result !== null}<p class="answer"><RichText text={result} /></p>{/if}
    {#if run.loaded}<LoadResult lab={run.lab} result={run.loaded} />{/if}
    {#if run.receipt}<Receipt receipt={run.receipt} />{/if}
    {#if refusal !== null}
      <Refusal runId={run.id} error={refusal} />
    {:else if run.state === 'failed' && failedStep(run) === undefined}
      <div class="stopped"><WaysOut {run} step={undefined} {onShell} /></div>
    {:else if loadError !== undefined}
      <div class="stopped two" role="alert">
        <p><RichText text={loadError.message} /></p>
        {#if loadError.fix}<p class="sub"><RichText advice text={loadError.fix} /></p>{/if}
      </div>
    {/if}
    <ol bind:this={list}>
      {#each run.steps as step (step.id)}
        {#snippet ways()}<WaysOut {run} {step} {onShell} />{/snippet}
        <StepRow
          {run}
          {step}
          {lab}
          help={step.state === 'failed' && run.state === 'failed' && refusal === null ? ways : undefined}
        />
      {/each}
    </ol>
  </div>
  {#if onClose === undefined || footer !== run.title}<footer>{footer}</footer>{/if}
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
</style>
