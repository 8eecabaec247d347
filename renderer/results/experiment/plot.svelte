<script lang="ts">
  import { layOutPlot } from '../../../shared/experiment/plot.ts';
  import { writeSymbols } from '../../../shared/experiment/write-symbols.ts';
  import type { ExperimentView, WritePoint } from '../../../shared/model/experiment.ts';
  import { resultWords } from '../words.ts';

  /**
   * The plot of an experiment, in its card and its report: the latency and result of each write over time. Each client
   * has a lane, which is a horizontal band with its own latency axis. The faults are shaded.
   */
  interface Props {
    view: ExperimentView;
    /** The minimum length of the time axis, in milliseconds. */
    minDurationMs?: number;
  }
  let { view, minDurationMs = 1000 }: Props = $props();

  const words = resultWords.experiment.plot;
  let width = $state(0);
  const plot = $derived(width === 0 ? null : layOutPlot(view, width, minDurationMs));

  /** The SVG path of each result's symbol, relative to its centre. Later entries are drawn over earlier ones. */
  const symbolPaths: Readonly<Record<WritePoint['result'], string>> = {
    refused: writeSymbols.refused,
    acknowledged: 'h0',
    unknown: writeSymbols.unknown,
    lost: writeSymbols.lost,
  };
  const legend = $derived([
    ...(['acknowledged', 'lost', 'unknown', 'refused'] as const).map((kind) => ({
      kind,
      d: `M6 6${symbolPaths[kind]}`,
    })),
    { kind: 'stale', d: 'M6 2v8' } as const,
    { kind: 'gap', d: 'M0 6h12' } as const,
  ]);
  /** One path for all writes with the same result, because an element for each of thousands of writes would be slow. */
  const pathsByResult = $derived.by(() => {
    const dots = plot?.lanes.flatMap((lane) => lane.dots) ?? [];
    return Object.entries(symbolPaths).map(([result, shape]) => ({
      result,
      d: dots.flatMap(({ x, y, result: dotResult }) => (dotResult === result ? `M${x} ${y}${shape}` : [])).join(''),
    }));
  });
</script>

<figure bind:clientWidth={width}>
  {#if plot !== null}
    <svg width={plot.width} height={plot.height} role="img" aria-label={words.accessibleName}>
      {#each plot.faults as { kind, x, y, width: faultWidth, certainSpan: certain }, index (index)}
        {@const shade = kind === 'action' ? 'action' : 'fault'}
        <!--
          The translucent shade covers the whole time in which the fault may have been in place. A second layer darkens
          the part in which it certainly was.
        -->
        <rect class={shade} {x} {y} width={faultWidth} height={plot.bottom - y} />
        <rect class={shade} x={certain.x} {y} width={certain.width} height={plot.bottom - y} />
      {/each}
      {#each plot.faults as { title, label }, index (index)}
        <text class="name" x={label.x} y={label.y}>{title}</text>
      {/each}
      {#if plot.application !== null}
        {@const { title, titleY, top, bottom, marks, silence } = plot.application}
        <text class="lane" x={plot.left} y={titleY}>{title}</text>
        <text x={plot.left - 6} y={top + 9} text-anchor="end">stdout</text>
        <text x={plot.left - 6} y={bottom} text-anchor="end">stderr</text>
        {#if silence !== null}
          <rect class="silence" x={silence.x} y={top} width={silence.width} height={bottom - top} />
          <text class="name" x={silence.x + silence.width / 2} y={top + 15} text-anchor="middle">{silence.label}</text>
        {/if}
        {#each ['stdout', 'stderr'] as stream (stream)}
          <path
            class={stream}
            d={marks.flatMap((mark) => (mark.stream === stream ? `M${mark.x} ${mark.y}v${mark.height}` : [])).join('')}
          />
        {/each}
      {/if}
      {#each plot.lanes as { node, titleY, top, bottom, ticks, stale: staleReads } (node)}
        <text class="lane" x={plot.left} y={titleY}>{node}</text>
        {#each ticks as { y, label } (label)}
          <line x1={plot.left} x2={plot.lanesEnd.x} y1={y} y2={y} />
          <text x={plot.left - 6} y={y + 4} text-anchor="end">{label}</text>
        {/each}
        <text x={plot.lanesEnd.x + 8} y={(top + bottom) / 2 + 12}>{plot.lanesEnd.label}</text>
        <path class="stale" d={staleReads.map(({ x, y, height }) => `M${x} ${y}v${height}`).join('')} />
      {/each}
      {#each pathsByResult as { result, d } (result)}<path class={result} {d} />{/each}
      <path
        class="gap"
        d={plot.gaps.map(({ x, width: gapWidth }) => `M${x} ${plot.bottom + 2}h${gapWidth}`).join('')}
      />
      {#each plot.ticks as { x, y, label } (label)}<text {x} {y} text-anchor="middle">{label}</text>{/each}
    </svg>
  {/if}
  <figcaption class="sub t11">
    {#each legend as { kind, d } (kind)}
      <span><svg width="12" height="12" aria-hidden="true"><path class={kind} {d} /></svg>{words.legend[kind]}</span>
    {/each}
  </figcaption>
</figure>

<style>
  figure {
    min-width: 0;
  }
  svg {
    display: block;
    overflow: visible;
    font: var(--t-11) var(--sans);
  }
  text {
    fill: var(--ink-3);
  }
  .name,
  .lane {
    fill: var(--ink);
  }
  .lane {
    font-weight: var(--strong);
  }
  line {
    stroke: var(--line);
  }
  /* Translucent, because faults overlap. */
  .fault {
    fill: var(--warn-line);
    opacity: 0.09;
  }
  .action {
    fill: var(--accent);
    opacity: 0.09;
  }
  path {
    fill: none;
    stroke-width: 1.4;
  }
  .acknowledged {
    stroke: var(--ok);
    stroke-width: 3.4;
    stroke-linecap: round;
  }
  .refused {
    stroke: var(--ink-3);
  }
  .unknown {
    stroke: var(--warn);
  }
  .lost {
    fill: var(--danger);
    stroke: var(--danger);
  }
  .stale {
    stroke: var(--accent);
    stroke-width: 2;
  }
  .stdout {
    stroke: var(--ink-2);
  }
  .stderr {
    stroke: var(--danger);
  }
  .silence {
    fill: var(--ink-3);
    opacity: 0.16;
  }
  .gap {
    stroke: var(--danger-line);
    stroke-width: 4;
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
    margin-top: 4px;
  }
  figcaption span {
    display: flex;
    gap: 4px;
    align-items: center;
  }
</style>
