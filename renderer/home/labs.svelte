<script lang="ts" module>
  /** Up to this many labs are cards. More are rows. */
  export const mostCards = 3;
</script>

<script lang="ts">
  import { untrack } from 'svelte';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Empty from '../parts/empty.svelte';
  import Mark from '../parts/mark.svelte';
  import type { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import { troubleFirst } from './lab-order.ts';
  import LabRow from './lab-row.svelte';
  import { lastKnown } from './lab-row.ts';
  import { matches } from './matches.ts';

  interface Props {
    engineAway: boolean;
    /** The snapshots of all labs: they show which lab is only partly restored. */
    snapshots: SnapshotList;
    /** Only labs with these words in their name, recipe or engine are shown. */
    filter: string;
    onScript: (lab: string) => void;
  }
  let { engineAway, snapshots, filter, onScript }: Props = $props();
  const shell = getShell();

  /** Rows that watch their lab. The others show its last known state, because watching a lab costs its nodes time. */
  const liveRows = 6;
  const labs = $derived(shell.stores.labs);
  const areCards = $derived((labs?.length ?? 0) <= mostCards);
  const shown = $derived.by(() => {
    if (areCards) return labs ?? [];
    const found = (labs ?? []).filter((lab) => matches(filter, [lab.name, lab.recipe, lab.recipeTitle, lab.place]));
    return troubleFirst(found, (lab) => lastKnown(lab, shell.stores.runs ?? [], snapshots.restoring(lab.name)));
  });
  const names = $derived(String(shown.map(({ name }) => name).sort()));
  /** Not chosen again when the order changes: watching a lab changes what is known of it, and so its place. */
  const live = $derived(names === '' ? [] : untrack(() => shown.slice(0, liveRows).map(({ name }) => name)));
</script>

{#if engineAway && (labs === null || labs.length === 0)}
  <Empty title={words.home.unknownLabs} text={words.home.unknownLabsText} />
{:else if labs === null}
  <p class="waiting dim"><Mark kind="run" />{words.home.loadingLabs}</p>
{:else if labs.length === 0}
  <Empty title={words.home.noLabs} text={words.home.noLabsText(shell.stores.recipes?.[0]?.title ?? null)} />
{:else if shown.length === 0}
  <p class="waiting dim" role="status">{words.home.noLabMatches(filter)}</p>
{:else}
  <ul class={areCards ? 'cards' : 'rows'}>
    {#each shown as lab (lab.name)}
      <LabRow
        {lab}
        isCard={areCards}
        live={live.includes(lab.name)}
        restoring={snapshots.restoring(lab.name)}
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
