import type { ElkNode } from 'elkjs/lib/elk-api.js';
import type { Size } from '../../canvas/form.ts';
import type { Box, Diagram } from './diagram.ts';
import type { Point, Rect } from './shapes.ts';
import { boxSize, labelSize } from './sizes.ts';

/** The largest network that is drawn. */
export const drawLimit = { boxes: 600, lines: 800 } as const;

/** Where everything is, in world units from 0. */
export interface Layout extends Size {
  readonly boxes: ReadonlyMap<string, Rect>;
  readonly lines: ReadonlyMap<string, Course>;
}

/** Where a line runs. */
export interface Course {
  /** From the box `from` to the box `to`. */
  readonly points: readonly Point[];
  /** The same, without the part of a bus that shorter lines cover. */
  readonly own: readonly Point[];
  readonly label: Rect;
}

export interface Picture {
  readonly diagram: Diagram;
  readonly layout: Layout;
}

/** All that a layout depends on, as plain data. */
export interface Plan {
  /** The connected boxes, for ELK. */
  readonly graph: ElkNode;
  /** Ids of the lines that ELK gets in the opposite direction. */
  readonly turned: readonly string[];
  /** The boxes without a connection. ELK would put all of them in one row. */
  readonly alone: readonly (Size & { readonly id: string })[];
}

/**
 * With more boxes than this in one layer, the layers are columns instead of rows, because boxes are much wider than
 * high.
 */
const mostInRow = 6;
/**
 * If more lines than this leave a box, they share one bus. Side by side they would be a hatched area, which is also
 * slow to draw.
 */
const mostSideBySide = 6;
const gap = 24;
/** The radius of the corners of lines. */
export const bend = 6;

/**
 * The order of the boxes is given as their `position`, so that a new one does not make others change places.
 * `considerModelOrder` has the same effect, but its sorting takes two thirds of the time with 150 boxes, and more with
 * more.
 */
const options = {
  'elk.algorithm': 'layered',
  'elk.edgeRouting': 'ORTHOGONAL',
  'elk.separateConnectedComponents': 'false',
  'elk.padding': '[top=0,left=0,bottom=0,right=0]',
  'elk.spacing.nodeNode': String(gap),
  'elk.spacing.edgeLabel': '3',
  'elk.layered.spacing.nodeNodeBetweenLayers': '14',
  'elk.layered.spacing.edgeNodeBetweenLayers': '18',
  'elk.layered.spacing.edgeEdgeBetweenLayers': '8',
  'elk.layered.crossingMinimization.semiInteractive': 'true',
  'elk.layered.thoroughness': '1',
  'elk.layered.nodePlacement.bk.fixedAlignment': 'BALANCED',
};

/** Lines lead away from the uplinks, or in a network without one, from its first router. */
export function planOf(diagram: Diagram): Plan {
  const { order, depths } = walk(diagram);
  const places = new Map(order.map(({ id }, index) => [id, index]));
  const placeOf = (id: string) => places.get(id) ?? 0;
  const rankOf = (id: string) => (depths.get(id) ?? 0) * order.length + placeOf(id);
  const edges = diagram.lines
    .map((line) => {
      const isTurned = rankOf(line.from) > rankOf(line.to);
      return { line, isTurned, source: isTurned ? line.to : line.from, target: isTurned ? line.from : line.to };
    })
    .toSorted((a, b) => placeOf(a.source) - placeOf(b.source) || placeOf(a.target) - placeOf(b.target));
  const layers: number[] = [];
  for (const depth of depths.values()) layers[depth] = (layers[depth] ?? 0) + 1;
  const leaving = new Map<string, number>();
  for (const { source } of edges) leaving.set(source, (leaving.get(source) ?? 0) + 1);
  const busOf = (id: string) => ((leaving.get(id) ?? 0) > mostSideBySide ? [`bus of ${id}`] : []);
  const sized = (box: Box) => ({ id: box.id, ...boxSize(box) });
  return {
    graph: {
      id: 'network',
      layoutOptions: { ...options, 'elk.direction': Math.max(0, ...layers) > mostInRow ? 'RIGHT' : 'DOWN' },
      children: order.map((box, at) => ({
        ...sized(box),
        ports: busOf(box.id).map((id) => ({ id })),
        layoutOptions: { 'elk.position': `(${at},${at})` },
      })),
      // ELK ignores a label without a text.
      edges: edges.map(({ line, source, target }) => ({
        id: line.id,
        sources: [busOf(source)[0] ?? source],
        targets: [target],
        labels: [{ text: '.', ...labelSize(line) }],
      })),
    },
    turned: edges.filter(({ isTurned }) => isTurned).map(({ line }) => line.id),
    alone: diagram.boxes.filter(({ id }) => !places.has(id)).map(sized),
  };
}

