<script lang="ts">
  import { getPlottedDurationMs } from '../../../shared/experiment/plot.ts';
  import type { ExperimentView } from '../../../shared/model/experiment.ts';
  import type { RunView } from '../../../shared/model/run.ts';
  import Failure from '../../parts/failure.svelte';
  import TrialRunPanel from '../../run/trial-run-panel.svelte';
  import type { LabState } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import ChangedTimers from '../../results/changed-timers.svelte';
  import ApplicationFindings from '../../results/experiment/application-findings.svelte';
  import ApplicationTimeline from '../../results/experiment/application-timeline.svelte';
  import Findings from '../../results/experiment/findings.svelte';
  import Outcome from '../../results/experiment/outcome.svelte';
  import Plot from '../../results/experiment/plot.svelte';
  import { resultWords } from '../../results/words.ts';

  /**
   * The panel beside the canvas that shows an experiment: its verdict, the counts of writes by result, the findings,
   * and a plot of the writes over time.
   */
  interface Props {
    run: RunView;
    view: ExperimentView;
    lab: LabState;
    onClose: () => void;
  }
  let { run, view, lab, onClose }: Props = $props();

  const words = labWords.experiment.panel;
  /** While the experiment runs, the time axis grows in steps of this size, so that the dots do not move constantly. */
  const axisStepMs = 30_000;
  /** The shortest time axis of an experiment that has ended. */
  const minAxisMs = 1000;
  const isBusy = $derived(run.state === 'running' || run.state === 'undoing');
  const title = $derived.by(() => {
    if (run.state === 'running' || run.state === 'done') return view.title;
    if (run.state === 'undoing') return words.rollingBack;
    return run.error === undefined ? words.cancelled : words.failed;
  });
  const haveWritesBegun = $derived(view.at !== null);
  const axisDurationMs = $derived(
    isBusy ? (Math.floor(getPlottedDurationMs(view) / axisStepMs) + 1) * axisStepMs : minAxisMs,
  );
  const applicationWords = resultWords.experiment.application;
  const latestLineCount = 3;
  const writeResults = ['acknowledged', 'refused', 'unknown', 'lost'] as const;
</script>

<TrialRunPanel {run} {lab} {title} subtitle={words.writesTitle(view.database)} texts={words} {onClose}>
  <div class="body">
    {#if run.error !== undefined}<Failure error={run.error} />{/if}
    <div class="result" aria-live="polite">
      {#if view.verdict !== null}<Outcome {view} />{/if}
    </div>
    {#if view.application !== undefined}
      {#if view.application.outcome === null}
        <ol class="latest t12" aria-label={applicationWords.latestLines}>
          {#each view.application.lines.slice(-latestLineCount) as { stream, text }, index (index)}
            <li class="cut" class:c-danger={stream === 'stderr'}>{text}</li>
          {:else}
            <li class="sub">{applicationWords.noOutput(view.application.name)}</li>
          {/each}
        </ol>
      {:else}
        <ApplicationFindings {view} application={view.application} />
      {/if}
      <b class="own t12">{applicationWords.ownClientsHeading}</b>
    {/if}
    {#if haveWritesBegun}
      <dl>
        {#each writeResults as result (result)}
          {@const count = view.writes[result]}
          <div>
            <dt class="sub t12">{words.results[result]}</dt>
            <dd class:c-danger={result === 'lost' && (count ?? 0) > 0}>{count ?? '?'}</dd>
          </div>
        {/each}
      </dl>
    {/if}
    <Findings experiment={view} />
    {#if haveWritesBegun}
      <Plot {view} minDurationMs={axisDurationMs} />
    {/if}
    <ChangedTimers report={view} />
    {#if view.application !== undefined}<ApplicationTimeline {view} application={view.application} />{/if}
  </div>
</TrialRunPanel>

<style>
  .body {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    padding: 12px 20px;
  }
  .result:not(:has(:global(p))) {
    position: absolute;
  }
  .latest {
    height: 54px;
    font-family: var(--mono);
    line-height: 18px;
  }
  .own {
    margin-bottom: -8px;
    padding-top: 8px;
    border-top: 1px solid var(--line);
  }
  dl {
    display: flex;
    justify-content: space-between;
    gap: 12px;
  }
  dd {
    font: var(--strong) 20px/24px var(--sans);
  }
</style>
