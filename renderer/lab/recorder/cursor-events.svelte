<script lang="ts">
  import type { LabEvent } from '../../../shared/model/event.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { describeLabEvent } from './marks.ts';

  /** The popup above the flight recorder's cursor that lists the events at that time. */
  interface Props {
    at: number;
    /** The cursor's position on the timeline, from 0 to 1. */
    positionFraction: number;
    events: readonly LabEvent[];
  }
  let { at, positionFraction, events }: Props = $props();

  const lab = getLab();
  const words = labWords.recorder;
  const maxEvents = 6;
  const cursorLeft = $derived(`var(--names) + (100% - var(--names) - var(--zoom)) * ${positionFraction.toFixed(4)}`);
  const halfPopupWidth = '152px';
</script>

<!--
  The popup is centred on the cursor, but stays inside the recorder, and clear of the dock's tabs. `--names` and
  `--zoom` are the widths of the columns to the left and right of the timeline.
-->
<div
  class="under"
  style="left:clamp(min(520px, 100% - 320px), calc({cursorLeft} - {halfPopupWidth}), calc(100% - 320px))"
>
  <b>{formatTimeOfDay(at)}</b>
  {#each events.slice(0, maxEvents) as event, index (index)}
    <span>
      <time>{formatTimeOfDay(Date.parse(event.timestamp))}</time>
      {describeLabEvent(event, lab.liveView?.databases)}
    </span>
  {:else}<span class="dim">{words.nothingBefore}</span>{/each}
  {#if events.length > maxEvents}<span class="dim">{words.moreCount(events.length - maxEvents)}</span>{/if}
</div>

<style>
  .under {
    position: absolute;
    bottom: calc(100% + 4px);
    z-index: 7;
    display: grid;
    width: 304px;
    padding: 8px 12px;
    border: 1px solid var(--edge);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-2);
    font: var(--t-12) var(--sans);
    overflow-wrap: anywhere;
  }
  time {
    color: var(--ink-3);
  }
</style>
