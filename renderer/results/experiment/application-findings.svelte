<script lang="ts">
  import { describeOwnClientsVerdict, listApplicationFindings } from '../../../shared/experiment/application-text.ts';
  import type { ApplicationReport } from '../../../shared/model/application.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import RichText from '../../parts/rich-text.svelte';
  import { resultWords } from '../words.ts';

  /** What an experiment has shown about the user's application, and about Quorate's own clients beside it. */
  interface Props {
    view: ExperimentView;
    application: ApplicationReport;
  }
  let { view, application }: Props = $props();

  const lastLine = $derived(application.outcome === 'passed' ? undefined : application.lines.at(-1));
  const ownVerdict = $derived(describeOwnClientsVerdict(view));
</script>

<ul class="t12">
  {#if lastLine !== undefined}<li>{resultWords.experiment.application.lastLine} <code>{lastLine.text}</code></li>{/if}
  {#each listApplicationFindings(view, application) as finding, index (index)}<li>
      <RichText text={finding} />
    </li>{/each}
  {#if ownVerdict !== null}<li>{ownVerdict}.</li>{/if}
</ul>

<style>
  ul {
    padding-left: 16px;
    list-style: disc;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
</style>
