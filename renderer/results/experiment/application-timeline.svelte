<script lang="ts">
  import { buildApplicationTimeline } from '../../../shared/experiment/application-text.ts';
  import { formatExperimentTime } from '../../../shared/experiment/report-text.ts';
  import type { ApplicationReport } from '../../../shared/model/application.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import Button from '../../parts/button.svelte';
  import Part from '../part.svelte';
  import { resultWords } from '../words.ts';

  /** The lines of the user's application, between the faults and the outages that Quorate's own clients saw. */
  interface Props {
    view: ExperimentView;
    application: ApplicationReport;
  }
  let { view, application }: Props = $props();

  const words = resultWords.experiment.application;
  /** The number of lines on each side of an event, unless all are shown. */
  const contextLines = 3;
  let showsAllLines = $state(false);
  const rows = $derived(buildApplicationTimeline(view, application, showsAllLines ? Infinity : contextLines));
  const canToggle = $derived(showsAllLines || rows.some(({ source }) => source === 'omitted'));
</script>

<Part title={words.timeline} note="{application.image} {application.command}">
  <ol class="t12" aria-label={words.timeline}>
    {#each rows as { ms, source, text }, index (index)}
      <li class={source}>
        <span class="time sub">{source === 'omitted' ? '' : formatExperimentTime(ms)}</span>
        <span class="text">{text}</span>
      </li>
    {/each}
  </ol>
  {#if canToggle}
    <div>
      <Button small onclick={() => (showsAllLines = !showsAllLines)}>
        {showsAllLines ? words.showFewerLines : words.showAllLines}
      </Button>
    </div>
  {/if}
</Part>

<style>
  ol {
    padding: 4px 0;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
  li {
    display: grid;
    grid-template-columns: 60px minmax(0, 1fr);
    gap: 12px;
    padding: 1px 12px 1px 4px;
    line-height: 18px;
  }
  .time {
    text-align: right;
    font-variant-numeric: tabular-nums;
  }
  .text {
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  :is(.stdout, .stderr) .text {
    font-family: var(--mono);
  }
  .stderr {
    color: var(--danger);
  }
  .omitted {
    color: var(--ink-3);
  }
  .fault,
  .cluster,
  .application {
    background: var(--sunken);
    font-weight: var(--strong);
  }
  .fault {
    background: var(--warn-soft);
  }
</style>
