<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { DrillView } from '../../../shared/model/drill.ts';
  import type { LabEvent } from '../../../shared/model/event.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import { findShortcut } from '../../lib/keys.ts';
  import FaultNumber from '../incident/fault-number.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { formatAxisTimes } from './axis.ts';
  import DrillLanes from './drill-lanes.svelte';
  import { fitBarLabel } from './framing.ts';
  import type { RecorderLane } from './lanes.ts';
  import { describeLabEvent } from './marks.ts';
  import type { RecorderWindow } from './window.svelte.ts';
  import WriteLane from './write-lane.svelte';
  import type { WriteLane as Writes } from './write-lanes.ts';

  /**
   * The time axis of the flight recorder with its marks (the labels of events), and the lanes below it: rows in which
   * bars show who led when. It acts as a slider: dragging or the arrow keys move the cursor through the lab's past, and
   * the wheel zooms.
   */
  interface Props {
    /** The visible period, which converts between times and positions. */
    timeWindow: RecorderWindow;
    lanes: readonly RecorderLane[];
    /** The lanes of Keep writing, one for each side of a partition. */
    writeLanes: readonly Writes[];
    /** The drill that is shown, whose writes and pings get their own lanes, or null. */
    drill: DrillView | null;
    eventsAtCursor: readonly LabEvent[];
    /** Null if there are no events. */
    firstEventAt: number | null;
    /** Moves the cursor to the previous or next event. */
    onStepToEvent: (direction: -1 | 1) => void;
    /** The text shown over an empty recording. */
    children?: Snippet;
  }
  let { timeWindow, lanes, writeLanes, drill, eventsAtCursor, firstEventAt, onStepToEvent, children }: Props = $props();

  const lab = getLab();
  const words = labWords.recorder;
  const [zoomOutFactor, zoomInFactor] = [1.25, 0.8];
  const axisTimes = $derived(timeWindow.axisTimes);
  const timeLabels = $derived(formatAxisTimes(axisTimes, formatTimeOfDay));
  const getVisibleWidthPx = (from: number, to: number): number =>
    (Math.min(1, timeWindow.toFraction(to)) - Math.max(0, timeWindow.toFraction(from))) * timeWindow.widthPx;
  const isVisible = (from: number, to = from): boolean => to >= timeWindow.from && from <= timeWindow.to;
  /** The past time that the lab screen shows, or null while it is live. */
  const cursor = $derived(lab.pastViews.cursor);

  /** Moves the cursor to the time under the pointer. At the right edge, it returns to the live view. */
  function scrubTo(event: PointerEvent): void {
    const bounds = (event.currentTarget as HTMLElement).getBoundingClientRect();
    const at = timeWindow.toTime((event.clientX - bounds.left) / bounds.width);
    if (at === null) lab.pastViews.returnToLive();
    else lab.pastViews.seek(at);
  }
  function onpointerdown(event: PointerEvent): void {
    const isPrimaryButton = event.button === 0;
    if (!isPrimaryButton) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    scrubTo(event);
  }
  function onpointermove(event: PointerEvent): void {
    if ((event.currentTarget as HTMLElement).hasPointerCapture(event.pointerId)) scrubTo(event);
  }
  function onwheel(event: WheelEvent): void {
    if (event.deltaY === 0 || event.shiftKey) return;
    event.preventDefault();
    timeWindow.zoom(event.deltaY > 0 ? zoomOutFactor : zoomInFactor);
  }
  function onkeydown(event: KeyboardEvent): void {
    // The shortcut `event` stands for both arrow keys.
    const shortcut = findShortcut('recorder', event);
    if (shortcut === 'event') onStepToEvent(event.key === 'ArrowLeft' ? -1 : 1);
    else if (shortcut === 'live') lab.pastViews.returnToLive();
    else return;
    event.preventDefault();
    event.stopPropagation();
  }
</script>

<div
  class="tracks"
  bind:clientWidth={timeWindow.widthPx}
  role="slider"
  tabindex="0"
  aria-label={words.sliderLabel}
  aria-valuemin={Math.round((firstEventAt ?? timeWindow.from) / 1000)}
  aria-valuemax={Math.round(lab.presentTime / 1000)}
  aria-valuenow={Math.round((cursor ?? lab.presentTime) / 1000)}
  aria-valuetext={cursor === null
    ? words.live
    : `${formatTimeOfDay(cursor)}: ${eventsAtCursor.map((event) => describeLabEvent(event, lab.liveView?.databases)).join('; ')}`}
  {onpointerdown}
  {onpointermove}
  {onwheel}
  {onkeydown}
