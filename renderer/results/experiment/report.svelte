<script lang="ts">
  import { buildClientTable, buildFaultTable, listExperimentFindings } from '../../../shared/experiment/report-text.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import ChangedTimers from '../changed-timers.svelte';
  import FigureTable from '../figure-table.svelte';
  import Fold from '../../parts/fold.svelte';
  import Part from '../part.svelte';
  import type { ReportProps } from '../report-props.ts';
  import { resultWords } from '../words.ts';
  import ApplicationFindings from './application-findings.svelte';
  import ApplicationTimeline from './application-timeline.svelte';
  import Findings from './findings.svelte';
  import Plot from './plot.svelte';

  /**
   * The report of an experiment on the Results page: the plot, the findings, and tables of the clients and the faults.
   */
  interface Props extends ReportProps {
    view: ExperimentView;
  }
  let { view, earlierResults, steps }: Props = $props();

  const words = resultWords.experiment;
  /** What the experiment could not repair or remove. These are listed with the findings. */
  const leftovers = $derived(view.left);
</script>

{#if view.application !== undefined}<ApplicationFindings {view} application={view.application} />{/if}
<ChangedTimers report={view} />
<Part title={words.plot.title}><Plot {view} /></Part>
{#if view.application !== undefined}<ApplicationTimeline {view} application={view.application} />{/if}
{@render earlierResults()}
<div>
  <Fold
    title={words.findings}
    count={listExperimentFindings(view).length + leftovers.length}
    open={leftovers.length > 0}
  >
    <Findings experiment={view} />
  </Fold>
  <Fold title={words.clients} count={view.clients.length}>
    <FigureTable name={words.clients} rows={buildClientTable(view)} />
    {#each view.clients as { node, why: lastError } (node)}
      {#if lastError !== null}<p class="sub t12">{words.lastError(node, lastError)}</p>{/if}
    {/each}
  </Fold>
  <Fold title={words.faults} count={view.faults.length}>
    <FigureTable name={words.faults} rows={buildFaultTable(view)} />
  </Fold>
  {@render steps()}
</div>
