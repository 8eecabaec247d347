import type { ApplicationLine, ApplicationReport } from '../model/application.ts';
import type { ExperimentView, FaultSpan, WritePoint } from '../model/experiment.ts';
import { findNotableSilence } from './application-text.ts';
import { formatExperimentDuration } from './report-text.ts';

/** The sizes of the plot's parts. A lane is the horizontal band with one client's writes, each drawn as a dot. */
const sizesPx = {
  /** The left margin, which holds the latency labels. */
  left: 52,
  right: 12,
  /** The row with a lane's name. */
  head: 20,
  dotArea: 76,
  /** The row with a lane's stale reads. */
  stale: 10,
  /** The row with the lines of the user's application. */
  output: 22,
  /** The space between lanes. */
  gap: 10,
  /** The row with a fault's title. */
  fault: 18,
  timeAxis: 22,
} as const;

/** The latencies at the bottom and at the top of a lane. The scale is logarithmic. */
const latencyRangeMs = { min: 1, max: 10_000 } as const;

/** The width of a character of a fault's title at 11 px, rounded up. */
const characterWidthPx = 6.4;

/** If an application runs this much longer than the test clients, their empty lanes would look like an outage. */
const minOutlastingMs = 1000;
const lanesEndLabel = 'Quorate has stopped writing';

/** Results later in this list are drawn over earlier ones. */
const drawingOrder = ['refused', 'acknowledged', 'unknown', 'lost'] as const;

interface HorizontalSpan {
  readonly x: number;
  readonly width: number;
}

/** The writes and stale reads of one client. */
export interface PlotLane {
  readonly node: string;
  /** The baseline of the lane's name. */
  readonly titleY: number;
  /** The edges of the area with the dots. */
  readonly top: number;
  readonly bottom: number;
  readonly ticks: readonly { readonly y: number; readonly label: string }[];
  readonly dots: readonly (WritePoint & { readonly x: number; readonly y: number })[];
  /** The client's stale reads, as marks below the area with the dots. Each mark extends from `y` downwards. */
  readonly stale: readonly { readonly x: number; readonly y: number; readonly height: number; readonly age: number }[];
}

/** The output of the user's application, with a mark for each line. */
export interface ApplicationLane {
  readonly title: string;
  readonly titleY: number;
  readonly top: number;
  readonly bottom: number;
  /** Each mark extends from `y` downwards. Those of stderr are in the lower half. */
  readonly marks: readonly {
    readonly x: number;
    readonly y: number;
    readonly height: number;
    readonly stream: ApplicationLine['stream'];
  }[];
  /** Its longest pause, if that is notable. The label is empty if it would not fit. */
  readonly silence: (HorizontalSpan & { readonly label: string }) | null;
}

/**
 * The geometry of an experiment's plot: write latencies over time, with a lane for each client and the faults shaded
 * behind them. The app and the HTML report both draw this.
 */
export interface ExperimentPlot {
  readonly width: number;
  readonly height: number;
  /** The edges of all lanes together. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  /** Above the other lanes. Null without an application. */
  readonly application: ApplicationLane | null;
  readonly lanes: readonly PlotLane[];
  /** The right edge of the test clients' lanes, and the text after it. The text is empty if it would not fit. */
  readonly lanesEnd: { readonly x: number; readonly label: string };
  /** Each fault is shaded from `y`, the top of the row with its title, down to the plot's `bottom`. */
  readonly faults: readonly (HorizontalSpan &
    Pick<FaultSpan, 'kind' | 'title'> & {
      readonly y: number;
      /** The start of the title's baseline. */
      readonly label: { x: number; y: number };
      /**
       * The part during which the fault was certainly in effect, which is shaded darker. Before that, the commands that
       * inject it were still running.
       */
      readonly certainSpan: HorizontalSpan;
    })[];
  /** The periods without writes, to be drawn along `bottom`. */
  readonly gaps: readonly HorizontalSpan[];
  readonly ticks: readonly { readonly x: number; readonly y: number; readonly label: string }[];
}

