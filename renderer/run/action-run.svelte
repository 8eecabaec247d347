<script lang="ts">
  import { untrack } from 'svelte';
  import type { WireError } from '../../shared/errors.ts';
  import type { RunView } from '../../shared/model/run.ts';
  import { resultOf } from '../lab/actions/result.ts';
  import ExperimentPanel from '../lab/experiment/experiment-panel.svelte';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import ProofPanel from '../lab/proof/proof-panel.svelte';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';
  import Steps from './steps.svelte';
  import { showDoneToast } from './done-toast.ts';

  interface Props {
    runId: string;
    lab: LabState;
    onShell: (node: string) => void;
    /** A walkthrough is open, which tells the learner what an action has done. */
    isInWalkthrough: boolean;
  }
  let { runId, lab, onShell, isInWalkthrough }: Props = $props();
  const shell = getShell();
  let run = $state.raw<RunView | null>(null);
  let ended = $state.raw<WireError | null>(null);

  const close = () => shell.leave(lab.name);

  $effect(() => {
    ended = null;
    return shell.client.subscribe(
      'run',
      { runId },
      (value) => {
        run = value;
        // A proof or an experiment stays until it is closed, however it has ended.
        if (value.proof !== undefined || value.experiment !== undefined) return;
        // After the user chose to keep the lab as is, there is nothing left to decide. A load ends that way by itself,
        // with an error to read.
        if (value.state === 'kept' && value.kind !== 'load-data') close();
        // The lab itself shows the result of a restore. The output of an action stays, so that the user can read it.
        const isRead =
          value.kind !== 'restore-snapshot' && (!untrack(() => isInWalkthrough) || resultOf(value) !== null);
        if (value.state !== 'done' || isRead) return;
        close();
        showDoneToast(shell, value);
      },
      (error) => (ended = error),
    );
  });
  // A restarted backend does not know the run. Its commands are still in the command history.
  $effect(() => {
    if (ended !== null) close();
  });
</script>

<div class="action">
  {#if run?.proof !== undefined && run.id === runId}
    <ProofPanel {run} proof={run.proof} {lab} onClose={close} />
  {:else if run?.experiment !== undefined && run.id === runId}
    <ExperimentPanel {run} view={run.experiment} {lab} onClose={close} />
  {:else if run !== null && run.id === runId}
    <Steps {run} {lab} {onShell} onClose={close} />
  {:else}
    <p class="wait dim"><Mark kind="run" />{words.run.starting}</p>
  {/if}
</div>

<style>
  .action {
    display: grid;
    min-width: 0;
    min-height: 0;
  }
  .wait {
    display: flex;
    gap: 8px;
    align-items: center;
    align-self: start;
    padding: 16px;
  }
</style>
