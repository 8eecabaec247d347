import {
  sizeByForm,
  pitchByForm,
  getMinFormWidth,
  sideMargin,
  getFormGap,
  type NodeForm,
  type BoxSize,
} from '../form.ts';
import { getRowArcHeight, margin, type CanvasLayout, type WorldPoint } from '../layout.ts';
import { busLineGap } from '../wires.ts';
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
const formsByDetail = ['card', 'small', 'tile'] as const;
type Form = (typeof formsByDetail)[number];

/**
 * The pitch of a tree's rows. A *pitch* is the distance between the centres of neighbouring nodes. Sizes are in world
 * units, the canvas's pixels at a zoom of 100 %.
 */
const treeRowPitch: Readonly<Record<Form, number>> = { card: 148, small: 104, tile: 36 };

/** Room for the name of a host above its nodes, in world units. */
const hostNameHeight = 18;

/**
 * Lays out the nodes of a lab with replication links, which are drawn as arrows, with as much detail as the screen
 * allows. If only nodes and links are drawn, the nodes form a tree, with each source left of its replicas. Otherwise,
 * or if the links do not form a tree, the nodes are in one row with the arrows above them. If no layout fits, the one
 * that allows the largest zoom is used.
 */
export function layoutReplicationNodes(
  nodeNames: readonly string[],
  links: readonly ReplicationEnds[],
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const drawsNothingElse =
    surroundings.busCount === 0 &&
    !surroundings.hasTunnelArcs &&
    surroundings.lowerLayerHeight === 0 &&
    !surroundings.hasHostFrames;
  const gridPositions = drawsNothingElse ? assignTreeGridPositions(nodeNames, links) : null;
  const layouts = formsByDetail.flatMap((form) => [
    ...(gridPositions === null ? [] : [buildTreeLayout(gridPositions, form, screen)]),
    buildRowLayout(nodeNames, links, form, screen, surroundings),
  ]);
  const getFitZoom = ({ bounds }: CanvasLayout) => Math.min(screen.width / bounds.width, screen.height / bounds.height);
  // A layout fits if its labels stay readable, and if each node, once zoomed out, still has room for its form's minimum
  // width and the gap beside it (give or take rounding).
  const fits = (layout: CanvasLayout) =>
    getFitZoom(layout) >= minZoomForLinkLabels &&
    layout.spacePerNode.width * Math.min(1, getFitZoom(layout)) >= getMinPitch(layout.baseForm) - 1e-6;
  return layouts.find(fits) ?? layouts.reduce((best, next) => (getFitZoom(next) > getFitZoom(best) ? next : best));
}

const getMinPitch = (form: NodeForm): number => getMinFormWidth(form) + getFormGap(form);

/** Returns the width of a node if `columnCount` nodes share the width of the screen. */
function getNodeWidth(form: Form, columnCount: number, gap: number, screen: BoxSize): number {
  const availableWidth = Math.floor((screen.width - 2 * sideMargin - (columnCount - 1) * gap) / columnCount);
  return Math.max(getMinFormWidth(form), Math.min(sizeByForm[form].width, availableWidth));
}

/**
 * Assigns each node its column (`x`) and row (`y`) in the tree, with a source centred on its replicas. Returns null if
 * the links do not form trees, or if a link has no source node.
 */
function assignTreeGridPositions(
  nodeNames: readonly string[],
  links: readonly ReplicationEnds[],
): ReadonlyMap<string, WorldPoint> | null {
  const sourceByNode = new Map(links.map(({ from: source, to: replica }) => [replica, source]));
  const hasNodeWithSeveralSources = sourceByNode.size < links.length;
  if (hasNodeWithSeveralSources || links.some(({ from: source }) => source === null)) return null;
  const gridPositions = new Map<string, WorldPoint>();
  let leafCount = 0;
  // Places a node in a column and its replicas to its right, and returns the node's row. Each leaf takes a new row.
  const placeSubtree = (name: string, column: number): number => {
    const replicaRows = nodeNames
      .filter((other) => sourceByNode.get(other) === name)
      .map((replica) => placeSubtree(replica, column + 1));
    const isLeaf = replicaRows.length === 0;
    const row = isLeaf ? leafCount : (Math.min(...replicaRows) + Math.max(...replicaRows)) / 2;
    if (isLeaf) leafCount += 1;
    gridPositions.set(name, { x: column, y: row });
    return row;
  };
  for (const name of nodeNames) if (!sourceByNode.has(name)) placeSubtree(name, 0);
  // Nodes in a replication cycle are not reached from any root, so they get no position.
  return gridPositions.size < nodeNames.length ? null : gridPositions;
}

/**
 * Converts the columns and rows of the tree into a layout in world units. A tree has nothing but nodes and links. A
 * node may not fill the whole pitch (`spacePerNode` is narrower), because the arrows run between the columns.
 */
