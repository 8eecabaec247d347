import type { DiagramLine } from './diagram.ts';
import { lineCornerRadius, type DiagramLinePath } from './layout.ts';
import {
  rectShape,
  textShape,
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
 * Draws a connection of the Network view as a dotted line, which becomes bold with an arrowhead where the traced packet
 * passes. When zoomed out too far for texts, it is thin and solid instead, because so many dots flicker and are slow to
 * draw.
 * @param scale the factor for texts and lines, which keep their size on the screen when the picture is zoomed out
 */
export function drawDiagramLine(
  line: DiagramLine,
  { points, unsharedPoints, label: bounds }: DiagramLinePath,
  scale: number,
): DiagramFigure {
  const strokeScale = Math.min(scale, 8);
  const wholePath = roundedPath(points);
  // Lines can run together for a stretch. Only a traced line is drawn whole; otherwise each draws its unshared part.
  const unsharedPath = roundedPath(unsharedPoints);
  const hasTexts = scale <= maxLabelScale;
  const plainAttributes = {
    d: unsharedPath,
    fill: 'none',
    stroke: toPaint(line.status?.tone === 'fault' ? 'danger-line' : 'edge'),
    'stroke-width': (hasTexts ? 1.5 : 1) * strokeScale,
    'stroke-dasharray': hasTexts ? `${2 * strokeScale} ${4 * strokeScale}` : 'none',
  };
  const tracedAttributes = { d: wholePath, fill: 'none', stroke: toPaint('accent'), 'stroke-width': 2.5 * strokeScale };
  const tracedShapes = line.leavingHopNumbers.flatMap((hop, end): readonly SvgShape[] =>
    hop === null
      ? []
      : [
          { tag: 'path', attributes: tracedAttributes, hop },
          { ...drawArrowhead(end === 0 ? points : points.toReversed(), Math.min(scale, 2)), hop },
        ],
  );
  const name = [line.name, line.address, line.status?.text].filter(Boolean).join(', ');
  const shapes = [
    ...(line.isSearchMatch ? [rectShape(bounds, 4, 'accent-soft')] : []),
    ...(hasTexts ? drawLabel(line, points, bounds, scale) : []),
  ];
  return {
    outline: wholePath,
    clickPath: unsharedPath,
    shapes: [{ tag: 'path', attributes: plainAttributes }, ...tracedShapes],
    targets: [{ key: line.id, ids: line.ports, name, bounds, shapes }],
  };
}

/** Draws a line's label: the address and the gateway's status, or only the status if there is no room for both. */
function drawLabel(
  { address, status }: DiagramLine,
  points: readonly DiagramPoint[],
  bounds: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(bounds);
  const maxWidth = bounds.width - 8;
  const font = { ...diagramFonts.small, size: diagramFonts.small.size * scale };
  const mono = { ...diagramFonts.smallMono, size: font.size };
  const statusText = truncateMiddle(status?.text ?? '', font, maxWidth);
  const statusWidth = statusText === '' ? 0 : estimateTextWidth(statusText, font) + boxMeasures.gap;
  const addressText =
    statusText === '' || statusWidth + estimateTextWidth(address, mono) <= maxWidth
      ? truncateMiddle(address, mono, maxWidth)
      : '';
  const addressWidth =
    addressText === '' ? 0 : estimateTextWidth(addressText, mono) + (statusText === '' ? 0 : boxMeasures.gap);
  // The label's rectangle is sized for larger texts, so align the text to the side next to its line.
  const isLeftOfLine = points.some((at) => Math.abs(at.x - bounds.x - bounds.width) <= 6 && Math.abs(at.y - y) < 400);
  const x = bounds.x + 4 + (isLeftOfLine ? maxWidth - addressWidth - estimateTextWidth(statusText, font) : 0);
  return [
    textShape(addressText, { x, y }, mono, 'ink-3'),
    textShape(statusText, { x: x + addressWidth, y }, font, status?.tone === 'fault' ? 'danger' : 'ink'),
  ].filter(({ text }) => text !== '');
}

/** Returns the point at a distance from `from`, in the direction of `to`. */
function getPointTowards(from: DiagramPoint, to: DiagramPoint, distance: number): DiagramPoint {
  const fraction = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: from.x + (to.x - from.x) * fraction, y: from.y + (to.y - from.y) * fraction };
}

function roundedPath(points: readonly DiagramPoint[]): string {
  const text = ({ x, y }: DiagramPoint) => `${x} ${y}`;
  return points
    .map((at, index) => {
      const [before, after] = [points[index - 1], points[index + 1]];
      if (before === undefined || after === undefined) return `${index === 0 ? 'M' : 'L'}${text(at)}`;
      const radius = Math.min(
        lineCornerRadius,
        ...[before, after].map(({ x, y }) => Math.hypot(x - at.x, y - at.y) / 2),
      );
      return `L${text(getPointTowards(at, before, radius))}Q${text(at)} ${text(getPointTowards(at, after, radius))}`;
    })
    .join('');
}

function drawArrowhead(points: readonly DiagramPoint[], scale: number): SvgShape {
  const [before = { x: 0, y: 0 }, tip = before] = points.slice(-2);
  const base = getPointTowards(tip, before, 9 * scale);
  const [dx, dy] = [(tip.y - base.y) * 0.6, (tip.x - base.x) * 0.6];
  const d = `M${tip.x} ${tip.y}L${base.x + dx} ${base.y - dy}L${base.x - dx} ${base.y + dy}z`;
  return { tag: 'path', attributes: { d, fill: toPaint('accent') } };
}
