import type { ElkNode } from 'elkjs/lib/elk-api.js';
import type { BoxSize } from '../../canvas/form.ts';
import type { DiagramBox, NetworkDiagram } from './diagram.ts';
import type { DiagramPoint, DiagramRect } from './shapes.ts';
import { measureDiagramBox, measureLineLabel } from './sizes.ts';

/** The largest network that the Network view draws as a diagram. A larger one is listed instead. */
export const maxDiagramSize = { switchesAndRouters: 600, connections: 800 } as const;

/**
 * The positions of a diagram's boxes (switches and routers) and lines (their connections) by id, in world units from
 * the upper left corner. A world unit is a pixel at a zoom of 100 %.
 */
export interface DiagramLayout extends BoxSize {
  readonly boxes: ReadonlyMap<string, DiagramRect>;
  readonly lines: ReadonlyMap<string, DiagramLinePath>;
}

/** The path of a line, and the rectangle of its label. */
export interface DiagramLinePath {
  /** The whole path, from the line's box `fromBoxId` to its box `toBoxId`. */
  readonly points: readonly DiagramPoint[];
  /**
   * The path without the part that shorter lines already draw. Lines overlap if they share a bus, which is one common
   * line from which each branches off.
   */
  readonly unsharedPoints: readonly DiagramPoint[];
  readonly label: DiagramRect;
}

/** A diagram together with its layout, ready to be drawn. */
export interface LaidOutDiagram {
  readonly diagram: NetworkDiagram;
  readonly layout: DiagramLayout;
}

/** The input of a layout as plain data. Diagrams with equal inputs have the same layout. */
export interface DiagramLayoutInput {
  /** The connected boxes and their lines, as a graph for the layout engine ELK. */
  readonly graph: ElkNode;
  /** The ids of the lines whose direction is reversed in `graph`. */
  readonly reversedLineIds: readonly string[];
  /** The boxes without a connection. They are placed separately, because ELK would put all of them in one row. */
  readonly unconnectedBoxes: readonly (BoxSize & { readonly id: string })[];
}

/**
 * With more boxes than this in one layer, the layers become columns instead of rows, because boxes are much wider than
 * they are tall.
 */
const maxBoxesPerRow = 6;
/**
 * If more lines than this leave a box, they share a bus. Side by side they would look like a hatched area, and be slow
 * to draw.
 */
const maxParallelLines = 6;
const gap = 24;
/** The radius of the corners of lines. */
export const lineCornerRadius = 6;

/**
 * ELK's options. `semiInteractive` keeps the boxes in the order of their `elk.position`, so that a new box does not
 * make others swap places. `considerModelOrder` would do that too, but triples the layout time at 150 boxes.
 */
