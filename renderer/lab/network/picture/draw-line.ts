import type { Line } from './diagram.ts';
import { bend, type Course } from './layout.ts';
import { area, label, middleOf, paint, type Figure, type Point, type Rect, type Shape } from './shapes.ts';
import { fonts, measures, mostLabelScale } from './sizes.ts';
import { shortened, widthOf } from './text.ts';

/**
 * A dotted line, which is bold and has an arrow where the traced packet goes. Without its texts it is thin instead of
 * dotted: that many dots flicker, and take long to draw.
 * @param scale as for `drawBox`
 */
export function drawLine(line: Line, { points, own, label: bounds }: Course, scale: number): Figure {
  const thick = Math.min(scale, 8);
  const d = roundedPath(points);
  const reach = roundedPath(own);
  const hasTexts = scale <= mostLabelScale;
  const plain = {
    d: reach,
    fill: 'none',
    stroke: paint(line.status?.tone === 'fault' ? 'danger-line' : 'edge'),
    'stroke-width': (hasTexts ? 1.5 : 1) * thick,
    'stroke-dasharray': hasTexts ? `${2 * thick} ${4 * thick}` : 'none',
  };
  const solid = { d, fill: 'none', stroke: paint('accent'), 'stroke-width': 2.5 * thick };
  const traced = line.leaves.flatMap((hop, end): readonly Shape[] =>
    hop === null
      ? []
      : [
          { tag: 'path', attributes: solid, hop },
          { ...arrow(end === 0 ? points : points.toReversed(), Math.min(scale, 2)), hop },
        ],
  );
  const name = [line.name, line.address, line.status?.text].filter(Boolean).join(', ');
  const shapes = [
    ...(line.isFound ? [area(bounds, 4, 'accent-soft')] : []),
    ...(hasTexts ? texts(line, points, bounds, scale) : []),
  ];
  return {
    outline: d,
    reach,
    shapes: [{ tag: 'path', attributes: plain }, ...traced],
    targets: [{ key: line.id, ids: line.ports, name, bounds, shapes }],
  };
}

/** The address and the gateway, or only the gateway if there is no room for both. */
function texts({ address, status }: Line, points: readonly Point[], bounds: Rect, scale: number): readonly Shape[] {
  const { y } = middleOf(bounds);
  const room = bounds.width - 8;
  const font = { ...fonts.small, size: fonts.small.size * scale };
  const mono = { ...fonts.smallMono, size: font.size };
  const state = shortened(status?.text ?? '', font, room);
  const taken = state === '' ? 0 : widthOf(state, font) + measures.gap;
  const first = state === '' || taken + widthOf(address, mono) <= room ? shortened(address, mono, room) : '';
  const firstWidth = first === '' ? 0 : widthOf(first, mono) + (state === '' ? 0 : measures.gap);
  // The room is made for larger texts, and they belong next to their line.
  const isLeftOfLine = points.some((at) => Math.abs(at.x - bounds.x - bounds.width) <= 6 && Math.abs(at.y - y) < 400);
  const x = bounds.x + 4 + (isLeftOfLine ? room - firstWidth - widthOf(state, font) : 0);
  return [
    label(first, { x, y }, mono, 'ink-3'),
    label(state, { x: x + firstWidth, y }, font, status?.tone === 'fault' ? 'danger' : 'ink'),
  ].filter(({ text }) => text !== '');
}

/** The point at this distance from `from`, in the direction of `to`. */
function towards(from: Point, to: Point, distance: number): Point {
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
      return `L${text(towards(at, before, radius))}Q${text(at)} ${text(towards(at, after, radius))}`;
    })
    .join('');
}

function arrow(points: readonly Point[], scale: number): Shape {
  const [before = { x: 0, y: 0 }, tip = before] = points.slice(-2);
  const base = towards(tip, before, 9 * scale);
  const [dx, dy] = [(tip.y - base.y) * 0.6, (tip.x - base.x) * 0.6];
  const d = `M${tip.x} ${tip.y}L${base.x + dx} ${base.y - dy}L${base.x - dx} ${base.y + dy}z`;
  return { tag: 'path', attributes: { d, fill: paint('accent') } };
}
