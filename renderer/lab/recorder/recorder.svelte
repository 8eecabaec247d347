<script lang="ts">
  import ZoomIn from '@lucide/svelte/icons/zoom-in';
  import ZoomOut from '@lucide/svelte/icons/zoom-out';
  import { innerHeight } from 'svelte/reactivity/window';
  import type { DrillView } from '../../../shared/model/drill.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import { getIncident } from '../incident/incident-state.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { getWriting } from '../writing/writing-state.svelte.ts';
  import { findFrameStart } from './framing.ts';
  import { buildRecorderLanes, listLaneSubjects } from './lanes.ts';
  import { listEventsNear, buildRecorderMarks, addFaultNumbers, findAdjacentEventTime } from './marks.ts';
  import Tracks from './tracks.svelte';
  import CursorEvents from './cursor-events.svelte';
  import { RecorderWindow } from './window.svelte.ts';
  import { buildWriteLanes } from './write-lanes.ts';

  /**
   * The flight recorder in the dock: a timeline with marks (labels) for the lab's events, and lanes (rows) for leaders,
   * link faults and writes. Moving its cursor shows the lab as it was at that time.
   */
  interface Props {
    /** The drill that is shown, if any. Its canary's writes get a lane below the databases. */
    drill?: DrillView | null;
    /** The height that the dock may take, or null if it is maximised. */
    dockHeight: number | null;
  }
  let { drill = null, dockHeight }: Props = $props();

  const { client } = getShell();
  const lab = getLab();
  const keepWriting = getWriting();
  const words = labWords.recorder;
  const pastWords = labWords.past;

  const allLanes = $derived.by(() => {
    if (lab.liveView === null) return [];
    const isSavingSnapshot = lab.liveView.saving !== undefined;
    return buildRecorderLanes(lab.events, listLaneSubjects(lab.liveView, lab.events), isSavingSnapshot);
  });
  const isHiddenByChallenge = $derived(lab.liveView?.concealed);
  const incidentState = getIncident();
  const unnumberedMarks = $derived(buildRecorderMarks(lab.events));
  const marks = $derived(addFaultNumbers(unnumberedMarks, incidentState.incident?.faults ?? []));
  const firstEventAt = $derived(lab.events[0] === undefined ? null : Date.parse(lab.events[0].timestamp));
  /**
   * The time span to show. A drill is shown on a scale of seconds instead of minutes, so that single writes are
   * visible.
   */
  const timeRange = $derived(
    drill === null || drill.at === null
      ? { fitFrom: findFrameStart(lab.events, incidentState.startedAt, lab.presentTime), minSpanMs: 20_000 }
      : { fitFrom: drill.at - 1000, minSpanMs: 10_000 },
  );
  /**
   * The clock is read once for the whole timeline. Otherwise the lanes and the marks could use different times, and
   * would not line up.
   */
  const windowInput = $derived({ present: lab.presentTime, cursor: lab.pastViews.cursor, marks, ...timeRange });
  const timeWindow = new RecorderWindow(() => windowInput);
  const cursorToleranceMs = $derived(timeWindow.spanMs / 150);
  /** The lanes of Keep writing. They are shown while it is on, or while some of its writes are still in the window. */
  const writeLanes = $derived.by(() => {
    const spans = keepWriting.status?.spans ?? [];
    if (!keepWriting.isOn && !spans.some(({ to }) => to >= timeWindow.from)) return [];
    return buildWriteLanes(spans, lab.events, timeWindow);
  });
  /** In a short window, or if not all lanes fit, only the drawn database keeps its lane besides the writes. */
  const lanes = $derived.by(() => {
    if (dockHeight === null || lab.drawnDatabase === undefined) return allLanes;
    const [laneHeight, barsHeight, minWindowHeight] = [22, 68, 760];
    const laneCount = allLanes.length + writeLanes.length + (drill === null ? 0 : 2);
    const hasRoom =
      (innerHeight.current ?? 900) >= minWindowHeight && barsHeight + laneCount * laneHeight <= dockHeight;
    return hasRoom ? allLanes : allLanes.filter(({ id }) => id === lab.drawnDatabase?.id);
  });
  /** The events within a few pixels of the cursor. */
  const eventsAtCursor = $derived(
    lab.pastViews.cursor === null ? [] : listEventsNear(lab.events, lab.pastViews.cursor, cursorToleranceMs),
  );
  /** Whether there is nothing to show: no writes, and no events but the recorder's own starts and stops. */
  const isEmpty = $derived(writeLanes.length === 0 && lab.events.every((event) => event.type === 'recorder'));

  /** Moves the cursor to the previous or next event. After the last event, it returns to the live view. */
  function stepToEvent(direction: -1 | 1): void {
    const adjacentTime = findAdjacentEventTime(lab.events, lab.pastViews.cursor, direction);
    const isEventTime = true;
    if (adjacentTime === null) lab.pastViews.returnToLive();
    else lab.pastViews.seek(adjacentTime, isEventTime);
  }
