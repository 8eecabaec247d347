<script lang="ts" module>
  /** Up to this many labs are shown as cards. With more, all are shown as rows. */
  export const mostCards = 3;
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Empty from '../parts/empty.svelte';
  import Mark from '../parts/mark.svelte';
  import type { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import { sortLabsByUrgency } from './lab-order.ts';
  import LabRow from './lab-row.svelte';
  import { buildLastKnownLabRow } from './lab-row.ts';
  import { matchesFilter } from './matches.ts';

  /** The list of the user's labs on the home page. As rows, the labs are filtered and sorted by urgency. */
  interface Props {
    engineAway: boolean;
    /** The snapshots of all labs, which reveal the labs that are only partly restored. */
    snapshots: SnapshotList;
    /** Only labs with these words in their name, recipe or engine are shown. */
    filter: string;
    onScript: (lab: string) => void;
  }
  let { engineAway, snapshots, filter, onScript }: Props = $props();
  const shell = getShell();

  /**
   * How many rows watch their lab. The others show its last known state, because watching a lab costs its nodes CPU
   * time.
   */
  const maxLiveRows = 6;
  const labs = $derived(shell.stores.labs);
  const areCards = $derived((labs?.length ?? 0) <= mostCards);
  const shownLabs = $derived.by(() => {
    if (areCards) return labs ?? [];
    const matching = (labs ?? []).filter((lab) =>
      matchesFilter(filter, [lab.name, lab.recipe, lab.recipeTitle, lab.place]),
    );
    return sortLabsByUrgency(matching, (lab) =>
      buildLastKnownLabRow(lab, shell.stores.runs ?? [], snapshots.findPartialRestore(lab.name)),
    );
  });
  const sortedNamesKey = $derived(String(shownLabs.map(({ name }) => name).sort()));
  /**
   * The labs that are watched. They are chosen again only when the set of labs changes, which `sortedNamesKey` tracks.
   * A change of order must not count: watching a lab changes what is known about it, and so its position.
   */
  const liveLabNames = $derived(
    sortedNamesKey === '' ? [] : untrack(() => shownLabs.slice(0, maxLiveRows).map(({ name }) => name)),
  );
</script>

{#if engineAway && (labs === null || labs.length === 0)}
  <Empty title={words.home.unknownLabs} text={words.home.unknownLabsText} />
{:else if labs === null}
  <p class="waiting dim"><Mark kind="run" />{words.home.loadingLabs}</p>
{:else if labs.length === 0}
  <Empty title={words.home.noLabs} text={words.home.noLabsText(shell.stores.recipes?.[0]?.title ?? null)} />
{:else if shownLabs.length === 0}
  <p class="waiting dim" role="status">{words.home.noLabMatches(filter)}</p>
{:else}
  <ul class={areCards ? 'cards' : 'rows'}>
    {#each shownLabs as lab (lab.name)}
      <LabRow
        {lab}
        isCard={areCards}
        live={liveLabNames.includes(lab.name)}
        restoring={snapshots.findPartialRestore(lab.name)}
        onScript={() => onScript(lab.name)}
      />
    {/each}
  </ul>
{/if}

<style>
  .cards {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: var(--between);
  }
  .rows,
  .waiting {
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
  .rows {
    overflow-y: auto;
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .waiting {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 8px;
  }
</style>
