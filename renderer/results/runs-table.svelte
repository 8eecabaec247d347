<script lang="ts">
  import type { ResultEntry } from '../../shared/model/result.ts';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatTimeWithDay } from '../lib/format.ts';
  import { buildResultsRoute, formatRouteHash } from '../lib/route.svelte.ts';
  import Unbroken from '../parts/unbroken.svelte';
  import { describeResult } from './describe-result.ts';
  import ResultBar from './drill/result-bar.svelte';
  import { buildDrillBars } from './drill/result-bars.ts';
  import { formatDrillTime } from './drill/result-table.ts';
  import { resultWords as words } from './words.ts';

  /**
   * A table on the Results page that compares the figures of several runs, one per row. Drills also get a bar for their
   * failover time.
   */
  interface Props {
    accessibleName: string;
    /** The results to compare. They are of one kind, and all have figures. */
    results: readonly ResultEntry[];
    /** The second column: its heading, and a text for each result. */
    detailColumn: readonly [string, readonly string[]];
    /** The id of the result that is currently open. */
    openResultId: string;
    /** The lab in whose screen the links open, or null for the page of all labs. */
    lab: string | null;
  }
  let { accessibleName, results, detailColumn, openResultId, lab }: Props = $props();

  const rows = $derived(results.map((result) => ({ result, figures: describeResult(result).figures })));
  const { axisLengthMs: axisEnd, bars } = $derived(
    buildDrillBars(results.flatMap((result) => (result.kind === 'drill' ? (result.figures ?? []) : []))),
  );
  const hasBars = $derived(axisEnd > 0);
  const [detailHeading, detailTexts] = $derived(detailColumn);
</script>

<table aria-label={accessibleName}>
  <thead>
    <tr>
      <th scope="col">{words.earlierRuns.run}</th>
      <th scope="col">{detailHeading}</th>
      {#if hasBars}<th scope="col" class="bar">{words.drill.axisRange(formatDrillTime(axisEnd))}</th>{/if}
      {#each rows[0]?.figures ?? [] as figure (figure.name)}<th scope="col" class="end">{figure.name}</th>{/each}
    </tr>
  </thead>
  <tbody>
    {#each rows as { result, figures }, index (result.id)}
      {@const bar = bars[index]}
      <tr>
        <th scope="row">
          {#if result.id === openResultId}<b>{words.earlierRuns.thisRun}</b>
          {:else}<a href={formatRouteHash(buildResultsRoute(lab, result.id))}>
              {formatTimeWithDay(result.at, secondsClock.now)}
            </a>{/if}
        </th>
        <td class="sub"><Unbroken text={detailTexts[index] ?? ''} /></td>
        {#if hasBars && bar !== undefined}<td><ResultBar {bar} /></td>{/if}
        {#each figures as { name: figure, value, isBad } (figure)}
          <td class="end figures" class:bad={isBad}>{value}</td>
        {/each}
      </tr>
    {/each}
  </tbody>
</table>
{#if hasBars}<p class="dim t12">{words.drill.barsExplanation}</p>{/if}

<style>
  table {
    width: 100%;
    border-collapse: collapse;
  }
  th,
  td {
    padding: 8px 0 8px 16px;
    font-weight: var(--regular);
    text-align: left;
  }
  tr > :first-child {
    padding-left: 0;
    white-space: nowrap;
  }
  thead th {
    padding-block: 0 6px;
    color: var(--ink-3);
    font-size: 12px;
    line-height: 16px;
    vertical-align: bottom;
  }
  tbody tr {
    border-top: 1px solid var(--line);
  }
  a:not(:hover) {
    text-decoration: none;
  }
  .bar {
    width: 16%;
  }
  .end {
    text-align: right;
  }
  td.end {
    white-space: nowrap;
  }
  .bad {
    color: var(--danger);
    font-weight: var(--strong);
  }
</style>