>
  <div class="axis">
    {#each axisTimes as at, index (at)}<span style="left:{timeWindow.toPercent(at)}">{timeLabels[index]}</span>{/each}
  </div>
  {#each timeWindow.visibleMarks as mark (`${String(mark.at)} ${mark.label}`)}
    <i class="line" class:danger={mark.isDanger} style="left:{timeWindow.toPercent(mark.at)}"></i>
    <span class="flag" class:danger={mark.isDanger} style="left:{timeWindow.getMarkCentrePx(mark)}px">
      {#if mark.faultNumber !== undefined}<FaultNumber number={mark.faultNumber} />{/if}{mark.label}
    </span>
  {/each}
  {#each lanes as lane (lane.id)}
    <div class="track">
      <!-- A bar whose `to` is null has not ended, and reaches to the present. -->
      {#each lane.bars as bar (bar.from)}
        {@const end = bar.to ?? lab.presentTime}
        {#if isVisible(bar.from, end)}
          <span
            class={bar.kind}
            class:now={bar.to === null}
            title={words.barLabel(lane.title, bar.label, bar.from, bar.to)}
            style="left:{timeWindow.toPercent(bar.from)};width:calc({timeWindow.toPercent(end)} - {timeWindow.toPercent(
              bar.from,
            )})"
          >
            {fitBarLabel(bar.label, getVisibleWidthPx(bar.from, end))}
          </span>
        {/if}
      {/each}
    </div>
  {/each}
  {#each writeLanes as { title, spans, partitionedPeriods } (title)}<WriteLane
      {timeWindow}
      {spans}
      partitionPeriods={partitionedPeriods}
    />{/each}
  {#if drill !== null}<DrillLanes {timeWindow} {drill} />{/if}
  <!-- The line that marks the present. -->
  {#if timeWindow.endsNow}<i class="head"></i>{/if}
  {#if cursor !== null}<i class="cursor" style="left:{timeWindow.toPercent(cursor)}"></i>{/if}
  {@render children?.()}
</div>

<style>
  .tracks {
    position: relative;
    min-width: 0;
    padding: 6px 0 8px;
    overflow: hidden;
    touch-action: none;
    cursor: crosshair;
  }
  .tracks:focus-visible {
    outline-offset: -2px;
  }
  .axis {
    position: relative;
    height: 20px;
    color: var(--ink-3);
    font: 11px/20px var(--sans);
  }
  .axis span,
  .flag {
    position: absolute;
    transform: translateX(-50%);
    white-space: nowrap;
  }
  .flag {
    top: 8px;
    display: flex;
    gap: 4px;
    padding: 0 4px;
    background: var(--surface);
    color: var(--ink);
    font: var(--strong) 11px/16px var(--sans);
  }
  .flag.danger {
    color: var(--danger);
  }
  .line {
    position: absolute;
    top: 24px;
    height: 5px;
    border-left: 1px solid var(--ink);
  }
  .line.danger {
    height: calc(100% - 32px);
    border-left: 1.5px solid var(--danger);
  }
  .track {
    position: relative;
    height: 22px;
  }
  .track span {
    position: absolute;
    top: 3px;
    height: 16px;
    min-width: 3px;
    overflow: hidden;
    text-indent: 6px;
    text-overflow: ellipsis;
    white-space: nowrap;
    font: 11px/16px var(--sans);
  }
  .lead {
    border-left: 3px solid var(--edge);
    border-radius: 3px;
    background: var(--hover);
    color: var(--ink-2);
  }
  .lead.now {
    border-left-color: var(--accent);
    border-radius: 3px 0 0 3px;
    background: var(--accent-soft);
    color: var(--accent);
  }
  .fault {
    border-left: 3px solid var(--warn-line);
    background: var(--warn-soft);
    color: var(--warn);
  }
  .held {
    color: var(--ink-3);
  }
  .gap {
    border-left: 3px solid var(--danger);
    background: repeating-linear-gradient(135deg, var(--danger-soft) 0 5px, var(--surface) 5px 7px);
    color: var(--danger);
    font-weight: var(--strong) !important;
  }
  .head,
  .cursor {
    position: absolute;
    top: 24px;
    bottom: 4px;
    right: 0;
    width: 2px;
    background: var(--accent);
  }
  .cursor {
    top: 0;
    right: auto;
    background: var(--ink);
  }
</style>
