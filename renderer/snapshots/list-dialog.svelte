<script lang="ts">
  import type { Snapshot } from '../../shared/model/snapshot.ts';
  import { formatDiskSize } from '../../shared/text/disk-size.ts';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatCountWithNoun, formatTimeWithDay } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Failure from '../parts/failure.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import { SnapshotList } from './snapshot-list.svelte.ts';
  import type { SnapshotTasks } from './snapshot-tasks.ts';

  /** The dialog that lists snapshots, and restores or removes them. */
  interface Props {
    /** Null for all labs, including destroyed ones. */
    lab: string | null;
    tasks: SnapshotTasks;
    onClose: () => void;
  }
  let { lab, tasks, onClose }: Props = $props();

  const shell = getShell();
  const text = words.snapshots;
  const snapshots = new SnapshotList(shell);
  snapshots.reloadOnChanges();
  const shown = $derived(snapshots.all?.filter((snapshot) => lab === null || snapshot.lab === lab));
  let closeButton = $state<HTMLButtonElement | null>(null);
  let restoring = $state.raw<Snapshot | null>(null);

  const isDestroyed = (name: string) => shell.stores.labs !== null && shell.stores.lab(name) === undefined;

  function describe({ lab: owner, complete, takenAt, recipeTitle, nodes, bytes }: Snapshot): string {
    const labParts = lab === null ? [isDestroyed(owner) ? text.ofDestroyedLab(owner) : owner] : [];
    if (!complete) return [...labParts, text.interrupted].join(' · ');
    return [
      ...labParts,
      formatTimeWithDay(takenAt, secondsClock.now),
      recipeTitle,
      formatCountWithNoun(nodes.length, 'node'),
      ...nodes.flatMap(({ name, state, cut }) => (state === 'running' && !cut ? [] : text.nodeState(name, state, cut))),
      ...(bytes === null ? [] : [formatDiskSize(bytes)]),
    ].join(' · ');
  }

  async function restore(snapshot: Snapshot): Promise<void> {
    // Before a confirmation, the button must stay enabled, so that the focus can return to it.
    restoring = isDestroyed(snapshot.lab) ? snapshot : null;
    if (await tasks.restore(snapshot)) onClose();
    restoring = null;
  }

  async function remove(snapshot: Snapshot): Promise<void> {
    if (!(await tasks.remove(snapshot))) return;
    shell.snapshotDialogs.removalCount++;
    // The button that had the focus has disappeared with the snapshot.
    closeButton?.focus();
  }

  function take(name: string): void {
    void shell.awaitOrShowError(tasks.take(name));
    onClose();
  }
</script>

<Dialog open title={text.listTitle(lab)} lead={text.listLead} width={600} focus={() => closeButton} {onClose}>
  {#if snapshots.error !== null}<Failure error={snapshots.error} />
  {:else if shown === undefined}<p class="dim">{text.loading}</p>
  {:else if shown.length === 0}<p class="dim">{text.none}</p>{/if}
  <ul>
    {#each shown ?? [] as snapshot (`${snapshot.lab} ${snapshot.name}`)}
      <li aria-label={snapshot.name}>
        <div>
          <b><Unbroken text={snapshot.name} /></b>
          <p class="sub t12"><Unbroken text={describe(snapshot)} /></p>
        </div>
        <Button small kind="quiet" onclick={() => void remove(snapshot)}>{text.remove}</Button>
        {#if snapshot.complete}
          <Button small busy={restoring === snapshot} onclick={() => void restore(snapshot)}>
            {isDestroyed(snapshot.lab) ? text.restoreDestroyedLab : text.restore}
          </Button>
        {/if}
      </li>
    {/each}
  </ul>
  {#snippet actions()}
    <Button bind:element={closeButton} onclick={onClose}>{words.common.close}</Button>
    {#if lab !== null && !isDestroyed(lab)}
      {@const name = lab}
      <Button kind="primary" onclick={() => take(name)}>{text.take}</Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  li {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 8px 0;
    border-top: 1px solid var(--line);
  }
  li div {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
