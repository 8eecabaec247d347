<script lang="ts">
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import type { DrillView } from '../../../shared/model/drill.ts';
  import { formatTimeWithDay } from '../../lib/format.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import ChangedTimers from '../../results/changed-timers.svelte';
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
    listDrillEventRows,
    buildDrillFacts,
    formatFaultOffset,
    getDrillStopwatch,
    describeDrillWrites,
  } from './drill-text.ts';
  import Ticks from './ticks.svelte';
  import Unbroken from '../../parts/unbroken.svelte';

  /**
   * The panel beside the canvas that shows a drill, which breaks one node while a canary client writes. The head has a
   * stopwatch, the events since the fault, and the buttons that cancel, retry or repair. Below the head are the
   * canary's writes on a time axis, what worked for clients, and the current leaders.
   *
   * A drill first *measures*, until it has an `outcome`. Its run can then stay *under way* for further steps, e.g. to
   * repair the node. `drill.restored` means that the node has been repaired. If it stays broken, a button offers the
   * repair, and the repair's commands (`repair.lines`) are listed below it.
   */
  interface Props {
    drill: DrillView;
    /** The state of the drill's run, and the operations behind the buttons. */
    drillTasks: DrillTasks;
    nodeTasks: NodeTasks;
  }
  let { drill, drillTasks, nodeTasks }: Props = $props();

  const lab = getLab();
  const words = labWords.drill;
  const measurementWords = labWords.measured;
  const isRunOver = $derived(!drillTasks.isUnderWay);
  // The stopwatch only needs the clock while the drill is measuring. Not reading it later saves redraws.
  const now = $derived(isDrillMeasuring(drill) ? lab.preciseShownTime : 0);
  const stopwatchReading = $derived(getDrillStopwatch(drill, now, isRunOver));
  const clientFacts = $derived(buildDrillFacts(drill));
  /** Null until the fault is injected. */
  const faultAt = $derived(drill.at);
  /** Why the canary's rows could not be removed, or null. */
  const cleanupProblem = $derived(drill.left);
  /**
   * Whether to hide this panel's repair button, because the card about the lab's incident offers a safer repair. That
   * repair, a *rejoin*, is for a former primary: it keeps clients away from the node and compares the replicas.
   */
  const hasSaferRepair = $derived(nodeTasks.findRejoinRepair(drill.target.node) !== null);
  /** The drill's plain repair of the broken node. Null if none is offered. */
  const repair = $derived(hasSaferRepair ? null : drillTasks.repairButton);
  /** Says that the node was repaired ("brought back") and, if that is known, how long after the fault. */
  const repairedText = $derived(
    drill.restoredAt === undefined || faultAt === null
      ? words.broughtBack(drill.target.node)
      : measurementWords.nodeBackAfter(drill.target.node, formatFaultOffset(drill.restoredAt - faultAt)),
  );
</script>

{#snippet commandList(commands: DrillView['remedy'])}
  <ul class="lines">
    {#each commands as { on: location, line }, index (index)}
      <li><span class="dim">{location}</span><code><Unbroken text={line} /></code></li>
    {/each}
  </ul>
{/snippet}

<aside class="drill" data-region="side" aria-label={drillTasks.title}>
  <PanelHead
    title={drillTasks.title}
    note={faultAt === null ? '' : measurementWords.faultAt(formatTimeWithDay(faultAt, lab.presentTime))}
    closeLabel={words.close}
    onClose={drillTasks.isUnderWay ? undefined : () => drillTasks.close()}
  >
    <p class="watch">
      <time class:c-danger={isDrillMeasuring(drill) && describeDrillWrites(drill).isFailing}>
        {stopwatchReading.time}
      </time>
      <span class="sub t12"><Unbroken text={stopwatchReading.note} /></span>
    </p>
    <ol aria-live="polite">
      {#each listDrillEventRows(drill) as row (row.id)}
        <li class={row.mark}>
          <Mark kind={row.mark} size={14} />
          <span>{row.title}</span>
          <time>{row.time}</time>
        </li>
      {/each}
    </ol>
    {#if drillTasks.stepAfterMeasurement !== null}
      <p class="doing" role="status">
        <Mark kind="run" size={14} /><span>{drillTasks.stepAfterMeasurement.title}</span>
        {#if drillTasks.stepAfterMeasurement.note !== ''}<span class="sub">
            {drillTasks.stepAfterMeasurement.note}
          </span>{/if}
      </p>
    {:else if drill.restored}
      <p class="doing"><Mark kind="ok" size={14} /><span>{repairedText}</span></p>
    {/if}
    {#if drillTasks.error !== null}
      <p class="error" role="alert">
        <Mark kind="danger" /><span>
          <RichText isAdvice text={[drillTasks.error.message, drillTasks.error.fix ?? ''].join(' ').trim()} />
        </span>
      </p>
    {/if}
    {#if cleanupProblem !== null}<p class="error"><Mark kind="warn" />{cleanupProblem}</p>{/if}
    <div class="actions">
      {#if drillTasks.isUnderWay}
        <Button small onclick={() => void drillTasks.cancel()}>
          {drill.outcome === null ? words.cancel : words.cancelAfterResult}
        </Button>
      {/if}
      {#if drillTasks.run !== null && isRunOver}<ResultLink run={drillTasks.run} />{/if}
      {#if drillTasks.canRetry}
        <!-- Retry is not highlighted if the drill's input was invalid, because a retry sends the same input. -->
        <Button
          small
          {...drillTasks.error?.code === 'input/invalid' ? {} : { kind: 'primary' }}
          icon={RotateCw}
          onclick={() => void drillTasks.retry()}
        >
          {words.retry}
        </Button>
      {/if}
      {#if repair !== null}
        <Button small icon={nodeTasks.getIcon(repair.action)} onclick={() => void drillTasks.repair()}>
          {repair.title}
        </Button>
      {/if}
    </div>
    <!-- The commands that the repair would run. A long list is folded. -->
    {#if repair !== null}
      {#if repair.lines.length <= 2}
        {@render commandList(repair.lines)}
      {:else}
        <details>
          <summary>{words.runsCommands(repair.lines.length)}</summary>
          {@render commandList(repair.lines)}
        </details>
      {/if}
    {/if}
  </PanelHead>
  {#if faultAt !== null || drillTasks.isUnderWay}
    <Section title={words.canaryTitle} note={words.canaryNote(drill.database, drill.canary.from, drill.canary.every)}>
      <Ticks {drill} />
    </Section>
    <Section title={clientFacts.title} note={clientFacts.note}><Facts facts={clientFacts.facts} /></Section>
  {/if}
  {#if drill.timers?.length}<Section title={words.timersTitle}><ChangedTimers report={drill} /></Section>{/if}
  {#if lab.view !== null}
    <Section title={words.leaderByNode} note={measurementWords.now}>
      <LeaderTable databases={lab.view.databases} />
    </Section>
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