const elkOptions = {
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

/**
 * Prepares a diagram for ELK, which arranges boxes in layers along the direction of their lines.
 * {@link buildDiagramLayout} converts ELK's result.
 * Lines are directed away from the roots, so that the roots come first. The roots are the uplinks (the boxes that lead
 * out of OVN), and the first box of each part of the network that has no uplink. A box's depth is the number of lines
 * between the box and its root.
 */
export function buildDiagramLayoutInput(diagram: NetworkDiagram): DiagramLayoutInput {
  const { orderedBoxes, depthById } = orderBoxes(diagram);
  const indexById = new Map(orderedBoxes.map(({ id }, index) => [id, index]));
  const edges = directLines(diagram, indexById, depthById);
  const outDegrees = new Map<string, number>();
  for (const { source } of edges) outDegrees.set(source, (outDegrees.get(source) ?? 0) + 1);
  // A box with many outgoing lines gets one ELK port. All those lines start at that port, which makes them a bus.
  const listBusPorts = (id: string) => ((outDegrees.get(id) ?? 0) > maxParallelLines ? [`bus of ${id}`] : []);
  const hasCrowdedLayer = countBoxesInLargestLayer(depthById) > maxBoxesPerRow;
  const toSizedBox = (box: DiagramBox) => ({ id: box.id, ...measureDiagramBox(box) });
  return {
    graph: {
      id: 'network',
      layoutOptions: { ...elkOptions, 'elk.direction': hasCrowdedLayer ? 'RIGHT' : 'DOWN' },
      children: orderedBoxes.map((box, index) => ({
        ...toSizedBox(box),
        ports: listBusPorts(box.id).map((id) => ({ id })),
        layoutOptions: { 'elk.position': `(${index},${index})` },
      })),
      // ELK ignores a label without text, so give it a placeholder.
      edges: edges.map(({ line, source, target }) => ({
        id: line.id,
        sources: [listBusPorts(source)[0] ?? source],
        targets: [target],
        labels: [{ text: '.', ...measureLineLabel(line) }],
      })),
    },
    reversedLineIds: edges.filter(({ isReversed }) => isReversed).map(({ line }) => line.id),
    unconnectedBoxes: diagram.boxes.filter(({ id }) => !indexById.has(id)).map(toSizedBox),
  };
}

/**
 * Turns each line into an edge that points from the box with the lower depth (`source`) to the other (`target`). At
 * equal depth, it points away from the box with the lower index. The edges are sorted by the indexes of their boxes.
 * @param indexById the position of each box in the result of {@link orderBoxes}
 */
function directLines(
  { lines }: NetworkDiagram,
  indexById: ReadonlyMap<string, number>,
  depthById: ReadonlyMap<string, number>,
) {
  const getIndex = (id: string) => indexById.get(id) ?? 0;
  // One number that compares by depth first, and then by index.
  const getRank = (id: string) => (depthById.get(id) ?? 0) * indexById.size + getIndex(id);
  return lines
    .map((line) => {
      const isReversed = getRank(line.fromBoxId) > getRank(line.toBoxId);
      return {
        line,
        isReversed,
        source: isReversed ? line.toBoxId : line.fromBoxId,
        target: isReversed ? line.fromBoxId : line.toBoxId,
      };
    })
    .toSorted((a, b) => getIndex(a.source) - getIndex(b.source) || getIndex(a.target) - getIndex(b.target));
}

/** Returns the largest number of boxes that have the same depth. */
function countBoxesInLargestLayer(depthById: ReadonlyMap<string, number>): number {
  const layerSizes: number[] = [];
  for (const depth of depthById.values()) layerSizes[depth] = (layerSizes[depth] ?? 0) + 1;
  return Math.max(0, ...layerSizes);
}

/**
 * Arranges the connected boxes in trees, by a breadth-first search from the uplinks. In `orderedBoxes`, each box is
 * followed by its subtree.
 */
function orderBoxes({ boxes, lines }: NetworkDiagram) {
  const neighbours = new Map<string, Set<string>>();
  const addNeighbour = (one: string, other: string) =>
    neighbours.set(one, (neighbours.get(one) ?? new Set<string>()).add(other));
  for (const { fromBoxId, toBoxId } of lines) {
    addNeighbour(fromBoxId, toBoxId);
    addNeighbour(toBoxId, fromBoxId);
  }
  const connected = boxes.filter(({ id }) => neighbours.has(id));
  const depths = new Map<string, number>();
  const childrenByBox = new Map<DiagramBox, readonly DiagramBox[]>();
  // Searches breadth first from the roots, and records the depth and the children of each box not visited yet.
  const visitFrom = (roots: readonly DiagramBox[]): void => {
    const queue = [...roots];
    for (const { id } of roots) depths.set(id, 0);
    for (const box of queue) {
      const children = connected.filter(({ id }) => !depths.has(id) && neighbours.get(box.id)?.has(id));
      for (const { id } of children) depths.set(id, (depths.get(box.id) ?? 0) + 1);
      childrenByBox.set(box, children);
      queue.push(...children);
    }
  };
  // Start at all uplinks together. Each box that is still unvisited then becomes the root of another tree.
  const roots = connected.filter(({ isUplink }) => isUplink);
  visitFrom(roots);
  for (const box of connected) {
    if (depths.has(box.id)) continue;
    visitFrom([box]);
    roots.push(box);
  }
  const listSubtree = (box: DiagramBox): readonly DiagramBox[] => [
    box,
    ...(childrenByBox.get(box) ?? []).flatMap(listSubtree),
  ];
  return { orderedBoxes: roots.flatMap(listSubtree), depthById: depths };
}

/** Rounds to whole numbers, so that lines are sharp. */
const toRoundedPoint = ({ x = 0, y = 0 }: Partial<DiagramPoint>): DiagramPoint => ({
  x: Math.round(x),
  y: Math.round(y),
});
const toRect = (shape: Partial<DiagramRect> = {}): DiagramRect => ({
  ...toRoundedPoint(shape),
  width: shape.width ?? 0,
  height: shape.height ?? 0,
});

/** Converts ELK's result into a layout, and adds the unconnected boxes. */
export function buildDiagramLayout(layoutInput: DiagramLayoutInput, elkResult: ElkNode): DiagramLayout {
  const reversedIds = new Set(layoutInput.reversedLineIds);
  const graph = toRect(elkResult);
  const unconnected = placeInColumns(layoutInput.unconnectedBoxes, graph);
  const edges = (elkResult.edges ?? []).map(({ id, sections = [], labels = [] }) => {
    const points = sections
      .flatMap((section) => [section.startPoint, ...(section.bendPoints ?? []), section.endPoint])
      .map(toRoundedPoint);
    return { id, points, label: toRect(labels[0]) };
  });
  const unsharedParts = findUnsharedParts(edges.map(({ points }) => points));
  const lines = edges.map(({ id, points, label }) => {
    const inDiagramDirection = (path: readonly DiagramPoint[]) => (reversedIds.has(id) ? path.toReversed() : path);
    const linePath: DiagramLinePath = {
      points: inDiagramDirection(points),
      unsharedPoints: inDiagramDirection(unsharedParts.get(points) ?? points),
      label,
    };
    return [id, linePath] as const;
  });
  return {
    width: Math.ceil(Math.max(graph.width, ...unconnected.map(([, { x, width }]) => x + width))),
    height: Math.ceil(Math.max(graph.height, ...unconnected.map(([, { y, height }]) => y + height))),
    boxes: new Map([...(elkResult.children ?? []).map((box) => [box.id, toRect(box)] as const), ...unconnected]),
    lines: new Map(lines),
  };
}

/**
 * Finds the part of each line that no shorter line covers, so that no stretch is drawn twice.
 * The lines of a bus share their first point (at the box) and their second point (where they enter the bus). Each line
 * leaves the bus at its third point, with a rounded corner. The line that leaves first is drawn whole. Each further one
 * is drawn from where the corner of the previous one begins.
 * @returns the unshared points, keyed by the line's array of points. A line that is drawn whole has no entry
 */
function findUnsharedParts(
  lines: readonly (readonly DiagramPoint[])[],
): ReadonlyMap<readonly DiagramPoint[], readonly DiagramPoint[]> {
  const branches = lines.flatMap((points) => {
    const [start, busEntry, busExit] = points;
    if (start === undefined || busEntry === undefined || busExit === undefined) return [];
    const [dx, dy] = [busExit.x - busEntry.x, busExit.y - busEntry.y];
    const direction = { x: Math.sign(dx), y: Math.sign(dy) };
    // The bus is horizontal or vertical, so one of `dx` and `dy` is 0.
    return {
      points,
      busExit,
      direction,
      busKey: JSON.stringify([start, busEntry, direction]),
      length: Math.abs(dx + dy),
    };
  });
  // For each bus, the point up to which the shorter lines have drawn it.
  const drawnEndByBus = new Map<string, DiagramPoint>();
  const unsharedParts = new Map<readonly DiagramPoint[], readonly DiagramPoint[]>();
  for (const { points, busExit, direction, busKey } of branches.toSorted((a, b) => a.length - b.length)) {
    const drawnEnd = drawnEndByBus.get(busKey);
    if (drawnEnd !== undefined) unsharedParts.set(points, [drawnEnd, ...points.slice(2)]);
    drawnEndByBus.set(busKey, {
      x: busExit.x - direction.x * lineCornerRadius,
      y: busExit.y - direction.y * lineCornerRadius,
    });
  }
  return unsharedParts;
}

/**
 * Places the unconnected boxes in columns to the right of the graph. The columns are at least as tall as the graph, and
 * taller if needed to approximate the shape of the canvas.
 */
function placeInColumns(
  boxes: DiagramLayoutInput['unconnectedBoxes'],
  graph: BoxSize,
): readonly (readonly [string, DiagramRect])[] {
  const area = boxes.reduce((sum, { width, height }) => sum + (width + gap) * (height + gap), 0);
  const canvasAspectRatio = 2.5;
  const minColumnHeight = 280;
  const maxHeight = Math.max(graph.height, Math.sqrt(area / canvasAspectRatio), minColumnHeight);
  const isGraphEmpty = graph.width === 0;
  let x = isGraphEmpty ? 0 : Math.ceil(graph.width) + 2 * gap;
  let [y, columnWidth] = [0, 0];
  return boxes.map(({ id, width, height }) => {
    const isColumnFull = y > 0 && y + height > maxHeight;
    if (isColumnFull) {
      x = x + columnWidth + gap;
      y = 0;
      columnWidth = 0;
    }
    const rect = { x, y, width, height };
    y += height + gap;
    columnWidth = Math.max(columnWidth, width);
    return [id, rect];
  });
}
