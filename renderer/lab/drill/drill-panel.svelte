<script lang="ts">
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import type { DrillView } from '../../../shared/model/drill.ts';
  import { formatTimeWithDay } from '../../lib/format.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import type { NodeTasks } from '../breaking/node-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import Facts from '../side/facts.svelte';
  import LeaderTable from '../side/leader-table.svelte';
  import PanelHead from '../side/panel-head.svelte';
  import Section from '../side/section.svelte';
  import ResultLink from '../test/result-link.svelte';
  import { labWords } from '../words.ts';
  import type { DrillTasks } from './drill-tasks.svelte.ts';
  import {
    isDrillMeasuring,
    listLapRows,
    buildDrillFacts,
    formatFaultOffset,
    getDrillStopwatch,
    describeDrillWrites,
  } from './drill-text.ts';
  import Ticks from './ticks.svelte';
  import Unbroken from '../../parts/unbroken.svelte';

  /**
   * The card beside the canvas that shows a drill, which breaks one node while a canary client writes.
   * The head has a stopwatch, the events since the fault (called laps), and the buttons that cancel, retry or repair.
   * Below the head are the canary's writes on a time axis (called ticks), what worked for clients, and the current
   * leaders.
   * `drill.at` is the time of the fault, and is null until the fault is injected.
   */
  interface Props {
    drill: DrillView;
    drills: DrillTasks;
    tasks: NodeTasks;
  }
  let { drill, drills, tasks }: Props = $props();

  const lab = getLab();
  const words = labWords.drill;
  const { measured } = labWords;
  // Read the clock only while the drill is measuring, so that a finished drill is not redrawn.
  const stopwatchReading = $derived(
    getDrillStopwatch(drill, isDrillMeasuring(drill) ? lab.nowFine : 0, !drills.isUnderWay),
  );
  const clientFacts = $derived(buildDrillFacts(drill));
  /**
   * The drill's own repair of the broken node. It is hidden if a standby was promoted meanwhile. The incident card then
   * offers a safer repair (`tasks.findRejoinRepair`), which keeps clients away from the old primary and compares the
   * replicas.
   */
  const remedy = $derived(tasks.findRejoinRepair(drill.target.node) === null ? drills.remedy : null);
  const restoredText = $derived(
    drill.restoredAt === undefined || drill.at === null
      ? words.broughtBack(drill.target.node)
      : measured.backAt(drill.target.node, formatFaultOffset(drill.restoredAt - drill.at)),
  );
</script>