type PlottedExperiment = Pick<
  ExperimentView,
  'duration' | 'clients' | 'points' | 'stale' | 'faults' | 'gaps' | 'application'
>;

/**
 * Lays out the plot of an experiment.
 * @param width in pixels
 * @param minDurationMs the shortest time axis, so that the scale does not change all the time while an experiment runs
 */
export function layOutPlot(view: PlottedExperiment, width: number, minDurationMs = 1000): ExperimentPlot {
  const [left, right] = [sizesPx.left, width - sizesPx.right];
  const endMs = Math.max(getPlottedDurationMs(view), minDurationMs);
  const toX = (ms: number) => roundPixels(left + (Math.min(Math.max(ms, 0), endMs) / endMs) * (right - left));
  // From top to bottom: the rows with the titles of the faults, the lanes, and the time axis.
  const { faults, titleRowCount } = layOutFaults(view, width, toX);
  const top = titleRowCount * sizesPx.fault;
  const laneHeight = sizesPx.head + sizesPx.dotArea + sizesPx.stale + sizesPx.gap;
  const application = view.application === undefined ? null : layOutApplication(view.application, top, toX);
  const lanesTop = application === null ? top : application.bottom + sizesPx.gap;
  const lanes = view.clients.map(({ node }, index) => layOutLane(view, node, lanesTop + index * laneHeight, toX));
  const bottom = lanesTop + lanes.length * laneHeight;
  const minTickSpacingPx = 64;
  const tickIntervalMs = chooseTickIntervalMs(endMs, (right - left) / minTickSpacingPx);
  const ticks = Array.from({ length: Math.floor(endMs / tickIntervalMs) + 1 }, (_, index) => ({
    x: toX(index * tickIntervalMs),
    y: bottom + 17,
    label: `${(index * tickIntervalMs) / 1000} s`,
  }));
  const gaps = view.gaps.map(({ from, to }) => toSpan(from, to, toX));
  const lanesEndX = getPlottedDurationMs(view) > view.duration + minOutlastingMs ? toX(view.duration) : right;
  const hasRoomForLabel = right - lanesEndX > (lanesEndLabel.length + 2) * characterWidthPx;
  return {
    width,
    height: bottom + sizesPx.timeAxis,
    left,
    right,
    top,
    bottom,
    application,
    lanes,
    lanesEnd: { x: lanesEndX, label: hasRoomForLabel ? lanesEndLabel : '' },
    faults,
    gaps,
    ticks,
  };
}

/** Returns how long the time axis must be. An application runs on after the test clients have stopped. */
export function getPlottedDurationMs({
  duration,
  application,
}: Pick<ExperimentView, 'duration' | 'application'>): number {
  return Math.max(
    duration,
    application?.endedAt ?? application?.longestSilence?.to ?? 0,
    application?.lines.at(-1)?.ms ?? 0,
  );
}

function layOutApplication(
  application: ApplicationReport,
  laneTopY: number,
  toX: (ms: number) => number,
): ApplicationLane {
  const top = laneTopY + sizesPx.head;
  const height = sizesPx.output / 2;
  const silence = findNotableSilence(application);
  const span = silence && toSpan(silence.from, silence.to, toX);
  const label = silence === null ? '' : `no output for ${formatExperimentDuration(silence.to - silence.from)}`;
  return {
    title: `${application.name}, your application`,
    titleY: top - 6,
    top,
    bottom: top + sizesPx.output,
    marks: application.lines.map(({ ms, stream }) => ({
      x: toX(ms),
      y: stream === 'stdout' ? top : top + height,
      height,
      stream,
    })),
    silence: span && { ...span, label: label.length * characterWidthPx < span.width ? label : '' },
  };
}

