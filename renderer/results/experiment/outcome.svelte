<script lang="ts">
  import { describeExperimentVerdict } from '../../../shared/experiment/report-text.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import Mark from '../../parts/mark.svelte';
  import { resultWords } from '../words.ts';
  import { applicationMarks, verdictMarks } from './figures.ts';

  /**
   * The verdict of an experiment with its status mark, in its card and in comparisons: that of the user's application,
   * or else whether writes were lost.
   */
  interface Props {
    view: ExperimentView;
  }
  let { view }: Props = $props();
</script>

{#if view.application === undefined}
  <p class={view.verdict ?? 'unknown'}>
    <Mark kind={verdictMarks[view.verdict ?? 'unknown']} size={20} />
    <b>{describeExperimentVerdict(view) ?? resultWords.experiment.unchecked}</b>
  </p>
{:else if view.application.outcome !== null}
  {@const mark = applicationMarks[view.application.outcome]}
  <p class:lost={mark === 'danger'} class:unknown={mark === 'warn'}>
    <Mark kind={mark} size={20} />
    <b>{view.application.summary}</b>
  </p>
{/if}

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
