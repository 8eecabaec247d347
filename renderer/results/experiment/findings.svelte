<script lang="ts">
  import { listExperimentFindings } from '../../../shared/experiment/report-text.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import RichText from '../../parts/rich-text.svelte';

  /**
   * Lists an experiment's findings, followed by warnings about what it could not clean up. Used in the experiment's
   * summary and in its report.
   */
  interface Props {
    experiment: ExperimentView;
  }
  let { experiment }: Props = $props();
</script>

<ul class="t12">
  {#each listExperimentFindings(experiment) as finding, index (index)}<li><RichText text={finding} /></li>{/each}
  {#each experiment.left as leftover, index (index)}<li class="c-warn"><RichText text={leftover} /></li>{/each}
</ul>

<style>
  ul {
    padding-left: 16px;
    list-style: disc;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
  ul:not(:has(li)) {
    display: none;
  }
</style>
