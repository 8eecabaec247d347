<script lang="ts">
  import { listExperimentFindings } from '../../../shared/experiment/report-text.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import RichText from '../../parts/rich-text.svelte';

  /** An experiment's findings as a list, in its card and its report, followed by what it could not clean up. */
  interface Props {
    view: ExperimentView;
  }
  let { view }: Props = $props();
</script>

<ul class="t12">
  {#each listExperimentFindings(view) as finding, index (index)}<li><RichText text={finding} /></li>{/each}
  {#each view.left as left, index (index)}<li class="c-warn"><RichText text={left} /></li>{/each}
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
