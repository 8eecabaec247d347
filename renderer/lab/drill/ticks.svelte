<script lang="ts">
  import type { DrillView, DrillSample } from '../../../shared/model/drill.ts';
  import { labWords } from '../words.ts';
  import { formatFaultOffset, getTickTime } from './drill-text.ts';

  /**
   * The time axis of a drill, with a mark for the fault and a tick for each write of the canary. All times are in
   * milliseconds after the fault.
   */
  interface Props {
    drill: DrillView;
  }
  let { drill }: Props = $props();

  const words = labWords.drill;
  const ticks = $derived(drill.canary.ticks);
  const wasFaultInjected = $derived(drill.at !== null);
  /** The axis spans the first to the last write, and at least 1 s before to 2 s after the fault. */
  const fromMs = $derived(Math.min(-1000, ticks[0]?.ms ?? 0));
  const toMs = $derived(ticks.reduce((latest, tick) => Math.max(latest, getTickTime(tick)), 2000));
  const toAxisPosition = (ms: number): string => `${String(((ms - fromMs) / (toMs - fromMs)) * 100)}%`;
  function getTickClass({ ok }: DrillSample): string {
    if (ok === null) return 'pending';
    return ok ? 'good' : 'bad';
  }
  const firstWriteMs = $derived(drill.laps.find(({ id }) => id === 'first-write')?.ms ?? null);
  /** Whether the label for the first successful write would overlap the label at the end of the axis. */
  const overlapsEndLabel = $derived(firstWriteMs !== null && (firstWriteMs - fromMs) / (toMs - fromMs) > 0.8);
</script>

<div
  class="axis"
  role="img"
  aria-label={words.canarySummary(drill.writes.acknowledged, drill.writes.failed)}
  title={words.canarySummary(drill.writes.acknowledged, drill.writes.failed)}
>
  {#if wasFaultInjected}<i class="fault" style="left:{toAxisPosition(0)}"></i>{/if}
  {#each ticks as tick, index (index)}<i class={getTickClass(tick)} style="left:{toAxisPosition(getTickTime(tick))}"
    ></i>{/each}
</div>
<p class="t11 dim">
  <span>{formatFaultOffset(fromMs)}</span>
  {#if firstWriteMs !== null}<span
      class="first-write"
      class:right-aligned={overlapsEndLabel}
      style="left:{toAxisPosition(firstWriteMs)}"
    >
      {formatFaultOffset(firstWriteMs)}
    </span>{/if}
  {#if !overlapsEndLabel}<span>{formatFaultOffset(toMs)}</span>{/if}
</p>

<style>
  .axis {
    position: relative;
    height: 20px;
    border-radius: var(--r-4);
    background: var(--sunken);
    overflow: hidden;
  }
  i {
    position: absolute;
    top: 5px;
    width: 2px;
    height: 10px;
    margin-left: -1px;
    border-radius: 1px;
    background: var(--ink-3);
  }
  .pending {
    background: none;
    border: 1px dotted var(--ink-3);
  }
  /* A failed write is drawn as a cross, so that it can be recognised without colour. */
  .bad {
    width: 7px;
    height: 7px;
    top: 6px;
    margin-left: -3.5px;
    background:
      linear-gradient(45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%),
      linear-gradient(-45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%);
  }
  .fault {
    top: 0;
    bottom: 0;
    width: 0;
    height: auto;
    border-left: 1.5px solid var(--danger);
    background: none;
  }
  p {
    display: flex;
    justify-content: space-between;
    margin-top: 2px;
    position: relative;
  }
  .first-write {
    position: absolute;
    transform: translateX(-50%);
    white-space: nowrap;
  }
  .right-aligned {
    transform: translateX(-100%);
  }
</style>