/** The connected boxes, each before those that it leads to, and the distance of each from the top. */
function walk({ boxes, lines }: Diagram) {
  const ends = new Map<string, Set<string>>();
  const join = (one: string, other: string) => ends.set(one, (ends.get(one) ?? new Set<string>()).add(other));
  for (const { from, to } of lines) {
    join(from, to);
    join(to, from);
  }
  const connected = boxes.filter(({ id }) => ends.has(id));
  const depths = new Map<string, number>();
  const below = new Map<Box, readonly Box[]>();
  const spread = (tops: readonly Box[]): readonly Box[] => {
    const queue = [...tops];
    for (const { id } of tops) depths.set(id, 0);
    for (const box of queue) {
      const next = connected.filter(({ id }) => !depths.has(id) && ends.get(box.id)?.has(id));
      for (const { id } of next) depths.set(id, (depths.get(box.id) ?? 0) + 1);
      below.set(box, next);
      queue.push(...next);
    }
    return tops;
  };
  const tops = [
    ...spread(connected.filter(({ isUplink }) => isUplink)),
    ...connected.flatMap((box) => (depths.has(box.id) ? [] : spread([box]))),
  ];
  const withBelow = (box: Box): readonly Box[] => [box, ...(below.get(box) ?? []).flatMap(withBelow)];
  return { order: tops.flatMap(withBelow), depths };
}

/** Whole numbers, so that lines are sharp. */
const pointOf = ({ x = 0, y = 0 }: Partial<Point>): Point => ({ x: Math.round(x), y: Math.round(y) });
const rectOf = (shape: Partial<Rect> = {}): Rect => ({
  ...pointOf(shape),
  width: shape.width ?? 0,
  height: shape.height ?? 0,
});

/** @param arranged what ELK has made of `plan.graph` */
export function layoutOf(plan: Plan, arranged: ElkNode): Layout {
  const turned = new Set(plan.turned);
  const graph = rectOf(arranged);
  const alone = inColumns(plan.alone, graph);
  const edges = (arranged.edges ?? []).map(({ id, sections = [], labels = [] }) => {
    const points = sections.flatMap((one) => [one.startPoint, ...(one.bendPoints ?? []), one.endPoint]).map(pointOf);
    return { id, points, label: rectOf(labels[0]) };
  });
  const own = ownParts(edges.map(({ points }) => points));
  const lines = edges.map(({ id, points, label }) => {
    const directed = (all: readonly Point[]) => (turned.has(id) ? all.toReversed() : all);
    return [id, { points: directed(points), own: directed(own.get(points) ?? points), label }] as const;
  });
  return {
    width: Math.ceil(Math.max(graph.width, ...alone.map(([, { x, width }]) => x + width))),
    height: Math.ceil(Math.max(graph.height, ...alone.map(([, { y, height }]) => y + height))),
    boxes: new Map([...(arranged.children ?? []).map((box) => [box.id, rectOf(box)] as const), ...alone]),
    lines: new Map(lines),
  };
}

/**
 * Lines of a bus leave their box at one point, turn into the bus at the next, and leave it at their third. Of those
 * that turn the same way, each one's own part begins where the one before it leaves.
 */
function ownParts(lines: readonly (readonly Point[])[]): ReadonlyMap<readonly Point[], readonly Point[]> {
  const branches = lines.flatMap((points) => {
    const [start, enters, leaves] = points;
    if (start === undefined || enters === undefined || leaves === undefined) return [];
    const [x, y] = [leaves.x - enters.x, leaves.y - enters.y];
    const way = { x: Math.sign(x), y: Math.sign(y) };
    return { points, leaves, way, bus: JSON.stringify([start, enters, way]), length: Math.abs(x + y) };
  });
  const ends = new Map<string, Point>();
  const parts = new Map<readonly Point[], readonly Point[]>();
  for (const { points, leaves, way, bus } of branches.toSorted((a, b) => a.length - b.length)) {
    const end = ends.get(bus);
    if (end !== undefined) parts.set(points, [end, ...points.slice(2)]);
    ends.set(bus, { x: leaves.x - way.x * bend, y: leaves.y - way.y * bend });
  }
  return parts;
}

/**
 * To the right of the graph. The columns are as high as the graph, or else as makes them about the shape of the canvas.
 */
function inColumns(boxes: Plan['alone'], graph: Size): readonly (readonly [string, Rect])[] {
  const area = boxes.reduce((sum, { width, height }) => sum + (width + gap) * (height + gap), 0);
  const limit = Math.max(graph.height, Math.sqrt(area / 2.5), 280);
  let x = graph.width === 0 ? 0 : Math.ceil(graph.width) + 2 * gap;
  let [y, widest] = [0, 0];
  return boxes.map(({ id, width, height }) => {
    if (y > 0 && y + height > limit) [x, y, widest] = [x + widest + gap, 0, 0];
    const rect = { x, y, width, height };
    y += height + gap;
    widest = Math.max(widest, width);
    return [id, rect];
  });
}
