<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import Download from '@lucide/svelte/icons/download';
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import { untrack } from 'svelte';
  import { trialKinds, type Result } from '../../shared/model/result.ts';
  import ChallengeEnding from '../challenge/ending.svelte';
  import { latestAnswer } from '../lib/latest-answer.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Button from '../parts/button.svelte';
  import Failure from '../parts/failure.svelte';
  import Fold from '../parts/fold.svelte';
  import Icon from '../parts/icon.svelte';
  import Menu from '../parts/menu.svelte';
  import TrafficTable from '../parts/traffic-table.svelte';
  import { describe, differences, runsBefore } from './answers.ts';
  import Compare from './compare.svelte';
  import DrillReport from './drill/report.svelte';
  import ExperimentReport from './experiment/report.svelte';
  import IncidentReport from './incident/report.svelte';
  import Part from './part.svelte';
  import ProofReport from './proof/report.svelte';
  import type { Row } from './rows.ts';
  import RunsTable from './runs-table.svelte';
  import { saveItems } from './saves.ts';
  import Sheet from './sheet.svelte';
  import StepList from './step-list.svelte';
  import { leadOf, loadWhole } from './whole.ts';
  import { resultWords as words } from './words.ts';
  import WritingReport from './writing/report.svelte';

  interface Props {
    row: Row;
    /** Another result needs a new instance of this component. */
    result: Result;
    /** Of all labs. */
    all: readonly Row[];
    /** The lab in whose screen it is shown. */
    lab: string | null;
    onRunAgain: ((result: Result) => void) | undefined;
  }
  let { row, result, all, lab, onRunAgain }: Props = $props();

  /** Compare… has all of them. */
  const mostBefore = 5;
  const shell = getShell();
  const { client, stores } = shell;
  let compares = $state(false);

  /** Its report grows until its run ends, and when the node of a drill is brought back. */
  const version = $derived(JSON.stringify([result, stores.runs?.some((run) => run.lab === result.lab)]));
  const loaded = latestAnswer(() => (version === '' ? null : untrack(() => loadWhole(client, result))));
  const whole = $derived(loaded.value);
  const peers = $derived(
    (stores.results ?? []).filter(({ kind, figures }) => kind === result.kind && figures !== null),
  );
  const drills = $derived(peers.flatMap((one) => (one.kind === 'drill' ? (one.figures ?? []) : [])));
  const sameTest = $derived([result, ...runsBefore(result, peers, mostBefore)]);
  const comparison = $derived.by(() => {
    if (result.figures === null || peers.length < 2) return null;
    if (result.kind === 'drill') return { title: words.drill.all, lead: words.drill.allLead };
    return result.kind === 'experiment'
      ? { title: words.experiment.comparison, lead: words.experiment.sameAxis }
      : null;
  });
  const compared = $derived(compares ? comparison : null);
</script>

{#snippet before()}
  {#if sameTest.length > 1}
    {@const texts = differences(sameTest).map((traits) => traits.join(', ') || words.noValue)}
    <Part title={words.before.title}>
      <RunsTable
        name={words.before.title}
        results={sameTest}
        column={[words.before.differs, texts]}
        own={result.id}
        {lab}
      />
    </Part>
  {/if}
{/snippet}

{#snippet steps()}
  <Fold title={words.steps} count={whole?.steps?.length ?? 0} open={result.figures === null}>
    <StepList steps={whole?.steps ?? []} />
  </Fold>
{/snippet}

<Sheet
  {row}
  title={compared?.title}
  lead={compared?.lead ?? describe(result).lead ?? leadOf(result, whole)}
  figures={compared === null ? describe(result).figures : []}
>
  {#snippet actions()}
    <Menu name={words.save.menu} kind="plain" items={whole === null ? [] : saveItems(shell, result, whole, drills)}>
      {#snippet trigger()}<Icon icon={Download} />{words.save.menu}<Icon icon={ChevronDown} size={14} />{/snippet}
    </Menu>
    {#if comparison !== null}
      <Button onclick={() => (compares = !compares)}>{compares ? words.compare.back : words.compare.open}</Button>
    {/if}
    {#if onRunAgain !== undefined && trialKinds.some((kind) => kind === result.kind)}
      <Button icon={RotateCw} onclick={() => onRunAgain(result)}>{words.again}</Button>
    {/if}
  {/snippet}
  {#if loaded.error !== null}<Failure error={loaded.error} />{/if}
  {#if compared !== null}<Compare {result} {peers} {all} {lab} />
  {:else if whole?.drill?.at != null}<DrillReport drill={whole.drill} {before} {steps} />
  {:else if whole?.proof !== undefined}<ProofReport proof={whole.proof} {before} {steps} />
  {:else if whole?.experiment !== undefined}<ExperimentReport view={whole.experiment} {before} {steps} />
  {:else if result.kind === 'incident'}<IncidentReport incident={result.figures} />
  {:else if result.kind === 'challenge' && whole !== null}<ChallengeEnding
      causes={result.figures.causes}
      typed={whole.typed ?? []}
    />
  {:else if result.kind === 'writing'}<WritingReport counts={result.figures} results={stores.results ?? []} {lab} />
  {:else if whole?.traffic !== undefined}<Part title={words.capture.traffic}>
      <TrafficTable conversations={whole.traffic} isOnPage />
    </Part>
  {:else if whole !== null}{@render before()}{@render steps()}{/if}
</Sheet>