</script>

<section class="rec" aria-label={words.name}>
  <div class="names">
    <div class="head">
      {#if lab.pastViews.cursor === null}
        <span class="live" class:stale={client.isStale}>{client.isStale ? words.stale : words.live}</span>
      {:else}<button class="back" onclick={() => lab.pastViews.returnToLive()} title={pastWords.backToLiveTooltip}>
          {pastWords.backToLiveFrom(lab.pastViews.cursor)}
        </button>{/if}
    </div>
    {#each lanes as lane (lane.id)}<span class="cut lane" title={lane.title}>{lane.title}</span>{/each}
    {#each writeLanes as { title } (title)}<span class="cut lane" {title}>{title}</span>{/each}
    {#if drill !== null}
      {@const canaryLaneTitle = labWords.drill.writeLaneTitle(drill.database)}
      <span class="cut lane" title={canaryLaneTitle}>{canaryLaneTitle}</span>
      {@const pingPath = drill.path}
      {#if pingPath !== null}
        {@const pingLaneTitle = labWords.drill.pingLane(pingPath.from, pingPath.to)}
        <span class="cut lane" title={pingLaneTitle}>{pingLaneTitle}</span>
      {/if}
    {/if}
  </div>
  <Tracks {timeWindow} {lanes} {writeLanes} {drill} {eventsAtCursor} onStepToEvent={stepToEvent} {firstEventAt}>
    {#if isHiddenByChallenge}<p class="empty">{words.hiddenByChallenge}</p>
    {:else if isEmpty}
      <p class="empty">
        {words.noEvents}
        {firstEventAt === null ? words.notStarted : words.recordingSince(firstEventAt)}
      </p>
    {/if}
  </Tracks>
  <div class="zoom">
    <Button kind="quiet" small icon={ZoomIn} name={words.zoomIn} onclick={() => timeWindow.zoom(0.5)} />
    <Button kind="quiet" small icon={ZoomOut} name={words.zoomOut} onclick={() => timeWindow.zoom(2)} />
  </div>
  {#if lab.pastViews.cursor !== null}<CursorEvents
      at={lab.pastViews.cursor}
      positionFraction={timeWindow.toFraction(lab.pastViews.cursor)}
      events={eventsAtCursor}
    />{/if}
</section>

<style>
  .rec {
    --names: 168px;
    --zoom: 56px;
    position: relative;
    display: grid;
    grid-template-columns: var(--names) minmax(0, 1fr) auto;
    background: var(--surface);
    min-width: 0;
    /* Reserve the height of one line of text for when there are no lanes. */
    min-height: 56px;
  }
  .names {
    padding: 6px 8px 8px 16px;
    border-right: 1px solid var(--line);
    font-size: 12px;
    min-width: 0;
  }
  .zoom {
    display: flex;
    width: var(--zoom);
    padding: 4px;
  }
  .head {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 20px;
    white-space: nowrap;
  }
  .lane {
    display: block;
    height: 22px;
    line-height: 22px;
    color: var(--ink-2);
  }
  .live {
    display: inline-flex;
    align-items: center;
    gap: 5px;
    color: var(--accent);
    font-size: 11px;
    line-height: 16px;
  }
  .live::before {
    content: '';
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: currentColor;
  }
  .stale {
    color: var(--ink-2);
  }
  .back {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: var(--strong) 11px/16px var(--sans);
    cursor: pointer;
    text-decoration: underline;
  }
  .empty {
    position: absolute;
    left: 12px;
    right: 12px;
    top: 30px;
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  @media (max-width: 1200px) {
    .names {
      padding-left: 12px;
    }
  }
</style>
