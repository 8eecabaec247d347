<script lang="ts">
  import X from '@lucide/svelte/icons/x';
  import type { ProofView } from '../../../shared/model/proof.ts';
  import type { RunView } from '../../../shared/model/run.ts';
  import { proofSummary, putBackWords } from '../../../shared/text/proof-words.ts';
  import { seconds } from '../../lib/clock.svelte.ts';
  import { took } from '../../lib/format.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import StepRow from '../../run/step-row.svelte';
  import { SnapshotTasks } from '../../snapshots/snapshot-tasks.ts';
  import type { LabState } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import ProofTable from './proof-table.svelte';

  interface Props {
    run: RunView;
    proof: ProofView;
    lab: LabState;
    onClose: () => void;
  }
  let { run, proof, lab, onClose }: Props = $props();
  const shell = getShell();
  const text = labWords.proof;
  let showsSteps = $state(false);

  const isBusy = $derived(run.state === 'running' || run.state === 'undoing');
  const title = $derived.by(() => {
    if (isBusy) return run.state === 'running' ? run.title : text.puttingBack;
    if (run.error !== undefined) return text.failed;
    return proofSummary(proof) ?? (run.state === 'done' ? text.nothingTried : text.cancelled);
  });
  const step = $derived(run.steps.findLast(({ state }) => state !== 'todo'));
  const time = $derived(took(Math.max(0, (run.endedAt ?? seconds.now) - run.startedAt)));

  async function cancel(): Promise<void> {
    const agreed = await shell.questions.ask({ ...text.cancel, keep: words.ask.continue });
    if (agreed && run.state === 'running') await shell.attempt(shell.client.call('run.cancel', { runId: run.id }));
  }
</script>

<section class="proof" data-region="steps" aria-label={run.title} tabindex="-1">
  <header>
    <div class="row">
      <div class="grow">
        <h2 aria-live="polite">{title}</h2>
        <p class="sub t12">{text.claim(proof.headline)}</p>
        <p class="sub t12">{isBusy ? words.run.soFar(time) : words.run.inTotal(time)}</p>
      </div>
      {#if run.state === 'running'}
        <Button small onclick={() => void cancel()}>{words.run.cancel}</Button>
      {:else if !isBusy}
        <Button small kind="quiet" icon={X} name={text.close} onclick={onClose} />
      {/if}
    </div>
    {#if isBusy}
      <div
        class="progress"
        role="progressbar"
        aria-label={run.title}
        aria-valuemin={0}
        aria-valuemax={proof.nodes.length}
        aria-valuenow={proof.trials.length}
      >
        {#each proof.nodes as node (node)}
          <i class:done={proof.trials.some((one) => one.node === node)} class:now={proof.current === node}></i>
        {/each}
      </div>
      <p class="step t12">
        <span aria-live="polite">{step?.title ?? words.run.starting}</span>{step?.note ? `: ${step.note}` : ''}
      </p>
    {/if}
  </header>
  <div class="scroll">
    {#if run.error !== undefined}
      <div class="failure" role="alert">
        <p><b><RichText text={run.error.message} /></b></p>
        {#if run.state === 'kept'}
          <p>{text.notBack}</p>
          <Button small kind="primary" onclick={() => void new SnapshotTasks(shell).finishRestore(run.lab)}>
            {text.finish}
          </Button>
        {/if}
      </div>
    {/if}
    <ProofTable {proof} isRunning={run.state === 'running'} />
    {#if proof.changes !== null}
      <div class="afterwards">
        <h3>{text.afterwards}</h3>
        {#each putBackWords(proof) as line (line)}<p class="sub t12">{line}</p>{/each}
        <ul class="t12">
          {#each proof.changes as change, index (index)}<li><RichText text={change} /></li>{/each}
        </ul>
      </div>
    {/if}
    <details bind:open={showsSteps}>
      <summary class="sub t12">{text.steps(run.steps.length)}</summary>
      {#if showsSteps}
        <ol>
          {#each run.steps as one (one.id)}<StepRow {run} step={one} {lab} />{/each}
        </ol>
      {/if}
    </details>
  </div>
</section>

<style>
  .proof {
    container: steps / inline-size;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    border-right: 1px solid var(--line);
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
  .progress {
    display: flex;
    gap: 2px;
    height: 4px;
    margin: 10px 0 8px;
    overflow: hidden;
    border-radius: 2px;
  }
  i {
    flex: 1;
    background: var(--hover);
  }
  .now {
    background: color-mix(in srgb, var(--accent) 35%, var(--hover));
  }
  .done {
    background: var(--accent);
  }
  .step {
    /* Two lines, so that the table does not jump. */
    min-height: 32px;
  }
  .scroll {
    flex: 1;
    min-height: 0;
    overflow: auto;
  }
  .failure,
  .afterwards {
    display: grid;
    gap: 4px;
    justify-items: start;
    padding: 12px 20px;
    overflow-wrap: anywhere;
  }
  .failure {
    background: var(--danger-soft);
  }
  .afterwards,
  details {
    border-top: 1px solid var(--line);
  }
  ul {
    padding-left: 16px;
    list-style: disc;
  }
  summary {
    padding: 8px 20px;
    cursor: pointer;
    outline-offset: -2px;
  }
</style>
