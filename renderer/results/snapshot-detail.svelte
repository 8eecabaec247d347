<script lang="ts">
  import History from '@lucide/svelte/icons/history';
  import type { Snapshot } from '../../shared/model/snapshot.ts';
  import { formatDiskSize } from '../../shared/text/disk-size.ts';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatTimeAgo } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words as pageWords } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import FigureTable from './figure-table.svelte';
  import type { ResultRow } from './rows.ts';
  import Sheet from './sheet.svelte';
  import { resultWords } from './words.ts';

  /**
   * The right half of the Results page for a snapshot: its size, age and nodes, with buttons to restore or remove it.
   */
  interface Props {
    row: ResultRow;
    snapshot: Snapshot;
    /** Whether the snapshot's lab was destroyed. */
    isLabDestroyed: boolean;
    onRemoved: () => Promise<void>;
  }
  let { row, snapshot, isLabDestroyed, onRemoved }: Props = $props();

  const words = resultWords.snapshot;
  const tasks = new SnapshotTasks(getShell());
  const { lab, nodes, bytes, takenAt, recipeTitle, complete: isComplete } = $derived(snapshot);
  let isRestoreButtonBusy = $state(false);

  const summary = $derived(
    isComplete
      ? [words.lead(lab), ...(isLabDestroyed ? [words.labDestroyed(lab)] : [])].join(' ')
      : pageWords.snapshots.interrupted,
  );
  const figures = $derived([
    { name: words.figures.taken, value: formatTimeAgo(secondsClock.now - takenAt) },
    { name: words.figures.size, value: formatDiskSize(bytes) },
    { name: words.figures.recipe, value: recipeTitle },
  ]);

  async function restore(): Promise<void> {
    // Mark the button busy only if the lab is gone. Otherwise a confirmation opens, and the button must stay enabled so
    // that the focus can return to it.
    isRestoreButtonBusy = isLabDestroyed;
    await tasks.restore(snapshot);
    isRestoreButtonBusy = false;
  }

  async function remove(): Promise<void> {
    if (await tasks.remove(snapshot)) await onRemoved();
  }
</script>

<Sheet {row} {summary} figures={isComplete ? figures : []}>
  {#snippet actions()}
    <Button onclick={() => void remove()}>{words.remove}</Button>
    {#if isComplete}
      <Button icon={History} busy={isRestoreButtonBusy} onclick={() => void restore()}>
        {isLabDestroyed ? words.restoreDestroyedLab : words.restore}
      </Button>
    {/if}
  {/snippet}
  {#if nodes.length > 0}
    <FigureTable
      name={words.nodes}
      rows={[words.columns, ...nodes.map(({ name, state, cut }) => [name, words.state(state, cut)])]}
    />
  {/if}
</Sheet>
