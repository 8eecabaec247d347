<script lang="ts">
  import { writeSymbols } from '../../../shared/experiment/write-symbols.ts';
  import type { WriteSpan } from '../../../shared/model/writing.ts';
  import { writingWords } from '../writing/words.ts';
  import type { RecorderWindow } from './window.svelte.ts';
  import { tickKinds, assignWriteTicks, type TimeRange } from './write-ticks.ts';

  /**
   * A lane (a row) of the flight recorder for Keep writing, with a tick (a small symbol) per write: acknowledged, at
   * risk, failed or lost.
   */
  interface Props {
    timeWindow: RecorderWindow;
    /**
     * The writes of one side of a partition, or all writes if there is no partition. A span is a period in which all
     * writes had the same outcome.
     */
    spans: readonly WriteSpan[];
    /** The periods to shade, in which this lane shows only one side of a partition. */
    partitionPeriods: readonly TimeRange[];
  }
  let { timeWindow, spans, partitionPeriods }: Props = $props();

  /**
   * The minimum spacing of two ticks, in pixels and in milliseconds. Closer ticks would suggest more writes than were
   * made.
   */
  const minSpacing = { pixels: 10, ms: 200 } as const;
  const tickPaths = { ...writeSymbols, acknowledged: 'm0-4v8' };
  /** One SVG path for each kind of tick. The lane is divided into equal slots, each of which has at most one tick. */
  const pathsByKind = $derived.by(() => {
    const slotCount = Math.max(
      1,
      Math.floor(Math.min(timeWindow.widthPx / minSpacing.pixels, timeWindow.spanMs / minSpacing.ms)),
    );
    const ticks = assignWriteTicks(spans, timeWindow, slotCount);
    const getSlotCentre = (slot: number) => Math.round(((slot + 0.5) / slotCount) * timeWindow.widthPx);
    return tickKinds.map((kind) => ({
      kind,
      d: ticks
        .map((tick, slot) => (tick === kind ? `M${String(getSlotCentre(slot))} 11${tickPaths[kind]}` : ''))
        .join(''),
    }));
  });
  const toPixel = (time: number) =>
    Math.round(Math.min(1, Math.max(0, timeWindow.toFraction(time))) * timeWindow.widthPx);
</script>

<div class="track" title={writingWords.laneTip}>
  <svg aria-hidden="true">
    {#each partitionPeriods as { from, to }, index (index)}
      <rect x={toPixel(from)} y="2" width={toPixel(to) - toPixel(from)} height="18" />
    {/each}
    {#each pathsByKind as { kind, d } (kind)}{#if d !== ''}<path data-writes={kind} {d} />{/if}{/each}
  </svg>
</div>

<style>
  .track,
  svg {
    display: block;
    width: 100%;
    height: 22px;
  }
  rect {
    fill: var(--hover);
  }
  path {
    fill: none;
    stroke: var(--danger);
    stroke-width: 1.5;
    stroke-linecap: round;
  }
  [data-writes='acknowledged'] {
    stroke: var(--edge);
  }
  [data-writes='at-risk'] {
    stroke: var(--warn-line);
  }
  [data-writes='lost'] {
    fill: var(--danger);
  }
</style>
