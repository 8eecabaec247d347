<script lang="ts">
  import type { ProofView } from '../../../shared/model/proof.ts';
  import type { RunView } from '../../../shared/model/run.ts';
  import { summariseProof, describeProofRestore } from '../../../shared/text/proof-text.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import ChangedTimers from '../../results/changed-timers.svelte';
  import ProofTable from '../../results/proof/proof-table.svelte';
  import TrialRunPanel from '../../run/trial-run-panel.svelte';
  import { SnapshotTasks } from '../../snapshots/snapshot-tasks.ts';
  import type { LabState } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /**
   * The panel beside the canvas that shows a proof. It has a progress bar, a table of results, and how the lab differs
   * afterwards.
   */
  interface Props {
    run: RunView;
    proof: ProofView;
    lab: LabState;
    onClose: () => void;
  }
  let { run, proof, lab, onClose }: Props = $props();
  const shell = getShell();
  const proofWords = labWords.proof;

  const isInProgress = $derived(run.state === 'running' || run.state === 'undoing');
  const title = $derived.by(() => {
    if (isInProgress) return run.state === 'running' ? run.title : proofWords.restoringLab;
    if (run.error !== undefined) return proofWords.failed;
    return summariseProof(proof) ?? (run.state === 'done' ? proofWords.nothingTried : proofWords.cancelled);
  });
</script>

<TrialRunPanel {run} {lab} {title} subtitle={proofWords.testedHeadline(proof.headline)} texts={proofWords} {onClose}>
  {#snippet progress()}
    <div
      class="progress"
      role="progressbar"
      aria-label={run.title}
      aria-valuemin={0}
      aria-valuemax={proof.nodes.length}
      aria-valuenow={proof.trials.length}
    >
      {#each proof.nodes as node (node)}
        {@const isTested = proof.trials.some((trial) => trial.node === node)}
        <i class:done={isTested} class:now={proof.current === node}></i>
      {/each}
    </div>
  {/snippet}
  {#if run.error !== undefined}
    <div class="failure" role="alert">
      <p><b><RichText text={run.error.message} /></b></p>
      <!-- The lab could not be restored after the proof, so its snapshot was kept. -->
      {#if run.state === 'kept'}
        <p>{proofWords.labNotRestored}</p>
        <Button small kind="primary" onclick={() => void new SnapshotTasks(shell).finishRestore(run.lab)}>
          {proofWords.finishRestore}
        </Button>
      {/if}
    </div>
  {/if}
  <ProofTable {proof} isRunning={run.state === 'running'} />
  {#if proof.timers?.length}<div class="afterwards"><ChangedTimers report={proof} /></div>{/if}
  {#if proof.changes !== null}
    <div class="afterwards">
      <h3>{proofWords.changesHeading}</h3>
      {#each describeProofRestore(proof) as line (line)}<p class="sub t12">{line}</p>{/each}
      <ul class="t12">
        {#each proof.changes as change, index (index)}<li><RichText text={change} /></li>{/each}
      </ul>
    </div>
  {/if}
</TrialRunPanel>

<style>
  .progress {
    display: flex;
    gap: 2px;
    height: 4px;
    margin-top: 10px;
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
  .afterwards {
    border-top: 1px solid var(--line);
  }
  ul {
    padding-left: 16px;
    list-style: disc;
  }
</style>
