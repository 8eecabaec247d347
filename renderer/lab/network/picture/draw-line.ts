import type { DiagramLine } from './diagram.ts';
import { lineCornerRadius, type DiagramLinePath } from './layout.ts';
import {
  buildRectShape,
  buildTextShape,
  getRectCentre,
  toPaint,
  type DiagramFigure,
  type DiagramPoint,
  type DiagramRect,
  type SvgShape,
} from './shapes.ts';
import { diagramFonts, boxMeasures, maxLabelScale } from './sizes.ts';
import { truncateMiddle, estimateTextWidth } from './text.ts';

/**
 * Draws a connection of the Network view, with its label.
 * - Normally the line is dotted.
 * - When zoomed out too far for texts, it is thin and solid, because so many dots flicker and are slow to draw.
 * - If the traced packet passes, a bold line with an arrowhead is drawn on top, for each direction that the packet
 *   takes.
 * @param scale the factor for texts and lines, which keep their size on the screen when the picture is zoomed out
 */
export function drawDiagramLine(
  line: DiagramLine,
  { points, unsharedPoints, label: labelBounds }: DiagramLinePath,
  scale: number,
): DiagramFigure {
  const strokeScale = Math.min(scale, 8);
  const arrowheadScale = Math.min(scale, 2);
  const wholePath = buildRoundedPath(points);
  // Several lines can run together for a stretch, which only one of them draws. `unsharedPoints` is the part that this
  // line draws.
  const unsharedPath = buildRoundedPath(unsharedPoints);
  const hasTexts = scale <= maxLabelScale;
  const plainAttributes = {
    d: unsharedPath,
    fill: 'none',
    stroke: toPaint(line.status?.tone === 'fault' ? 'danger-line' : 'edge'),
    'stroke-width': (hasTexts ? 1.5 : 1) * strokeScale,
    'stroke-dasharray': hasTexts ? `${2 * strokeScale} ${4 * strokeScale}` : 'none',
  };
  const tracedAttributes = { d: wholePath, fill: 'none', stroke: toPaint('accent'), 'stroke-width': 2.5 * strokeScale };
  // `leavingHopNumbers` has an entry for each end of the line: the number of the trace's hop that leaves from that end,
  // or null if the packet does not travel that way.
  const tracedShapes = line.leavingHopNumbers.flatMap((hopNumber, endIndex): readonly SvgShape[] => {
    if (hopNumber === null) return [];
    const travelledPoints = endIndex === 0 ? points : points.toReversed();
    return [
      { tag: 'path', attributes: tracedAttributes, hopNumber },
      { ...drawArrowhead(travelledPoints, arrowheadScale), hopNumber },
    ];
  });
  const accessibleName = [line.name, line.address, line.status?.text].filter(Boolean).join(', ');
  const labelShapes = [
    ...(line.isSearchMatch ? [buildRectShape(labelBounds, /* radius */ 4, 'accent-soft')] : []),
    ...(hasTexts ? drawLabel(line, points, labelBounds, scale) : []),
  ];
  return {
    selectionOutline: wholePath,
    clickPath: unsharedPath,
    backgroundShapes: [{ tag: 'path', attributes: plainAttributes }, ...tracedShapes],
    targets: [{ key: line.id, objectIds: line.ports, name: accessibleName, bounds: labelBounds, shapes: labelShapes }],
  };
}

/** Draws a line's label: the address and the gateway's status, or only the status if there is no room for both. */
function drawLabel(
  { address, status }: DiagramLine,
  points: readonly DiagramPoint[],
  labelBounds: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(labelBounds);
  const padding = 4;
  const maxWidth = labelBounds.width - 2 * padding;
  const font = { ...diagramFonts.small, size: diagramFonts.small.size * scale };
  const monoFont = { ...diagramFonts.smallMono, size: font.size };
  const statusText = truncateMiddle(status?.text ?? '', font, maxWidth);
  const statusWidth = statusText === '' ? 0 : estimateTextWidth(statusText, font) + boxMeasures.textGap;
  const hasRoomForAddress = statusText === '' || statusWidth + estimateTextWidth(address, monoFont) <= maxWidth;
  const addressText = hasRoomForAddress ? truncateMiddle(address, monoFont, maxWidth) : '';
  const gapAfterAddress = statusText === '' ? 0 : boxMeasures.textGap;
  const addressWidth = addressText === '' ? 0 : estimateTextWidth(addressText, monoFont) + gapAfterAddress;
  const [maxDistanceX, maxDistanceY] = [6, 400];
  const isNearRightEdge = (point: DiagramPoint) =>
    Math.abs(point.x - labelBounds.x - labelBounds.width) <= maxDistanceX && Math.abs(point.y - y) < maxDistanceY;
  // The label's rectangle is sized for the largest text scale. If the line runs along the rectangle's right edge, align
  // the texts to the right, so that they stay next to the line.
  const isLabelLeftOfLine = points.some(isNearRightEdge);
  const alignmentOffset = isLabelLeftOfLine ? maxWidth - addressWidth - estimateTextWidth(statusText, font) : 0;
  const x = labelBounds.x + padding + alignmentOffset;
  return [
    buildTextShape(addressText, { x, y }, monoFont, 'ink-3'),
    buildTextShape(statusText, { x: x + addressWidth, y }, font, status?.tone === 'fault' ? 'danger' : 'ink'),
  ].filter(({ text }) => text !== '');
}

/** Returns the point at a distance from `from`, in the direction of `to`. */
function getPointTowards(from: DiagramPoint, to: DiagramPoint, distance: number): DiagramPoint {
  const fraction = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: from.x + (to.x - from.x) * fraction, y: from.y + (to.y - from.y) * fraction };
}

/** Builds an SVG path through the points, with a curve at each corner. A curve uses at most half of a segment. */
function buildRoundedPath(points: readonly DiagramPoint[]): string {
  const formatPoint = ({ x, y }: DiagramPoint) => `${x} ${y}`;
  return points
    .map((point, index) => {
      const [before, after] = [points[index - 1], points[index + 1]];
      const isEndOfPath = before === undefined || after === undefined;
      if (isEndOfPath) return `${index === 0 ? 'M' : 'L'}${formatPoint(point)}`;
      const radius = Math.min(
        lineCornerRadius,
        ...[before, after].map(({ x, y }) => Math.hypot(x - point.x, y - point.y) / 2),
      );
      const curveStart = getPointTowards(point, before, radius);
      const curveEnd = getPointTowards(point, after, radius);
      return `L${formatPoint(curveStart)}Q${formatPoint(point)} ${formatPoint(curveEnd)}`;
    })
    .join('');
}

/** Draws a triangle whose tip is the last point, in the direction of the last segment. */
function drawArrowhead(points: readonly DiagramPoint[], scale: number): SvgShape {
  const [before = { x: 0, y: 0 }, tip = before] = points.slice(-2);
  const base = getPointTowards(tip, before, 9 * scale);
  // The offset from the middle of the triangle's base to its corners, at a right angle to the segment.
  const [dx, dy] = [(tip.y - base.y) * 0.6, (tip.x - base.x) * 0.6];
  const d = `M${tip.x} ${tip.y}L${base.x + dx} ${base.y - dy}L${base.x - dx} ${base.y + dy}z`;
  return { tag: 'path', attributes: { d, fill: toPaint('accent') } };
}
