<script lang="ts">
  import { clientTable, faultTable } from '../../../shared/experiment/report-words.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import { labWords } from '../words.ts';
  import FigureTable from './figure-table.svelte';
  import Findings from './findings.svelte';
  import Outcome from './outcome.svelte';
  import Plot from './plot.svelte';

  interface Props {
    view: ExperimentView;
  }
  let { view }: Props = $props();

  const { report: words, plot } = labWords.experiment;
</script>

<div class="report">
  <Outcome {view} />
  <Findings {view} />
  <h3>{plot.title}</h3>
  <Plot {view} />
  <h3>{words.clients}</h3>
  <FigureTable name={words.clients} rows={clientTable(view)} />
  {#each view.clients as { node, why } (node)}
    {#if why !== null}<p class="sub t12">{words.lastError(node, why)}</p>{/if}
  {/each}
  {#if view.faults.length > 0}
    <h3>{words.faults}</h3>
    <FigureTable name={words.faults} rows={faultTable(view)} />
  {/if}
</div>

<style>
  .report {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    overflow-wrap: break-word;
  }
  h3 {
    margin-top: 8px;
  }
</style>
