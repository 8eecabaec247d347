import { listNodeRects, listTextAreas, type PlacedNodes } from './layout.ts';
import { getSegmentRects, type OrthogonalPath } from './paths.ts';
import type { WorldRect } from './rects.ts';

/** What is already drawn on the canvas, and must be avoided by further lines and labels. */
export interface OccupiedAreas {
  readonly nodes: readonly WorldRect[];
  readonly texts: readonly WorldRect[];
  readonly lines: readonly WorldRect[];
}

/** A line with its label, which is null if there is no room for one. */
export interface LabelledLine {
  readonly points: OrthogonalPath;
  readonly label: WorldRect | null;
}

/** Returns the areas of the nodes, of their ports, of the frames' texts, and of the uplink. */
export const getLayoutAreas = (placed: PlacedNodes, ports: readonly WorldRect[] = []): OccupiedAreas => ({
  nodes: listNodeRects(placed),
  texts: [
    ...listTextAreas(placed.layout),
    ...ports,
    ...(placed.layout.uplinkArea === null ? [] : [placed.layout.uplinkArea]),
  ],
  lines: [],
});

/** Adds lines and their labels to the occupied areas. */
export const occupyLines = ({ nodes, texts, lines }: OccupiedAreas, added: readonly LabelledLine[]): OccupiedAreas => ({
  nodes,
  texts: [...texts, ...added.flatMap(({ label }) => label ?? [])],
  lines: [...lines, ...added.flatMap(({ points }) => getSegmentRects(points))],
});
