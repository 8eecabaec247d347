import { formBox, formPitch, getMinFormWidth, sideMargin, getFormGap, type NodeForm, type BoxSize } from '../form.ts';
import { getRowArcHeight, margin, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { dropGap } from '../wires.ts';
import { arrowLabelSpace, laneGap, assignArrowLanes, treeGap } from './arrows.ts';
import type { ReplicationEnds } from './links.ts';

/** The elements besides the nodes and their replication links for which the layout must leave room. */
export interface LinkedLayoutSurroundings {
  /** The number of networks, each drawn as a horizontal line (a bus) above the nodes. */
  readonly busCount: number;
  /** Whether there are tunnels below the nodes. */
  readonly hasTunnelArcs: boolean;
  /** The height of the lower layer (the logical network or the product's objects, below the nodes), in world units. */
  readonly lowerLayerHeight: number;
  /** The height of the lower layer when the nodes are tiles. */
  readonly lowerLayerHeightForTiles: number;
  /** Whether frames are drawn around the nodes of each host. */
  readonly hasHostFrames: boolean;
}

/**
 * The smallest zoom at which replication labels still fit. They keep their size on the screen while the canvas shrinks.
 */
export const minZoomForLinkLabels = 0.9;

/** The node forms to try, from most to least detail: a card, a small card, and a one-line tile. */
const forms = ['card', 'small', 'tile'] as const;
type Form = (typeof forms)[number];

/** Distance between the rows of a tree, in world units (the canvas's pixels at a zoom of 100 %). */
const treePitch: Readonly<Record<Form, number>> = { card: 148, small: 104, tile: 36 };

/** Room for the name of a host above its nodes, in world units. */
const hostNameHeight = 18;

/**
 * Lays out the nodes of a lab with replication links, with as much detail as the screen allows.
 * If only nodes and links are drawn, the nodes form a tree, with each source left of its replicas. Otherwise, or if the
 * links do not form a tree, the nodes are in one row with the links above them.
 * If no layout fits, the one that allows the largest zoom is used.
 */
export function layoutReplicationNodes(
  names: readonly string[],
  links: readonly ReplicationEnds[],
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const drawsNothingElse =
    surroundings.busCount === 0 &&
    !surroundings.hasTunnelArcs &&
    surroundings.lowerLayerHeight === 0 &&
    !surroundings.hasHostFrames;
  const gridPositions = drawsNothingElse ? assignTreeGridPositions(names, links) : null;
  const layouts = forms.flatMap((form) => [
    ...(gridPositions === null ? [] : [buildTreeLayout(gridPositions, form, screen)]),
    buildRowLayout(names, links, form, screen, surroundings),
  ]);
  const getFitZoom = ({ bounds }: CanvasLayout) => Math.min(screen.width / bounds.width, screen.height / bounds.height);
  // A layout fits if its labels stay readable, and its nodes keep their minimum width (give or take rounding).
  const fits = (layout: CanvasLayout) =>
    getFitZoom(layout) >= minZoomForLinkLabels &&
    layout.spacePerNode.width * Math.min(1, getFitZoom(layout)) >= getMinPitch(layout.baseForm) - 1e-6;
  return layouts.find(fits) ?? layouts.reduce((best, next) => (getFitZoom(next) > getFitZoom(best) ? next : best));
}

const getMinPitch = (form: NodeForm): number => getMinFormWidth(form) + getFormGap(form);

/** Returns the width of a node if `columns` of them share the screen. */
function getNodeWidth(form: Form, columns: number, gap: number, screen: BoxSize): number {
  const availableWidth = Math.floor((screen.width - 2 * sideMargin - (columns - 1) * gap) / columns);
  return Math.max(getMinFormWidth(form), Math.min(formBox[form].width, availableWidth));
}

/**
 * Assigns each node its column and row in the tree, with a source centred on its replicas. A link leads `from` a source
 * `to` its replica. Returns null if the links do not form trees, or if a link has no source node.
 */
function assignTreeGridPositions(
  names: readonly string[],
  links: readonly ReplicationEnds[],
): ReadonlyMap<string, WorldPoint> | null {
  const sourceByNode = new Map(links.map(({ from, to }) => [to, from]));
  const hasNodeWithSeveralSources = sourceByNode.size < links.length;
  if (hasNodeWithSeveralSources || links.some(({ from }) => from === null)) return null;
  const gridPositions = new Map<string, WorldPoint>();
  let leafCount = 0;
  // Places a node in column `x` and its replicas to its right, and returns the node's row. Each leaf takes a new row.
  const placeSubtree = (name: string, x: number): number => {
    const replicaRows = names
      .filter((other) => sourceByNode.get(other) === name)
      .map((replica) => placeSubtree(replica, x + 1));
    const isLeaf = replicaRows.length === 0;
    const y = isLeaf ? leafCount : (Math.min(...replicaRows) + Math.max(...replicaRows)) / 2;
    if (isLeaf) leafCount += 1;
    gridPositions.set(name, { x, y });
    return y;
  };
  for (const name of names) if (!sourceByNode.has(name)) placeSubtree(name, 0);
  // Nodes in a replication cycle are not reached from any root, so they get no position.
  return gridPositions.size < names.length ? null : gridPositions;
}

/** Converts the columns and rows of the tree into a layout in world units. A tree has nothing but nodes and links. */
function buildTreeLayout(gridPositions: ReadonlyMap<string, WorldPoint>, form: Form, screen: BoxSize): CanvasLayout {
  const columns = Math.max(...[...gridPositions.values()].map(({ x }) => x)) + 1;
  const box = { width: getNodeWidth(form, columns, treeGap, screen), height: formBox[form].height };
  const pitch = { width: box.width + treeGap, height: treePitch[form] };
  const positions = new Map(
    [...gridPositions].map(([name, { x, y }]) => [name, { x: x * pitch.width, y: y * pitch.height }]),
  );
  const rows = [...new Set([...positions.values()].map(({ y }) => y))].toSorted((a, b) => a - b);
  return {
    baseForm: form,
    nodeSize: box,
    pitch,
    spacePerNode: { width: box.width + getFormGap(form), height: pitch.height },
    hasTunnelArcs: false,
    hasLowerLayer: false,
    columns,
    rows,
    positions,
    linkRouting: { shape: 'tree', labelClearance: 0, busLift: 0, linkOffsetX: box.width / 2 - 12, busLineOffsetX: 0 },
    bounds: {
      x: -box.width / 2 - sideMargin,
      y: -box.height / 2 - margin.below,
      width: (columns - 1) * pitch.width + box.width + 2 * sideMargin,
      height: (rows.at(-1) ?? 0) + box.height + 2 * margin.below,
    },
  };
}

/** Spreads the nodes over one row. The arrows and the buses are above it, and the tunnels and the lower layer below. */
function buildRowLayout(
  names: readonly string[],
  links: readonly ReplicationEnds[],
  form: Form,
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const columns = names.length;
  const box = { width: getNodeWidth(form, columns, getFormGap(form), screen), height: formBox[form].height };
  const evenPitch = Math.floor((screen.width - 2 * sideMargin - box.width) / Math.max(1, columns - 1));
  const width = Math.max(box.width + getFormGap(form), Math.min(formPitch[form].width, evenPitch));
  const pitch = { width, height: formPitch[form].height };
  const positions = new Map(names.map((name, index) => [name, { x: index * width, y: 0 }]));
  const labelClearance = surroundings.hasHostFrames ? hostNameHeight : 0;
  // The arrows run in horizontal lanes above the row, and the buses move up to make space for them.
  const highestLane = Math.max(0, ...assignArrowLanes(links, positions).values());
  const busLift = labelClearance + arrowLabelSpace - 8 + highestLane * laneGap;
  const heightAboveNodes =
    busLift + (surroundings.busCount === 0 ? margin.below : margin.above + (surroundings.busCount - 1) * margin.bus);
  const lowerLayerHeight = form === 'tile' ? surroundings.lowerLayerHeightForTiles : surroundings.lowerLayerHeight;
  const arcHeight = surroundings.hasTunnelArcs ? getRowArcHeight(form, columns) : 0;
  const heightBelowNodes =
    lowerLayerHeight === 0
      ? Math.max(arcHeight + margin.belowLogical, margin.below)
      : arcHeight + lowerLayerHeight + margin.belowLogical;
  // The labels occupy the left part of a node's upper edge, so its links and its lines to the buses start at the right.
  const busLineCount = form === 'tile' ? 0 : surroundings.busCount;
  const linkOffsetX = box.width / 2 - 10 - busLineCount * dropGap;
  return {
    baseForm: form,
    nodeSize: box,
    pitch,
    spacePerNode: pitch,
    hasTunnelArcs: surroundings.hasTunnelArcs,
    hasLowerLayer: form !== 'tile' || lowerLayerHeight > 0,
    columns,
    rows: [0],
    positions,
    linkRouting: { shape: 'row', labelClearance, busLift, linkOffsetX, busLineOffsetX: linkOffsetX + dropGap },
    bounds: {
      x: -box.width / 2 - sideMargin,
      y: -box.height / 2 - heightAboveNodes,
      width: (columns - 1) * width + box.width + 2 * sideMargin,
      height: heightAboveNodes + box.height + heightBelowNodes,
    },
  };
}