<!-- The commands of the repair. `on` says where each command line runs. -->
{#snippet lines(commands: DrillView['remedy'])}
  <ul class="lines">
    {#each commands as { on, line }, index (index)}
      <li><span class="dim">{on}</span><code><Unbroken text={line} /></code></li>
    {/each}
  </ul>
{/snippet}

<aside class="drill" data-region="side" aria-label={drills.title}>
  <PanelHead
    title={drills.title}
    note={drill.at === null ? '' : measured.faultAt(formatTimeWithDay(drill.at, lab.presentTime))}
    closeLabel={words.close}
    onClose={drills.isUnderWay ? undefined : () => drills.close()}
  >
    <p class="watch">
      <time class:c-danger={isDrillMeasuring(drill) && describeDrillWrites(drill).fails}>{stopwatchReading.time}</time>
      <span class="sub t12"><Unbroken text={stopwatchReading.note} /></span>
    </p>
    <ol aria-live="polite">
      {#each listLapRows(drill) as row (row.id)}
        <li class={row.mark}>
          <Mark kind={row.mark} size={14} />
          <span>{row.title}</span>
          <time>{row.time}</time>
        </li>
      {/each}
    </ol>
    {#if drills.currentStep !== null}
      <p class="doing" role="status">
        <Mark kind="run" size={14} /><span>{drills.currentStep.title}</span>
        {#if drills.currentStep.note !== ''}<span class="sub">{drills.currentStep.note}</span>{/if}
      </p>
    {:else if drill.restored}
      <p class="doing"><Mark kind="ok" size={14} /><span>{restoredText}</span></p>
    {/if}
    {#if drills.error !== null}
      <p class="error" role="alert">
        <Mark kind="danger" /><span>
          <RichText isAdvice text={[drills.error.message, drills.error.fix ?? ''].join(' ').trim()} />
        </span>
      </p>
    {/if}
    <!-- `drill.left` says why the canary's rows could not be removed. -->
    {#if drill.left !== null}<p class="error"><Mark kind="warn" />{drill.left}</p>{/if}
    <div class="actions">
      {#if drills.isUnderWay}
        <Button small onclick={() => void drills.cancel()}>
          {drill.outcome === null ? words.cancel : words.cancelRest}
        </Button>
      {/if}
      {#if drills.run !== null && !drills.isUnderWay}<ResultLink run={drills.run} />{/if}
      {#if drills.canRetry}
        <!-- Retry is not highlighted if the drill's input was invalid, because a retry sends the same input. -->
        <Button
          small
          {...drills.error?.code === 'input/invalid' ? {} : { kind: 'primary' }}
          icon={RotateCw}
          onclick={() => void drills.retry()}
        >
          {words.retry}
        </Button>
      {/if}
      {#if remedy !== null}
        <Button small icon={tasks.icon(remedy.action)} onclick={() => void drills.repair()}>
          {remedy.title}
        </Button>
      {/if}
    </div>
    {#if remedy !== null}
      {#if remedy.lines.length <= 2}
        {@render lines(remedy.lines)}
      {:else}
        <details>
          <summary>{words.types(remedy.lines.length)}</summary>
          {@render lines(remedy.lines)}
        </details>
      {/if}
    {/if}
  </PanelHead>
  {#if drill.at !== null || drills.isUnderWay}
    <Section title={words.ticks} note={words.canary(drill.database, drill.canary.from, drill.canary.every)}>
      <Ticks {drill} />
    </Section>
    <Section title={clientFacts.title} note={clientFacts.note}><Facts facts={clientFacts.facts} /></Section>
  {/if}
  {#if lab.view !== null}
    <Section title={words.leaderByNode} note={measured.now}><LeaderTable databases={lab.view.databases} /></Section>
  {/if}
</aside>

<style>
  .drill {
    min-width: 0;
    min-height: 0;
    overflow-y: auto;
    scrollbar-width: thin;
    background: var(--surface);
  }
  .watch {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: 8px;
  }
  .watch time {
    font: var(--strong) 32px/40px var(--sans);
    font-variant-numeric: tabular-nums;
    letter-spacing: -0.02em;
  }
  ol li {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) auto;
    align-items: center;
    gap: 6px;
    font-size: 12px;
    line-height: 20px;
  }
  li time {
    color: var(--ink-2);
    font-family: var(--mono);
    white-space: pre;
  }
  li.run span {
    font-weight: var(--strong);
  }
  li.todo,
  li.todo time {
    color: var(--ink-3);
  }
  .doing {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr);
    gap: 0 6px;
    align-items: center;
    margin-top: 4px;
    font-size: 12px;
    line-height: 20px;
  }
  .doing .sub {
    grid-column: 2;
    line-height: 16px;
    overflow-wrap: anywhere;
  }
  .lines {
    margin-top: 6px;
  }
  summary {
    margin-top: 6px;
    color: var(--ink-2);
    font-size: 12px;
    line-height: 16px;
    cursor: pointer;
  }
  .lines li {
    display: grid;
    grid-template-columns: 44px minmax(0, 1fr);
    gap: 6px;
    font-size: 11px;
    line-height: 16px;
  }
  .lines code {
    font-size: 11px;
    overflow-wrap: anywhere;
  }
  .error {
    display: flex;
    gap: 6px;
    margin-top: 8px;
    font-size: 12px;
    line-height: 16px;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px;
    margin-top: 8px;
  }
  .actions:empty {
    display: none;
  }
</style>
