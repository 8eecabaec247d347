<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { moment } from '../../lib/format.ts';
  import { saveText } from '../../lib/save-text.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { DrillTasks } from './drill-tasks.svelte.ts';
  import ResultBar from './result-bar.svelte';
  import { barsOf, variantOf } from './result-bars.ts';
  import { csvOf, gapOf, timeOf } from './result-table.ts';

  interface Props {
    drills: DrillTasks;
  }
  let { drills }: Props = $props();

  const lab = getLab();
  const words = labWords.drill;
  const { columns } = words;
  const kept = $derived(drills.kept ?? []);
  const { end, bars } = $derived(barsOf(kept));
</script>

<Dialog open title={words.compare} lead={words.comparisonLead} width={880} onClose={() => drills.closeComparison()}>
  {#if drills.kept === null}
    <p class="dim">{words.asking}</p>
  {:else if kept.length === 0}
    <p><b>{words.noneYet}</b></p>
    <p class="sub">{words.noneYetWhy}</p>
  {:else}
    <table>
      <thead>
        <tr>
          <th scope="col">{columns.lab}</th>
          <th scope="col">{columns.fault}</th>
          <th scope="col" class="bar">{columns.bar(timeOf(end))}</th>
          {#each [columns.leader, columns.write, columns.gap, columns.lost] as title (title)}
            <th scope="col" class="end">{title}</th>
          {/each}
        </tr>
      </thead>
      <tbody>
        {#each bars as bar (`${bar.drill.lab} ${String(bar.drill.at)}`)}
          {@const { drill } = bar}
          <tr>
            <th scope="row">
              {drill.lab}
              <span class="dim t11">{[variantOf(drill), moment(drill.at, lab.present)].filter(Boolean).join(', ')}</span
              >
            </th>
            <td>{words.faults[drill.fault]} {drill.node}<span class="dim t11">{drill.led ? words.led : ''}</span></td>
            <td><ResultBar {bar} /></td>
            <td class="end">{timeOf(drill.leader)}</td>
            <td class="end">{timeOf(drill.write)}</td>
            <td class="end"><b>{gapOf(drill)}</b></td>
            <td class="end" class:c-danger={(drill.lost ?? 0) > 0}>{drill.lost ?? words.unchecked}</td>
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
  {#snippet actions()}
    <Button onclick={() => drills.closeComparison()}>{words.closeCompare}</Button>
    <Button icon={Download} disabled={kept.length === 0} onclick={() => saveText('drills.csv', csvOf(kept), 'text/csv')}
      >{words.save}</Button
    >
  {/snippet}
</Dialog>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 12px;
    line-height: 16px;
  }
  th,
  td {
    padding: 6px 0 6px 12px;
    font-weight: var(--regular);
    text-align: left;
  }
  th:first-child {
    padding-left: 0;
    overflow-wrap: anywhere;
  }
  thead th {
    color: var(--ink-3);
    font-size: 11px;
  }
  tbody tr {
    border-top: 1px solid var(--line);
  }
  span {
    display: block;
  }
  .bar {
    width: 20%;
  }
  .end {
    text-align: right;
    white-space: nowrap;
  }
</style>
