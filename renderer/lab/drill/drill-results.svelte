<script lang="ts">
  import type { StoredDrill } from '../../../shared/model/drill.ts';
  import { moment } from '../../lib/format.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { seconds } from './drill-text.ts';
  import ResultBar from './result-bar.svelte';
  import { barsOf, variantOf } from './result-bars.ts';
  import { gapOf, timeOf } from './result-table.ts';

  interface Props {
    /** Newest first, of all labs. */
    drills: readonly StoredDrill[];
  }
  let { drills }: Props = $props();

  /** The comparison has all of them. */
  const shown = 5;
  const lab = getLab();
  const words = labWords.drill;
  const { end, bars } = $derived(barsOf(drills.slice(0, shown)));
  const about = (drill: StoredDrill): string =>
    [variantOf(drill), moment(drill.at, lab.present)].filter((part) => part !== '').join(', ');
</script>

<div role="table">
  <div role="row" class="head">
    <span role="columnheader">{words.columns.lab}</span>
    <span role="columnheader" class="end">{words.columns.leader}</span>
    <span role="columnheader" class="end">{words.columns.gap}</span>
  </div>
  {#each bars as { drill, ...bar } (`${drill.lab} ${String(drill.at)}`)}
    <div role="row" title="{drill.recipe}, {drill.node}">
      <span role="rowheader">
        {drill.lab}, {words.faults[drill.fault]}
        {#if (drill.lost ?? 0) > 0}<b class="c-danger">{words.lostMark(drill.lost ?? 0)}</b>{/if}
        <span class="dim t11">{about(drill)}</span>
      </span>
      <ResultBar bar={{ drill, ...bar }} />
      <span role="cell" class="end">{timeOf(drill.leader)}</span>
      <span role="cell" class="end">{gapOf(drill)}</span>
    </div>
  {/each}
</div>
<p class="t12 dim">{words.axis(seconds(end))}</p>

<style>
  [role='table'] {
    font-size: 12px;
    line-height: 16px;
  }
  /* The name is above its bar, because a narrow panel has no room for both in one line. */
  [role='row'] {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 68px 68px;
    align-items: center;
    column-gap: 8px;
    padding: 3px 0;
  }
  [role='rowheader'] {
    grid-column: 1 / -1;
    overflow-wrap: anywhere;
  }
  [role='rowheader'] span {
    display: inline-block;
  }
  .head {
    color: var(--ink-3);
    font-size: 11px;
  }
  .end {
    text-align: right;
    white-space: nowrap;
  }
  p {
    margin-top: 4px;
  }
</style>
