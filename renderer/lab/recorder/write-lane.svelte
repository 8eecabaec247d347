<script lang="ts">
  import type { WriteSpan } from '../../../shared/model/writing.ts';
  import { writingWords } from '../writing/words.ts';
  import type { RecordWindow } from './window.svelte.ts';
  import { tickKinds, ticksOf, type Range } from './write-ticks.ts';

  interface Props {
    view: RecordWindow;
    /** Those of one side. */
    spans: readonly WriteSpan[];
    /** The times that are shaded. */
    asSide: readonly Range[];
  }
  let { view, spans, asSide }: Props = $props();

  /** The least pixels and milliseconds between two ticks. More ticks than writes would be invented. */
  const apart = { pixels: 10, ms: 200 } as const;
  const shapes: Readonly<Record<WriteSpan['kind'], string>> = {
    acknowledged: 'm0-4v8',
    'at-risk': 'm-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0',
    failed: 'm-2.5-2.5l5 5m0-5l-5 5',
    lost: 'm-2.5-2.5h5v5h-5z',
  };
  const paths = $derived.by(() => {
    const places = Math.max(1, Math.floor(Math.min(view.width / apart.pixels, view.reach / apart.ms)));
    const ticks = ticksOf(spans, view, places);
    const x = (place: number) => Math.round(((place + 0.5) / places) * view.width);
    return tickKinds.map((kind) => ({
      kind,
      d: ticks.map((tick, place) => (tick === kind ? `M${String(x(place))} 11${shapes[kind]}` : '')).join(''),
    }));
  });
  const pixelOf = (at: number) => Math.round(Math.min(1, Math.max(0, view.x(at))) * view.width);
</script>

<div class="track" title={writingWords.laneTip}>
  <svg aria-hidden="true">
    {#each asSide as { from, to }, index (index)}
      <rect x={pixelOf(from)} y="2" width={pixelOf(to) - pixelOf(from)} height="18" />
    {/each}
    {#each paths as { kind, d } (kind)}{#if d !== ''}<path data-writes={kind} {d} />{/if}{/each}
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
