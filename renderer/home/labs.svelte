<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Empty from '../parts/empty.svelte';
  import Mark from '../parts/mark.svelte';
  import Meter from '../parts/meter.svelte';
  import type { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import LabRow from './lab-row.svelte';

  interface Props {
    engineAway: boolean;
    /** The snapshots of all labs: they show which lab is only partly restored. */
    snapshots: SnapshotList;
    onScript: (lab: string) => void;
  }
  let { engineAway, snapshots, onScript }: Props = $props();
  const shell = getShell();

  /** Rows that watch their lab. The others show its last known state, because watching a lab costs its nodes time. */
  const liveRows = 6;
  const labs = $derived(shell.stores.labs);
</script>

{#if engineAway && (labs === null || labs.length === 0)}
  <Empty title={words.home.unknownLabs} text={words.home.unknownLabsText} />
{:else if labs === null}
  <p class="loading dim"><Mark kind="run" />{words.home.loadingLabs}</p>
{:else if labs.length === 0}
  <Empty title={words.home.noLabs} text={words.home.noLabsText(shell.stores.recipes?.[0]?.title ?? null)}>
    {#snippet picture()}<Meter voters={3} answering={0} needed={2} led={false} />{/snippet}
  </Empty>
{:else}
  <ul>
    {#each labs as lab, index (lab.name)}
      <LabRow
        {lab}
        live={index < liveRows}
        restoring={snapshots.restoring(lab.name)}
        onScript={() => onScript(lab.name)}
      />
    {/each}
  </ul>
{/if}

<style>
  ul {
    overflow: hidden;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .loading {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 24px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
</style>
