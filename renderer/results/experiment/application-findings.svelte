<script lang="ts">
  import { listApplicationFindings } from '../../../shared/experiment/application-text.ts';
  import { describeExperimentVerdict } from '../../../shared/experiment/report-text.ts';
  import type { ApplicationReport } from '../../../shared/model/application.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import { resultWords } from '../words.ts';

  /** What an experiment has shown about the user's application, and about Quorate's own clients beside it. */
  interface Props {
    view: ExperimentView;
    application: ApplicationReport;
  }
  let { view, application }: Props = $props();

  const ownVerdict = $derived(describeExperimentVerdict(view)?.replace(/\.$/, ''));
</script>

<ul class="t12">
  {#each listApplicationFindings(view, application) as finding, index (index)}<li>{finding}</li>{/each}
  {#if ownVerdict !== undefined}<li>{resultWords.experiment.application.ownClients(ownVerdict)}</li>{/if}
</ul>

<style>
  ul {
    padding-left: 16px;
    list-style: disc;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
</style>
