<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';

  interface Props {
    lab: string;
  }
  let { lab }: Props = $props();
  const text = words.snapshots;
  const shell = getShell();
  const run = $derived(shell.stores.findSnapshotRun(lab));
  let cancelledRunId = $state<string | null>(null);

  /** Cancels without confirmation, because only the unfinished snapshot is lost. */
  async function cancel(runId: string): Promise<void> {
    cancelledRunId = runId;
    await shell.awaitOrShowError(shell.client.call('run.cancel', { runId }));
  }
</script>

<!--
  A notice while a snapshot is being taken, with a Cancel button. It is on the canvas because it explains why the nodes
  are paused.
-->
<div class="place" role="status">
  {#if run !== undefined}
    <div class="saving">
      <Mark kind="run" />
      <span>{text.inProgress(run.snapshot ?? '')}</span>
      <Button small busy={cancelledRunId === run.id} onclick={() => void cancel(run.id)}>{words.common.cancel}</Button>
    </div>
  {/if}
</div>

<style>
  .place {
    display: contents;
  }
  .saving {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 4px 4px 4px 12px;
    border: 1px solid var(--edge);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-2);
    pointer-events: auto;
  }
</style>
