import { drawDiagramBox } from './draw-box.ts';
import { drawDiagramLine } from './draw-line.ts';
import type { LaidOutDiagram } from './layout.ts';
import type { DiagramFigure, DiagramPoint, DiagramRect } from './shapes.ts';

/** A box or a line of the Network view's diagram with its position. Its shapes are built on demand by `draw`. */
export interface PlacedFigure {
  readonly key: string;
  readonly kind: 'switch' | 'router' | 'line';
  /** The rectangle that contains the whole figure. */
  readonly bounds: DiagramRect;
  /** The ids of the network objects that the figure shows. */
  readonly objectIds: readonly string[];
  /** Builds the shapes. @param textScale see {@link getTextScale} */
  draw(textScale: number): DiagramFigure;
}

/** Lists the figures of a laid-out diagram in drawing order: the lines, then the boxes. */
export function listPlacedFigures({ diagram, layout }: LaidOutDiagram): readonly PlacedFigure[] {
  const lines = diagram.lines.flatMap((line): PlacedFigure | [] => {
    const linePath = layout.lines.get(line.id);
    if (linePath === undefined) return [];
    const { points, unsharedPoints, label } = linePath;
    const isTraced = line.leavingHopNumbers.some((hop) => hop !== null);
    // Lines can overlap. Only a line on the path of a traced packet also draws the stretch that it shares with others.
    const drawnPoints = isTraced ? points : unsharedPoints;
    const bounds = getEnclosingRect([...drawnPoints, label, { x: label.x + label.width, y: label.y + label.height }]);
    return {
      key: line.id,
      kind: 'line',
      bounds,
      objectIds: line.ports,
      draw: (textScale) => drawDiagramLine(line, linePath, textScale),
    };
  });
  const boxes = diagram.boxes.flatMap((box): PlacedFigure | [] => {
    const bounds = layout.boxes.get(box.id);
    if (bounds === undefined) return [];
    const ids = [box.id, ...box.rows.flatMap(({ id }) => id ?? [])];
    return {
      key: box.id,
      kind: box.kind,
      bounds,
      objectIds: ids,
      draw: (textScale) => drawDiagramBox(box, bounds, textScale),
    };
  });
  return [...lines, ...boxes];
}

/** Returns the smallest rectangle that contains all of these points. */
export function getEnclosingRect(points: readonly DiagramPoint[]): DiagramRect {
  const [xs, ys] = [points.map(({ x }) => x), points.map(({ y }) => y)];
  const [x, y] = [Math.min(...xs), Math.min(...ys)];
  return { x, y, width: Math.max(...xs) - x, height: Math.max(...ys) - y };
}

/** The possible text scales. There are few, so that zooming rarely causes a redraw. */
export const textScales = [1, 1.15, 1.35, 1.6, 2.2, 3.1, 4.6, Infinity];

/**
 * Returns the smallest scale at which a text of 12 diagram units is at least 11 pixels high at this zoom. Infinity
 * means that there is no room for any text.
 */
export const getTextScale = (zoom: number): number => textScales.find((scale) => 12 * scale * zoom >= 11) ?? Infinity;
