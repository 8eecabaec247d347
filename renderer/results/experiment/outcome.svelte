<script lang="ts">
  import { describeExperimentVerdict } from '../../../shared/experiment/report-text.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import Mark from '../../parts/mark.svelte';
  import { resultWords } from '../words.ts';
  import { verdictMarks } from './figures.ts';

  /** The verdict of an experiment (whether writes were lost) with its status mark, in its card and in comparisons. */
  interface Props {
    view: ExperimentView;
  }
  let { view }: Props = $props();
</script>

<p class={view.verdict ?? 'unknown'}>
  <Mark kind={verdictMarks[view.verdict ?? 'unknown']} size={20} />
  <b>{describeExperimentVerdict(view) ?? resultWords.experiment.unchecked}</b>
</p>

<style>
  p {
    display: flex;
    gap: 8px;
    padding: 8px 12px;
    border-radius: var(--r-8);
    background: var(--sunken);
    font: var(--t-15) var(--sans);
    overflow-wrap: anywhere;
  }
  .lost {
    background: var(--danger-soft);
  }
  .unknown {
    background: var(--warn-soft);
  }
</style>
