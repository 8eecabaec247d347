import type { Line } from './diagram.ts';
import { bend, type Course } from './layout.ts';
import { area, label, middleOf, paint, type Figure, type Point, type Rect, type Shape } from './shapes.ts';
import { fonts, measures, mostLabelScale } from './sizes.ts';
import { shortened, widthOf } from './text.ts';

/**
 * Draws a connection of the Network view as a dotted line, which becomes bold with an arrowhead where the traced packet
 * passes. When zoomed out too far for texts, it is thin and solid instead, because so many dots flicker and are slow to
 * draw.
 * @param scale the factor for texts and lines, which keep their size on the screen when the picture is zoomed out
 */
export function drawLine(line: Line, { points, own, label: bounds }: Course, scale: number): Figure {
  const strokeScale = Math.min(scale, 8);
  const d = roundedPath(points);
  const reach = roundedPath(own);
  const hasTexts = scale <= mostLabelScale;
  const plain = {
    d: reach,
    fill: 'none',
    stroke: paint(line.status?.tone === 'fault' ? 'danger-line' : 'edge'),
    'stroke-width': (hasTexts ? 1.5 : 1) * strokeScale,
    'stroke-dasharray': hasTexts ? `${2 * strokeScale} ${4 * strokeScale}` : 'none',
  };
  const solid = { d, fill: 'none', stroke: paint('accent'), 'stroke-width': 2.5 * strokeScale };
  const traced = line.leaves.flatMap((hop, end): readonly Shape[] =>
    hop === null
      ? []
      : [
          { tag: 'path', attributes: solid, hop },
          { ...drawArrowhead(end === 0 ? points : points.toReversed(), Math.min(scale, 2)), hop },
        ],
  );
  const name = [line.name, line.address, line.status?.text].filter(Boolean).join(', ');
  const shapes = [
    ...(line.isFound ? [area(bounds, 4, 'accent-soft')] : []),
    ...(hasTexts ? drawLabel(line, points, bounds, scale) : []),
  ];
  return {
    outline: d,
    reach,
    shapes: [{ tag: 'path', attributes: plain }, ...traced],
    targets: [{ key: line.id, ids: line.ports, name, bounds, shapes }],
  };
}

/** Draws a line's label: the address and the gateway's status, or only the status if there is no room for both. */
function drawLabel({ address, status }: Line, points: readonly Point[], bounds: Rect, scale: number): readonly Shape[] {
  const { y } = middleOf(bounds);
  const room = bounds.width - 8;
  const font = { ...fonts.small, size: fonts.small.size * scale };
  const mono = { ...fonts.smallMono, size: font.size };
  const state = shortened(status?.text ?? '', font, room);
  const statusWidth = state === '' ? 0 : widthOf(state, font) + measures.gap;
  const addressText =
    state === '' || statusWidth + widthOf(address, mono) <= room ? shortened(address, mono, room) : '';
  const addressWidth = addressText === '' ? 0 : widthOf(addressText, mono) + (state === '' ? 0 : measures.gap);
  // The label's rectangle is sized for larger texts, so align the text to the side next to its line.
  const isLeftOfLine = points.some((at) => Math.abs(at.x - bounds.x - bounds.width) <= 6 && Math.abs(at.y - y) < 400);
  const x = bounds.x + 4 + (isLeftOfLine ? room - addressWidth - widthOf(state, font) : 0);
  return [
    label(addressText, { x, y }, mono, 'ink-3'),
    label(state, { x: x + addressWidth, y }, font, status?.tone === 'fault' ? 'danger' : 'ink'),
  ].filter(({ text }) => text !== '');
}

/** Returns the point at a distance from `from`, in the direction of `to`. */
function getPointTowards(from: Point, to: Point, distance: number): Point {
  const part = distance / (Math.hypot(to.x - from.x, to.y - from.y) || 1);
  return { x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part };
}

function roundedPath(points: readonly Point[]): string {
  const text = ({ x, y }: Point) => `${x} ${y}`;
  return points
    .map((at, index) => {
      const [before, after] = [points[index - 1], points[index + 1]];
      if (before === undefined || after === undefined) return `${index === 0 ? 'M' : 'L'}${text(at)}`;
      const radius = Math.min(bend, ...[before, after].map(({ x, y }) => Math.hypot(x - at.x, y - at.y) / 2));
      return `L${text(getPointTowards(at, before, radius))}Q${text(at)} ${text(getPointTowards(at, after, radius))}`;
    })
    .join('');
}

function drawArrowhead(points: readonly Point[], scale: number): Shape {
  const [before = { x: 0, y: 0 }, tip = before] = points.slice(-2);
  const base = getPointTowards(tip, before, 9 * scale);
  const [dx, dy] = [(tip.y - base.y) * 0.6, (tip.x - base.x) * 0.6];
  const d = `M${tip.x} ${tip.y}L${base.x + dx} ${base.y - dy}L${base.x - dx} ${base.y + dy}z`;
  return { tag: 'path', attributes: { d, fill: paint('accent') } };
}