/** Lays out the faults. Each title goes into the first row in which it overlaps no other, or else into a new row. */
function layOutFaults(
  view: PlottedExperiment,
  plotWidth: number,
  toX: (ms: number) => number,
): { readonly faults: ExperimentPlot['faults']; readonly titleRowCount: number } {
  const [titleIndentPx, titleGapPx, titleBaselinePx] = [4, 8, 13];
  /** For each row, the x at which its last title ends. */
  const rowEndXs: number[] = [];
  /** Reserves the space for a title, and returns the y of its row. */
  const reserveTitleSpace = (x: number, width: number) => {
    const freeRow = rowEndXs.findIndex((rowEnd) => rowEnd + titleGapPx <= x);
    const row = freeRow < 0 ? rowEndXs.length : freeRow;
    rowEndXs[row] = x + width;
    return row * sizesPx.fault;
  };
  // Faults that began after the last write are not drawn.
  const drawnFaults = view.faults.filter(({ from }) => from <= view.duration);
  const faults = drawnFaults.map((fault) => {
    const { kind, title, from } = fault;
    const titleWidth = title.length * characterWidthPx;
    const titleX = Math.max(0, Math.min(toX(from) + titleIndentPx, plotWidth - titleWidth));
    const y = reserveTitleSpace(titleX, titleWidth);
    const endMs = fault.to ?? view.duration;
    return {
      ...toSpan(from, endMs, toX),
      certainSpan: toSpan(getCertainStartMs(fault, endMs), endMs, toX),
      kind,
      title,
      y,
      label: { x: roundPixels(titleX), y: y + titleBaselinePx },
    };
  });
  return { faults, titleRowCount: rowEndXs.length };
}

/**
 * Returns from when a fault was certainly in effect. An action of the recipe, such as a promotion, counts from its
 * start. Any other fault counts from when its last command returned (`inPlace`, which is null until then).
 */
function getCertainStartMs({ kind, from, inPlace }: FaultSpan, endMs: number): number {
  return kind === 'action' ? from : Math.min(inPlace ?? endMs, endMs);
}

/** Converts a period to a span that is at least one pixel wide. */
function toSpan(fromMs: number, toMs: number, toX: (ms: number) => number): HorizontalSpan {
  return { x: toX(fromMs), width: Math.max(1, roundPixels(toX(toMs) - toX(fromMs))) };
}

/** Lays out the lane of the client on `node`. */
function layOutLane(view: PlottedExperiment, node: string, laneTopY: number, toX: (ms: number) => number): PlotLane {
  const top = laneTopY + sizesPx.head;
  const bottom = top + sizesPx.dotArea;
  const { min, max } = latencyRangeMs;
  const toY = (latencyMs: number) => {
    const clampedMs = Math.min(Math.max(latencyMs, min), max);
    const heightFraction = Math.log(clampedMs / min) / Math.log(max / min);
    return roundPixels(bottom - heightFraction * sizesPx.dotArea);
  };
  const nodePoints = view.points.filter((point) => point.node === node);
  return {
    node,
    titleY: top - 6,
    top,
    bottom,
    ticks: [
      { y: toY(1), label: '1 ms' },
      { y: toY(10), label: '10 ms' },
      { y: toY(100), label: '100 ms' },
      { y: toY(1000), label: '1 s' },
    ],
    dots: drawingOrder.flatMap((result) =>
      nodePoints
        .filter((point) => point.result === result)
        .map((point) => {
          const { ms: sentAtMs, took: latencyMs } = point;
          return { ...point, x: toX(sentAtMs), y: toY(latencyMs) };
        }),
    ),
    stale: view.stale
      .filter((read) => read.node === node)
      .map(({ ms, age }) => ({ x: toX(ms), y: bottom + 4, height: sizesPx.stale - 3, age })),
  };
}

/** Returns the smallest round tick interval that needs no more than `maxTicks` ticks. */
function chooseTickIntervalMs(endMs: number, maxTicks: number): number {
  const seconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600].find((step) => endMs / (step * 1000) <= maxTicks);
  return (seconds ?? 1800) * 1000;
}

const roundPixels = (pixels: number) => Math.round(pixels * 10) / 10;
