<script lang="ts">
  import { untrack } from 'svelte';
  import type { ResultEntry } from '../../shared/model/result.ts';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatTimeWithDay } from '../lib/format.ts';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Failure from '../parts/failure.svelte';
  import { listEarlierRuns } from './describe-result.ts';
  import { describeDrillVariant } from './drill/result-bars.ts';
  import Comparison from './experiment/comparison.svelte';
  import type { ResultRow } from './rows.ts';
  import RunsTable from './runs-table.svelte';
  import { resultWords as words } from './words.ts';

  /**
   * Compares a result with others of its kind on the Results page: an experiment side by side with one other, or a
   * drill in a table of all drills.
   */
  interface Props {
    /** The result of a drill or an experiment. */
    result: ResultEntry;
    /** All results of the same kind that have figures, including this one. */
    peers: readonly ResultEntry[];
    /** The entries of the Results list, for all labs. */
    all: readonly ResultRow[];
    /** The lab in whose screen the result is shown, or null on the page of all labs. */
    lab: string | null;
  }
  let { result, peers, all, lab }: Props = $props();

  const { client } = getShell();
  const thisResult = untrack(() => result);
  const others = $derived(peers.filter(({ id }) => id !== thisResult.id));
  /** The experiment to compare with. By default, the previous run of the same test, or else the first of the others. */
  let otherId = $state(untrack(() => (listEarlierRuns(thisResult, peers, 1)[0] ?? others[0])?.id ?? ''));
  const reports = trackLatestResponse(() =>
    thisResult.kind === 'experiment'
      ? Promise.all([thisResult.id, otherId].map((id) => client.call('experiment.report', { id })))
      : null,
  );

  function getLabel(peer: ResultEntry): string {
    const row = all.find(({ id }) => id === peer.id);
    const variant = peer.kind === 'drill' && peer.figures !== null ? describeDrillVariant(peer.figures) : '';
    return [row?.labText, variant, row?.subject].filter(Boolean).join(' · ');
  }
</script>

{#if thisResult.kind === 'experiment'}
  <label class="row">
    {words.compare.other}
    <select bind:value={otherId}>
      {#each others as one (one.id)}<option value={one.id}>
          {getLabel(one)} · {formatTimeWithDay(one.at, secondsClock.now)}
        </option>{/each}
    </select>
  </label>
  {#if reports.error !== null}<Failure error={reports.error} />
  {:else if reports.value !== null}<Comparison views={reports.value} />{/if}
{:else}
  <RunsTable
    accessibleName={words.drill.all}
    results={peers}
    detailColumn={[words.drill.which, peers.map(getLabel)]}
    openResultId={thisResult.id}
    {lab}
  />
{/if}

<style>
  label {
    white-space: nowrap;
  }
  select {
    min-width: 0;
    height: 28px;
    padding: 0 4px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
</style>
