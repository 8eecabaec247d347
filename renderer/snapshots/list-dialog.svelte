<script lang="ts">
  import Camera from '@lucide/svelte/icons/camera';
  import Trash2 from '@lucide/svelte/icons/trash-2';
  import { tick, untrack } from 'svelte';
  import { diskSize } from '../../shared/text/disk-size.ts';
  import type { Snapshot } from '../../shared/model/snapshot.ts';
  import { seconds } from '../lib/clock.svelte.ts';
  import { ago, moment } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Empty from '../parts/empty.svelte';
  import Mark from '../parts/mark.svelte';
  import Notice from '../parts/notice.svelte';
  import type { DialogProps } from './dialog-props.ts';
  import { SnapshotList } from './snapshot-list.svelte.ts';

  let { lab, tasks, onClose }: DialogProps = $props();
  const text = words.snapshots;
  const shell = getShell();
  const list = untrack(() => new SnapshotList(shell, lab));
  list.follow();
  let close = $state<HTMLButtonElement | null>(null);

  async function restore(snapshot: Snapshot): Promise<void> {
    if (await tasks.restore(snapshot)) onClose();
  }

  async function remove(snapshot: Snapshot): Promise<void> {
    if (!(await tasks.remove(snapshot))) return;
    await list.read();
    // The button that had the focus disappeared with its row.
    await tick();
    close?.focus();
  }

  function take(): void {
    void shell.attempt(tasks.take(lab));
    onClose();
  }
</script>

<Dialog open title={text.listTitle(lab)} width={640} {onClose}>
  {#if list.error !== null}
    <Notice kind="danger" title={list.error.message} text={list.error.fix ?? ''} />
  {:else if list.all === null}
    <p class="row dim"><Mark kind="run" />{text.loading}</p>
  {:else if list.all.length === 0}
    <Empty title={text.none} text={text.noneText(lab)}>
      {#snippet action()}<Button kind="primary" icon={Camera} onclick={take}>{text.take}</Button>{/snippet}
    </Empty>
  {:else}
    <table>
      <thead>
        <tr>
          <th>{text.columns.name}</th>
          <th>{text.columns.taken}</th>
          <th class="number">{text.columns.nodes}</th>
          <th class="number">{text.columns.size}</th>
          <th><span class="unseen">{text.columns.actions}</span></th>
        </tr>
      </thead>
      <tbody>
        {#each list.all as snapshot (snapshot.name)}
          {@const { name, takenAt, nodes, bytes, complete } = snapshot}
          <tr>
            <th scope="row">{name}</th>
            {#if complete}
              <td title={moment(takenAt, seconds.now)}>{ago(seconds.now - takenAt)}</td>
              <td class="number">{nodes.length}</td>
            {:else}
              <td colspan="2"><span class="interrupted"><Mark kind="warn" size={14} />{text.interrupted}</span></td>
            {/if}
            <td class="number">{diskSize(bytes)}</td>
            <td>
              <span class="actions">
                {#if complete}
                  <Button small aria-label={text.restoreTo(name)} onclick={() => void restore(snapshot)}>
                    {text.restore}
                  </Button>
                {/if}
                <Button
                  small
                  kind="quiet"
                  icon={Trash2}
                  name={text.removeRow(name)}
                  onclick={() => void remove(snapshot)}
                />
              </span>
            </td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  {#snippet actions()}<Button bind:element={close} onclick={onClose}>{words.common.close}</Button>{/snippet}
</Dialog>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
  }
  th,
  td {
    padding: 6px 16px 6px 0;
    border-bottom: 1px solid var(--line);
    text-align: left;
    overflow-wrap: anywhere;
  }
  thead th {
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  tbody th {
    font-weight: var(--strong);
  }
  td {
    color: var(--ink-2);
    white-space: nowrap;
  }
  tr > :last-child {
    padding-right: 0;
  }
  tbody tr:last-child > * {
    border: 0;
  }
  .number {
    text-align: right;
  }
  .interrupted,
  .actions {
    display: flex;
    gap: 6px;
    align-items: center;
  }
  .actions {
    justify-content: flex-end;
  }
</style>
