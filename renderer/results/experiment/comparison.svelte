<script lang="ts">
  import { getPlottedDurationMs } from '../../../shared/experiment/plot.ts';
  import { toStoredExperiment, type ExperimentView } from '../../../shared/model/experiment.ts';
  import { secondsClock } from '../../lib/clock.svelte.ts';
  import FigureTable from '../figure-table.svelte';
  import { resultWords } from '../words.ts';
  import { describeExperimentRun, formatExperimentFigure, type ExperimentFigureName } from './figures.ts';
  import Outcome from './outcome.svelte';
  import Plot from './plot.svelte';

  /** Two experiments side by side on the Results page: their outcomes, a table of their figures, and their plots. */
  interface Props {
    views: readonly ExperimentView[];
  }
  let { views }: Props = $props();

  const words = resultWords.experiment;
  const figures: readonly ExperimentFigureName[] = [
    'acknowledged',
    'lost',
    'refused',
    'unknown',
    'staleReads',
    'maxAge',
    'withoutWrites',
    'longestGap',
    'latency',
  ];
  /** The duration of the longer experiment, so that both plots have the same time axis. */
  const longestMs = $derived(Math.max(...views.map(getPlottedDurationMs)));
  /** Labels the experiments A, B and so on. */
  const getLetter = (index: number) => String.fromCharCode('A'.charCodeAt(0) + index);
  const [experimentHeading] = resultWords.kinds.experiment;
  const headerRow = [experimentHeading, ...figures.map((figure) => words.figures[figure])];
  const rows = $derived([
    headerRow,
    ...views.flatMap((view, index) => {
      const stored = toStoredExperiment(view);
      return stored === null
        ? []
        : [[getLetter(index), ...figures.map((figure) => formatExperimentFigure(stored, figure))]];
    }),
  ]);
</script>

<div class="both">
  {#each views as view, index (view.id)}
    <div>
      <h2>{getLetter(index)}: {view.title}</h2>
      <p class="sub t12">{describeExperimentRun(view, secondsClock.now)}</p>
    </div>
  {/each}
  {#each views as view (view.id)}<Outcome {view} />{/each}
  <div class="across"><FigureTable name={words.comparison} {rows} /></div>
  {#each views as view (view.id)}<div class="plot"><Plot {view} minDurationMs={longestMs} /></div>{/each}
</div>

<style>
  .both {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 12px 24px;
  }
  h2,
  p {
    overflow-wrap: anywhere;
  }
  .across {
    grid-column: 1 / -1;
  }
  /* Align the plots so that their lanes line up, even if one has more rows of titles. */
  .plot {
    align-self: end;
  }
</style>
