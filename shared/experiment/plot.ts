import type { ExperimentView, FaultSpan, WritePoint } from '../model/experiment.ts';

/**
 * In pixels. `left` has the labels of the latencies, `head` the name of a lane, `fault` the title of one fault, `foot`
 * the times.
 */
const sizes = { left: 52, right: 12, head: 20, lane: 76, stale: 10, gap: 10, fault: 18, foot: 22 } as const;

/** The latencies at the bottom and at the top of a lane, in ms. The scale is logarithmic. */
const latencies = { least: 1, most: 10_000 } as const;

/** The width of a character of a fault's title at 11 px, rounded up. */
const characterWidth = 6.4;

/** Later ones are drawn over earlier ones. */
const drawingOrder = ['refused', 'acknowledged', 'unknown', 'lost'] as const;

interface Stretch {
  readonly x: number;
  readonly width: number;
}

/** The writes and stale reads of one client. */
export interface PlotLane {
  readonly node: string;
  /** The baseline of its name, and the edges of the area with its dots. */
  readonly titleY: number;
  readonly top: number;
  readonly bottom: number;
  readonly ticks: readonly { readonly y: number; readonly label: string }[];
  readonly dots: readonly (WritePoint & { readonly x: number; readonly y: number })[];
  /** Marks below the area, from `y` downwards. */
  readonly stale: readonly { readonly x: number; readonly y: number; readonly height: number; readonly age: number }[];
}

/** Latencies over time, a lane for each client, behind them the faults. The app and the HTML report both draw this. */
export interface Plot {
  readonly width: number;
  readonly height: number;
  /** The edges of all lanes together. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  readonly lanes: readonly PlotLane[];
  /**
   * Each is shaded from `y`, where its title has a row, down to `bottom`. `label` is the start of the title's baseline.
   */
  readonly faults: readonly (Stretch &
    Pick<FaultSpan, 'kind' | 'title'> & {
      readonly y: number;
      readonly label: { x: number; y: number };
      /** From when it was in place, which is shaded once more. Before that, its commands were running. */
      readonly certain: Stretch;
    })[];
  /** The times without writes, to be drawn along `bottom`. */
  readonly gaps: readonly Stretch[];
  readonly ticks: readonly { readonly x: number; readonly y: number; readonly label: string }[];
}

type Plotted = Pick<ExperimentView, 'duration' | 'clients' | 'points' | 'stale' | 'faults' | 'gaps'>;

/**
 * @param width in pixels
 * @param atLeast the shortest time axis in ms, so that it does not shrink all the time while an experiment runs
 */
export function plotOf(view: Plotted, width: number, atLeast = 1000): Plot {
  const [left, right] = [sizes.left, width - sizes.right];
  const end = Math.max(view.duration, atLeast);
  const x = (ms: number) => rounded(left + (Math.min(Math.max(ms, 0), end) / end) * (right - left));
  const stretch = (from: number, to: number) => ({ x: x(from), width: Math.max(1, rounded(x(to) - x(from))) });
  const rowEnds: number[] = [];
  // What happened after the last write is only in the table.
  const shown = view.faults.filter(({ from }) => from <= view.duration);
  const faults = shown.map(({ kind, title, from, inPlace, to }) => {
    const length = title.length * characterWidth;
    const start = Math.max(0, Math.min(x(from) + 4, width - length));
    const free = rowEnds.findIndex((taken) => taken + 8 <= start);
    const row = free < 0 ? rowEnds.length : free;
    rowEnds[row] = start + length;
    const y = row * sizes.fault;
    const until = to ?? view.duration;
    const certain = stretch(kind === 'action' ? from : Math.min(inPlace ?? until, until), until);
    return { ...stretch(from, until), certain, kind, title, y, label: { x: rounded(start), y: y + 13 } };
  });
  const top = rowEnds.length * sizes.fault;
  const pitch = sizes.head + sizes.lane + sizes.stale + sizes.gap;
  const lanes = view.clients.map(({ node }, index) => laneOf(view, node, top + index * pitch, x));
  const bottom = top + lanes.length * pitch;
  const step = timeStep(end, (right - left) / 64);
  const ticks = Array.from({ length: Math.floor(end / step) + 1 }, (_, index) => ({
    x: x(index * step),
    y: bottom + 17,
    label: `${(index * step) / 1000} s`,
  }));
  const gaps = view.gaps.map(({ from, to }) => stretch(from, to));
  return { width, height: bottom + sizes.foot, left, right, top, bottom, lanes, faults, gaps, ticks };
}

function laneOf(view: Plotted, node: string, start: number, x: (ms: number) => number): PlotLane {
  const top = start + sizes.head;
  const bottom = top + sizes.lane;
  const { least, most } = latencies;
  const y = (took: number) =>
    rounded(bottom - (Math.log(Math.min(Math.max(took, least), most) / least) / Math.log(most / least)) * sizes.lane);
  const own = view.points.filter((point) => point.node === node);
  return {
    node,
    titleY: top - 6,
    top,
    bottom,
    ticks: [
      { y: y(1), label: '1 ms' },
      { y: y(10), label: '10 ms' },
      { y: y(100), label: '100 ms' },
      { y: y(1000), label: '1 s' },
    ],
    dots: drawingOrder.flatMap((result) =>
      own.filter((point) => point.result === result).map((point) => ({ ...point, x: x(point.ms), y: y(point.took) })),
    ),
    stale: view.stale
      .filter((read) => read.node === node)
      .map(({ ms, age }) => ({ x: x(ms), y: bottom + 4, height: sizes.stale - 3, age })),
  };
}

/** The shortest round time in ms that needs no more than `most` ticks. */
function timeStep(end: number, most: number): number {
  const seconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600].find((step) => end / (step * 1000) <= most);
  return (seconds ?? 1800) * 1000;
}

const rounded = (pixels: number) => Math.round(pixels * 10) / 10;
