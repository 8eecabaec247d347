<script lang="ts">
  import { experimentFigures, type ExperimentView } from '../../../shared/model/experiment.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import FigureTable from './figure-table.svelte';
  import { aboutOf, figureOf, type Figure } from './figures.ts';
  import Outcome from './outcome.svelte';
  import Plot from './plot.svelte';

  interface Props {
    views: readonly ExperimentView[];
  }
  let { views }: Props = $props();

  const lab = getLab();
  const words = labWords.experiment.kept;
  const figures: readonly Figure[] = [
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
  /** The same time axis for both. */
  const longest = $derived(Math.max(...views.map(({ duration }) => duration)));
  const letterOf = (index: number) => String.fromCharCode(65 + index);
  const rows = $derived([
    [words.figures.experiment, ...figures.map((figure) => words.figures[figure])],
    ...views.flatMap((view, index) => {
      const stored = experimentFigures(view);
      return stored === null ? [] : [[letterOf(index), ...figures.map((figure) => figureOf(stored, figure))]];
    }),
  ]);
</script>

<div class="both">
  {#each views as view, index (view.id)}
    <div>
      <h3>{letterOf(index)}: {view.title}</h3>
      <p class="sub t12">{aboutOf(view, lab.present)}</p>
    </div>
  {/each}
  {#each views as view (view.id)}<Outcome {view} />{/each}
  <div class="across"><FigureTable name={words.comparison} {rows} /></div>
  {#each views as view (view.id)}<div class="plot"><Plot {view} atLeast={longest} /></div>{/each}
</div>

<style>
  .both {
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 12px 24px;
  }
  h3,
  p {
    overflow-wrap: anywhere;
  }
  .across {
    grid-column: 1 / -1;
  }
  /* The lanes line up, although one plot can have more rows of titles. */
  .plot {
    align-self: end;
  }
</style>
