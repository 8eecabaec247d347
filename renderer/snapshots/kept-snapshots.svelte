<script lang="ts">
  import type { Snapshot } from '../../shared/model/snapshot.ts';
  import { diskSize } from '../../shared/text/disk-size.ts';
  import { seconds } from '../lib/clock.svelte.ts';
  import { ago } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import type { SnapshotList } from './snapshot-list.svelte.ts';
  import { SnapshotTasks } from './snapshot-tasks.ts';

  interface Props {
    /** The snapshots of all labs. */
    list: SnapshotList;
  }
  let { list }: Props = $props();
  const text = words.snapshots;
  const shell = getShell();
  const tasks = new SnapshotTasks(shell);
  let title = $state<HTMLElement | null>(null);
  let busy = $state.raw<Snapshot | null>(null);

  /** Snapshots whose lab does not exist, and is not being destroyed or restored. */
  const kept = $derived(
    (list.all ?? []).filter(
      ({ lab }) => shell.stores.lab(lab) === undefined && shell.stores.runs?.some((run) => run.lab === lab) !== true,
    ),
  );

  async function restore(snapshot: Snapshot): Promise<void> {
    busy = snapshot;
    await tasks.restore(snapshot);
    busy = null;
  }

  async function remove(snapshot: Snapshot): Promise<void> {
    if (!(await tasks.remove(snapshot))) return;
    await list.read();
    // The button that had the focus disappeared with its row.
    (title ?? document.getElementById('main'))?.focus();
  }
</script>

{#if kept.length > 0}
  <section aria-labelledby="kept-title">
    <h2 id="kept-title" bind:this={title} tabindex="-1">{text.ofDestroyed}</h2>
    <ul>
      {#each kept as snapshot (`${snapshot.lab} ${snapshot.name}`)}
        {@const { lab, name, recipeTitle, nodes, takenAt, bytes, complete } = snapshot}
        <li>
          <span
            >{#if !complete}<Mark kind="warn" />{/if}</span
          >
          <div class="name">
            <b>{text.ofLab(name, lab)}</b>
            {#if complete}<span class="dim t12">{text.about(recipeTitle, nodes.length)}</span>{/if}
          </div>
          <span class="dim t12">
            {complete ? text.taken(ago(seconds.now - takenAt), diskSize(bytes)) : text.interrupted}
          </span>
          <div class="row">
            {#if complete}
              <Button
                small
                busy={busy === snapshot}
                aria-label={text.restoreLabTo(lab, name)}
                onclick={() => void restore(snapshot)}>{text.restoreLab}</Button
              >
            {/if}
            <Button
              small
              kind="quiet"
              aria-label={text.removeRow(text.ofLab(name, lab))}
              onclick={() => void remove(snapshot)}>{text.remove}</Button
            >
          </div>
        </li>
      {/each}
    </ul>
  </section>
{/if}

<style>
  section {
    min-width: 0;
  }
  h2 {
    margin-bottom: 8px;
    color: var(--ink-2);
    font: var(--strong) var(--t-15) var(--sans);
    outline: none;
  }
  ul {
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
  /* The same columns as in the list of labs. */
  li {
    display: grid;
    grid-template-columns: 20px minmax(180px, 344px) minmax(0, 1fr) auto;
    gap: 12px;
    align-items: center;
    min-height: 44px;
    padding: 6px 16px;
    border-top: 1px solid var(--line);
  }
  li:first-child {
    border: 0;
  }
  .name {
    display: grid;
    overflow-wrap: anywhere;
  }
  b {
    font-weight: var(--strong);
  }
  @media (max-width: 1200px) {
    li {
      grid-template-columns: 20px minmax(180px, 312px) minmax(0, 1fr) auto;
    }
  }
</style>
