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
    sameKindResults: readonly ResultEntry[];
    /** The entries of the Results list, for all labs. */
    listRows: readonly ResultRow[];
    /** The lab whose results screen this is, or null on the screen for all labs. */
    lab: string | null;
  }
  let { result, sameKindResults, listRows, lab }: Props = $props();

  const { client } = getShell();
  /** The result when the component was created. Later changes of the prop are ignored. */
  const thisResult = untrack(() => result);
  const others = $derived(sameKindResults.filter(({ id }) => id !== thisResult.id));
  /**
   * The experiment to compare with. By default, the previous result of the same experiment, or else the first of the
   * others.
   */
  let otherId = $state(untrack(() => (listEarlierRuns(thisResult, sameKindResults, 1)[0] ?? others[0])?.id ?? ''));
  const reports = trackLatestResponse(() =>
    thisResult.kind === 'experiment'
      ? Promise.all([thisResult.id, otherId].map((id) => client.call('experiment.report', { id })))
      : null,
  );

  function getLabel(peer: ResultEntry): string {
    const row = listRows.find(({ id }) => id === peer.id);
    const variant = peer.kind === 'drill' && peer.figures !== null ? describeDrillVariant(peer.figures) : '';
    return [row?.labText, variant, row?.subject].filter(Boolean).join(' · ');
  }
</script>

{#if thisResult.kind === 'experiment'}
  <label class="row">
    {words.compare.compareWith}
    <select bind:value={otherId}>
      {#each others as other (other.id)}<option value={other.id}>
          {getLabel(other)} · {formatTimeWithDay(other.at, secondsClock.now)}
        </option>{/each}
    </select>
  </label>
  {#if reports.error !== null}<Failure error={reports.error} />
  {:else if reports.value !== null}<Comparison views={reports.value} />{/if}
{:else}
  <RunsTable
    accessibleName={words.drill.allDrillsTitle}
    results={sameKindResults}
    detailColumn={[words.drill.labAndFaultColumn, sameKindResults.map(getLabel)]}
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
