<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { reportHtml } from '../../../shared/experiment/report-html.ts';
  import type { ExperimentReport, StoredExperiment } from '../../../shared/model/experiment.ts';
  import { latestAnswer } from '../../lib/latest-answer.svelte.ts';
  import { saveText } from '../../lib/save-text.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Empty from '../../parts/empty.svelte';
  import Failure from '../../parts/failure.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Comparison from './comparison.svelte';
  import type { ExperimentTasks } from './experiment-tasks.svelte.ts';
  import { aboutOf } from './figures.ts';
  import KeptList from './kept-list.svelte';
  import Report from './report.svelte';

  interface Props {
    experiments: ExperimentTasks;
    /** None for the list, one for its report, two for their comparison. */
    ids: readonly string[];
  }
  let { experiments, ids }: Props = $props();

  const lab = getLab();
  const words = labWords.experiment;
  let kept = $state.raw<readonly StoredExperiment[] | null>(null);
  let selected = $state.raw<readonly string[]>([]);
  let content = $state<HTMLElement | null>(null);
  $effect(() => lab.client.subscribe('experiments', {}, (all) => (kept = all)));

  const reports = latestAnswer(() =>
    ids.length === 0 ? null : Promise.all(ids.map((id) => lab.client.call('experiment.report', { id }))),
  );
  const single = $derived(reports.value?.length === 1 ? reports.value[0] : undefined);
  const title = $derived(single?.title ?? (ids.length === 2 ? words.kept.comparison : words.kept.item));
  const lead = $derived(ids.length === 0 ? words.kept.lead : single && aboutOf(single, lab.present));

  /** The button that was pressed disappears, so the new content gets the keyboard. */
  function show(...next: readonly string[]): void {
    experiments.showReports(...next);
    content?.focus();
  }

  const fileOf = ({ lab: name, name: experiment, id }: ExperimentReport) => `${name}-${experiment}-${id}`;
</script>

<Dialog
  open
  {title}
  {...lead === undefined ? {} : { lead }}
  width={960}
  onClose={experiments.close}
  focus={() => content}
>
  <!-- It can be focused, so that the keyboard can scroll a long report. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div bind:this={content} tabindex="0" role="group" aria-label={title}>
    {#if reports.error !== null}<Failure error={reports.error} />
    {:else if single !== undefined}<Report view={single} />
    {:else if reports.value !== null}<Comparison views={reports.value} />
    {:else if ids.length > 0 || kept === null}<p class="dim">{words.start.loading}</p>
    {:else if kept.length > 0}<KeptList {kept} bind:selected onOpen={show} />
    {:else}<Empty title={words.kept.none} text={words.kept.noneWhy} />{/if}
  </div>
  {#snippet actions()}
    {#if ids.length > 0}<span class="back"><Button onclick={() => show()}>{words.kept.back}</Button></span>{/if}
    <Button onclick={experiments.close}>{pageWords.common.close}</Button>
    {#if single !== undefined}
      <Button
        icon={Download}
        onclick={() => saveText(`${fileOf(single)}.json`, `${JSON.stringify(single)}\n`, 'application/json')}
        >{words.report.saveJson}</Button
      >
      <Button icon={Download} onclick={() => saveText(`${fileOf(single)}.html`, reportHtml(single), 'text/html')}
        >{words.report.saveHtml}</Button
      >
    {:else if ids.length === 0 && kept?.length === 0}
      <Button kind="primary" onclick={experiments.choose}>{words.item}</Button>
    {:else if ids.length === 0}
      <Button kind="primary" disabled={selected.length < 2} onclick={() => show(...selected)}
        >{words.kept.compare}</Button
      >
    {/if}
  {/snippet}
</Dialog>

<style>
  .back {
    margin-right: auto;
  }
</style>
