<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Download from '@lucide/svelte/icons/download';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import { untrack } from 'svelte';
  import { trialKinds, type ResultEntry } from '../../shared/model/result.ts';
  import ChallengeEnding from '../challenge/ending.svelte';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Button from '../parts/button.svelte';
  import Failure from '../parts/failure.svelte';
  import Fold from '../parts/fold.svelte';
  import Icon from '../parts/icon.svelte';
  import Menu from '../parts/menu.svelte';
  import TrafficTable from '../parts/traffic-table.svelte';
  import { describeResult, listDistinguishingDetails, listEarlierRuns } from './describe-result.ts';
  import Compare from './compare.svelte';
  import DrillReport from './drill/report.svelte';
  import ExperimentReport from './experiment/report.svelte';
  import IncidentReport from './incident/report.svelte';
  import Part from './part.svelte';
  import ProofReport from './proof/report.svelte';
  import type { ResultRow } from './rows.ts';
  import RunsTable from './runs-table.svelte';
  import { buildSaveMenuItems } from './save-menu.ts';
  import Sheet from './sheet.svelte';
  import StepList from './step-list.svelte';
  import { describeReportLead, loadFullReport } from './full-report.ts';
  import { resultWords as words } from './words.ts';
  import { findWritingRun } from './writing/merge.ts';
  import WritingReport from './writing/report.svelte';

  /**
   * The right half of the Results page for a stored result. It loads the full report, and offers to save it, to compare
   * it or to run the test again.
   *
   * A result's *figures* are the few numbers in its list entry. They are null if its run produced none.
   */
  interface Props {
    row: ResultRow;
    /** The result. Another result needs a new instance of this component. */
    result: ResultEntry;
    /** The list entries of all labs. */
    allRows: readonly ResultRow[];
    /** The lab in whose screen the result is shown, or null on the page of all labs. */
    lab: string | null;
    onRunAgain: ((result: ResultEntry) => void) | undefined;
  }
  let { row, result, allRows, lab, onRunAgain }: Props = $props();

  /** The maximum number of earlier runs that are listed below a report. */
  const maxEarlierRuns = 5;
  const shell = getShell();
  const { client, stores } = shell;
  let isComparing = $state(false);

  /**
   * A key that changes when the report must be reloaded. A report grows until its run ends, and again when the node of
   * a drill is repaired.
   */
  const reloadKey = $derived(JSON.stringify([result, stores.runs?.some((run) => run.lab === result.lab)]));
  // Reload only when `reloadKey` changes. The key is never empty: the test only makes it a dependency, while `untrack`
  // hides all others.
  const reportResponse = trackLatestResponse(() =>
    reloadKey === '' ? null : untrack(() => loadFullReport(client, result)),
  );
  const report = $derived(reportResponse.value);
  /** The report's drill, if it got as far as injecting its fault (at the time `at`). */
  const injectedDrill = $derived(report?.drill?.at != null ? report.drill : null);
  /** The results of the same kind that have figures, including this one. */
  const sameKindResults = $derived(
    (stores.results ?? []).filter(({ kind, figures }) => kind === result.kind && figures !== null),
  );
  /** The figures of all drills, for the CSV file. Empty unless this result is a drill. */
  const allDrillFigures = $derived(
    sameKindResults.flatMap((entry) => (entry.kind === 'drill' ? (entry.figures ?? []) : [])),
  );
  const runsOfSameTest = $derived([result, ...listEarlierRuns(result, sameKindResults, maxEarlierRuns)]);
  /** The heading of the comparison, or null if this result cannot be compared. */
  const comparisonHeading = $derived.by(() => {
    if (result.figures === null || sameKindResults.length < 2) return null;
    if (result.kind === 'drill') return { title: words.drill.allDrillsTitle, lead: words.drill.allDrillsLead };
    return result.kind === 'experiment'
      ? { title: words.experiment.comparison, lead: words.experiment.sameAxis }
      : null;
  });
  const activeComparisonHeading = $derived(isComparing ? comparisonHeading : null);
</script>

{#snippet earlierRuns()}
  {#if runsOfSameTest.length > 1}
    {@const differenceTexts = listDistinguishingDetails(runsOfSameTest).map(
      (traits) => traits.join(', ') || words.noValue,
    )}
    <Part title={words.earlierRuns.title}>
      <RunsTable
        accessibleName={words.earlierRuns.title}
        results={runsOfSameTest}
        detailColumn={[words.earlierRuns.differences, differenceTexts]}
        openResultId={result.id}
        {lab}
      />
    </Part>
  {/if}
{/snippet}

{#snippet steps()}
  <Fold title={words.steps} count={report?.steps?.length ?? 0} open={result.figures === null}>
    <StepList steps={report?.steps ?? []} />
  </Fold>
{/snippet}

<Sheet
  {row}
  title={activeComparisonHeading?.title}
  summary={activeComparisonHeading?.lead ?? describeResult(result).summary ?? describeReportLead(result, report)}
  figures={activeComparisonHeading === null ? describeResult(result).figures : []}
>
  {#snippet actions()}
    <Menu
      label={words.save.menu}
      kind="plain"
      items={report === null ? [] : buildSaveMenuItems(shell, result, report, allDrillFigures)}
    >
      {#snippet trigger()}<Icon icon={Download} />{words.save.menu}<Icon icon={ChevronDown} size={14} />{/snippet}
    </Menu>
    {#if comparisonHeading !== null}
      <Button onclick={() => (isComparing = !isComparing)}>
        {isComparing ? words.compare.backButton : words.compare.openButton}
      </Button>
    {/if}
    {#if onRunAgain !== undefined && trialKinds.some((kind) => kind === result.kind)}
      <Button icon={RotateCw} onclick={() => onRunAgain(result)}>{words.runAgain}</Button>
    {/if}
  {/snippet}
  {#if reportResponse.error !== null}<Failure error={reportResponse.error} />{/if}
  {#if activeComparisonHeading !== null}<Compare {result} {sameKindResults} listRows={allRows} {lab} />
  {:else if injectedDrill !== null}<DrillReport drill={injectedDrill} earlierResults={earlierRuns} {steps} />
  {:else if report?.proof !== undefined}<ProofReport proof={report.proof} earlierResults={earlierRuns} {steps} />
  {:else if report?.experiment !== undefined}<ExperimentReport
      view={report.experiment}
      earlierResults={earlierRuns}
      {steps}
    />
  {:else if result.kind === 'incident'}<IncidentReport
      incident={result.figures}
      run={findWritingRun(result, stores.results ?? [])}
      {lab}
    />
  {:else if result.kind === 'challenge' && report !== null}<ChallengeEnding
      causes={result.figures.causes}
      typedCommands={report.typed ?? []}
    />
  {:else if result.kind === 'writing'}<WritingReport session={result.figures} results={stores.results ?? []} {lab} />
  {:else if report?.traffic !== undefined}<Part title={words.capture.traffic}>
      <TrafficTable conversations={report.traffic} isOnPage />
    </Part>
  {:else if report !== null}{@render earlierRuns()}{@render steps()}{/if}
</Sheet>