function buildTreeLayout(gridPositions: ReadonlyMap<string, WorldPoint>, form: Form, screen: BoxSize): CanvasLayout {
  const columnCount = Math.max(...[...gridPositions.values()].map(({ x }) => x)) + 1;
  const nodeSize = { width: getNodeWidth(form, columnCount, treeGap, screen), height: sizeByForm[form].height };
  const pitch = { width: nodeSize.width + treeGap, height: treeRowPitch[form] };
  const positions = new Map(
    [...gridPositions].map(([name, { x, y }]) => [name, { x: x * pitch.width, y: y * pitch.height }]),
  );
  const rowYs = [...new Set([...positions.values()].map(({ y }) => y))].toSorted((a, b) => a - b);
  return {
    baseForm: form,
    nodeSize,
    pitch,
    spacePerNode: { width: nodeSize.width + getFormGap(form), height: pitch.height },
    hasTunnelArcs: false,
    hasLowerLayer: false,
    columns: columnCount,
    rowCentresY: rowYs,
    positions,
    linkRouting: {
      shape: 'tree',
      labelClearance: 0,
      busLift: 0,
      linkOffsetX: nodeSize.width / 2 - 12,
      busLineOffsetX: 0,
    },
    bounds: {
      x: -nodeSize.width / 2 - sideMargin,
      y: -nodeSize.height / 2 - margin.belowNodes,
      width: (columnCount - 1) * pitch.width + nodeSize.width + 2 * sideMargin,
      height: (rowYs.at(-1) ?? 0) + nodeSize.height + 2 * margin.belowNodes,
    },
  };
}

/** Spreads the nodes over one row. The arrows and the buses are above it, and the tunnels and the lower layer below. */
function buildRowLayout(
  nodeNames: readonly string[],
  links: readonly ReplicationEnds[],
  form: Form,
  screen: BoxSize,
  surroundings: LinkedLayoutSurroundings,
): CanvasLayout {
  const columnCount = nodeNames.length;
  const nodeSize = {
    width: getNodeWidth(form, columnCount, getFormGap(form), screen),
    height: sizeByForm[form].height,
  };
  const screenFillingPitch = Math.floor(
    (screen.width - 2 * sideMargin - nodeSize.width) / Math.max(1, columnCount - 1),
  );
  const pitchWidth = Math.max(nodeSize.width + getFormGap(form), Math.min(pitchByForm[form].width, screenFillingPitch));
  const pitch = { width: pitchWidth, height: pitchByForm[form].height };
  const positions = new Map(nodeNames.map((name, index) => [name, { x: index * pitchWidth, y: 0 }]));
  const labelClearance = surroundings.hasHostFrames ? hostNameHeight : 0;
  // The arrows run in horizontal lanes above the row, and above the hosts' names if there are any. The buses are lifted
  // to make space for all that.
  const highestLane = Math.max(0, ...assignArrowLanes(links, positions).values());
  const busLift = labelClearance + arrowLabelSpace - 8 + highestLane * laneGap;
  const heightAboveNodes = busLift + getTopMargin(surroundings.busCount);
  const lowerLayerHeight = form === 'tile' ? surroundings.lowerLayerHeightForTiles : surroundings.lowerLayerHeight;
  const arcHeight = surroundings.hasTunnelArcs ? getRowArcHeight(form, columnCount) : 0;
  const heightBelowNodes = getHeightBelowRow(arcHeight, lowerLayerHeight);
  // The arrows' labels occupy the left part of a node's upper edge, so the arrows and the node's lines to the buses
  // start at the right.
  const busLineCount = form === 'tile' ? 0 : surroundings.busCount;
  const linkOffsetX = nodeSize.width / 2 - 10 - busLineCount * busLineGap;
  return {
    baseForm: form,
    nodeSize,
    pitch,
    spacePerNode: pitch,
    hasTunnelArcs: surroundings.hasTunnelArcs,
    // Whether the lower layer may be drawn: always below cards, but below tiles only if it was given a height.
    hasLowerLayer: form !== 'tile' || lowerLayerHeight > 0,
    columns: columnCount,
    rowCentresY: [0],
    positions,
    linkRouting: { shape: 'row', labelClearance, busLift, linkOffsetX, busLineOffsetX: linkOffsetX + busLineGap },
    bounds: {
      x: -nodeSize.width / 2 - sideMargin,
      y: -nodeSize.height / 2 - heightAboveNodes,
      width: (columnCount - 1) * pitchWidth + nodeSize.width + 2 * sideMargin,
      height: heightAboveNodes + nodeSize.height + heightBelowNodes,
    },
  };
}

/** Returns the space above the arrows. It holds the buses. Without any, it equals the plain margin below the nodes. */
function getTopMargin(busCount: number): number {
  return busCount === 0 ? margin.belowNodes : margin.aboveNodes + (busCount - 1) * margin.perExtraBus;
}

/** Returns the space below the row for the arcs of the tunnels and the lower layer, each of which can be 0 high. */
function getHeightBelowRow(arcHeight: number, lowerLayerHeight: number): number {
  if (lowerLayerHeight === 0) return Math.max(arcHeight + margin.belowLowerLayer, margin.belowNodes);
  return arcHeight + lowerLayerHeight + margin.belowLowerLayer;
}
