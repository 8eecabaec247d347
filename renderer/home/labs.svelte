<script lang="ts" module>
  /** Up to this many labs are shown as cards. With more, all are shown as rows. */
  export const maxLabCards = 3;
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
    isEngineUnavailable: boolean;
    /** The snapshots of all labs, which reveal the labs that are only partly restored. */
    snapshots: SnapshotList;
    /** Only labs with these words in their name, recipe or engine are shown. */
    filter: string;
    onScript: (lab: string) => void;
  }
  let { isEngineUnavailable, snapshots, filter, onScript }: Props = $props();
  const shell = getShell();

  /**
   * How many rows watch their lab. The others show its last known state, because watching a lab uses CPU time in its
   * nodes.
   */
  const maxWatchedLabs = 6;
  const labs = $derived(shell.stores.labs);
  const showsCards = $derived((labs?.length ?? 0) <= maxLabCards);
  const shownLabs = $derived.by(() => {
    if (showsCards) return labs ?? [];
    const matching = (labs ?? []).filter((lab) =>
      matchesFilter(filter, [lab.name, lab.recipe, lab.recipeTitle, lab.place]),
    );
    return sortLabsByUrgency(matching, (lab) =>
      buildLastKnownLabRow(lab, shell.stores.runs ?? [], snapshots.findPartialRestore(lab.name)),
    );
  });
  const sortedNamesKey = $derived(String(shownLabs.map(({ name }) => name).sort()));
  /**
   * The labs that are watched. They are only chosen again when the set of labs changes, not their order, because
   * watching a lab can itself change its position.
   */
  const watchedLabNames = $derived.by(() => {
    // Reading the key makes it the only dependency.
    const hasLabs = sortedNamesKey !== '';
    return hasLabs ? untrack(() => shownLabs.slice(0, maxWatchedLabs).map(({ name }) => name)) : [];
  });
</script>

{#if isEngineUnavailable && (labs === null || labs.length === 0)}
  <Empty title={words.home.unknownLabs} text={words.home.unknownLabsText} />
{:else if labs === null}
  <p class="waiting dim"><Mark kind="run" />{words.home.loadingLabs}</p>
{:else if labs.length === 0}
  <Empty title={words.home.noLabs} text={words.home.noLabsText(shell.stores.recipes?.[0]?.title ?? null)} />
{:else if shownLabs.length === 0}
  <p class="waiting dim" role="status">{words.home.noLabMatches(filter)}</p>
{:else}
  <ul class={showsCards ? 'cards' : 'rows'}>
    {#each shownLabs as lab (lab.name)}
      <LabRow
        {lab}
        isCard={showsCards}
        isLive={watchedLabNames.includes(lab.name)}
        partlyRestoredSnapshot={snapshots.findPartialRestore(lab.name)}
        onShowScript={() => onScript(lab.name)}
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
