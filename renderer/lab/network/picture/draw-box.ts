import type { Status } from '../status.ts';
import { networkWords } from '../words.ts';
import type { Box, Row, Step } from './diagram.ts';
import { area, icon, label, middleOf, paint, roundPath } from './shapes.ts';
import type { Colour, Figure, IconName, Point, Rect, Shape, Target } from './shapes.ts';
import { fonts, measures, widest } from './sizes.ts';
import { shortened, widthOf, type Font } from './text.ts';

const words = networkWords.picture;
const { side, gap } = measures;

/** Up to this factor of their usual size, texts fit into rows. Above it, a box only shows its name. */
export const mostRowScale = 1.6;

const inks = { plain: 'ink-2', idle: 'ink-3', fault: 'danger' } satisfies Record<Status['tone'], Colour>;
const scaled = (font: Font, scale: number): Font => ({ ...font, size: font.size * scale });
const sentence = (...parts: string[]) => parts.filter(Boolean).join(', ');

/**
 * @param scale of texts and lines, which keep their size on the screen when the picture is zoomed out. Infinity leaves
 *   texts out.
 */
export function drawBox(box: Box, bounds: Rect, scale: number): Figure {
  const hasRows = scale <= mostRowScale;
  const outline = roundPath(bounds, box.kind === 'router' ? 24 : 8);
  const head = hasRows ? { ...bounds, height: measures.head[box.kind] } : bounds;
  const rows = hasRows ? drawRows(box, bounds, scale) : [];
  const detail = detailOf(box);
  const name = sentence(`${words.box[box.kind]} ${box.name}`, detail.text);
  const rule = { d: `M${bounds.x} ${head.y + head.height}h${bounds.width}`, stroke: paint('line') };
  const shapes = !hasRows
    ? nameOnly(box, bounds, scale)
    : (box.kind === 'router' ? routerHead : switchHead)({ ...box, detail }, head, scale);
  return {
    outline,
    shapes: [
      frame(box, outline, hasRows, scale),
      ...(rows.length === 0 ? [] : [{ tag: 'path', attributes: rule } as const]),
      ...rows.flatMap((row) => ('key' in row ? [] : row.shapes)),
    ],
    targets: [{ key: box.id, ids: [box.id], name, bounds: head, shapes }, ...rows.filter((row) => 'key' in row)],
  };
}

/** The size of a box does not depend on this, so that a trace does not move the picture. */
function detailOf({ step, detail }: Box): Status {
  if (step?.isAnswer !== true) return detail;
  return step.state === 'dropped'
    ? { text: words.answerDropped, tone: 'fault' }
    : { text: words.answerUnknown, tone: 'plain' };
}

/** Without its rows, the box itself shows what is wrong in them, or found. */
function frame(box: Box, d: string, hasRows: boolean, scale: number): Shape {
  const parts = hasRows ? [] : [box, ...box.rows];
  const isPassed = parts.some(({ step }) => step?.state === 'passed');
  const hasFault =
    !hasRows && [box.detail, ...box.rows.map(({ status }) => status)].some(({ tone }) => tone === 'fault');
  // On the path of a trace, red would say that the packet was dropped here.
  const isFaulty = parts.some(({ step }) => step?.state === 'dropped') || (hasFault && !isPassed);
  const isLit = isPassed || parts.some(({ isFound }) => isFound);
  const [fill, stroke] = isFaulty
    ? ['danger-soft', 'danger-line']
    : parts.some(({ step }) => step?.state === 'unknown')
      ? ['warn-soft', 'warn']
      : isLit
        ? ['accent-soft', 'accent']
        : ['surface', 'edge'];
  return {
    tag: 'path',
    attributes: { d, fill: paint(fill), stroke: paint(stroke), 'stroke-width': Math.min(scale, 8) },
  };
}

function nameOnly({ kind, name }: Box, bounds: Rect, scale: number): readonly Shape[] {
  const font = scaled(kind === 'router' ? fonts.bold : fonts.plain, scale);
  if (font.size > bounds.height + 8) return [];
  return [label(shortened(name, font, bounds.width - 2 * side), middleOf(bounds), font, 'ink', 'middle')];
}

/** The number of a hop, or else an icon. */
function mark(step: Step | null, name: IconName, at: Point, size: number, colour: Colour): readonly Shape[] {
  if (step === null) return [icon(name, at, size, colour)];
  const [fill, ink] = {
    passed: ['accent', 'on-accent'],
    dropped: ['danger', 'surface'],
    unknown: ['warn', 'surface'],
    unreached: ['surface', 'ink-3'],
  }[step.state] as [Colour, Colour];
  const stroke = paint(step.state === 'unreached' ? 'edge' : fill);
  return [
    { tag: 'circle', attributes: { cx: at.x, cy: at.y, r: size / 2 + 1, fill: paint(fill), stroke } } as const,
    label(String(step.number), at, { size: size * 0.79, isBold: true }, ink, 'middle'),
  ].map((shape) => ({ ...shape, hop: step.number }));
}

const inset = ({ x, y, width, height }: Rect, across: number, down: number): Rect => ({
  x: x + across,
  y: y + down,
  width: width - 2 * across,
  height: height - 2 * down,
});

/** The middle of the icon of a row, and where its text begins. */
function columnsAt(x: number, scale: number) {
  const size = 14 * Math.min(scale, 1.4);
  return { size, icon: x + side + 1 + size / 2, text: x + measures.text - 14 + size };
}

function switchHead({ name, detail, step, isFound }: Box, head: Rect, scale: number): readonly Shape[] {
  const { y } = middleOf(head);
  const at = columnsAt(head.x, scale);
  const end = head.x + head.width - side;
  const [font, detailFont] = [
    scaled(fonts.switch, scale),
    scaled(/\d/.test(detail.text) ? fonts.mono : fonts.plain, scale),
  ];
  const title = shortened(name, font, end - at.text);
  const fits = at.text + widthOf(title, font) + gap + widthOf(detail.text, detailFont) <= end;
  return [
    ...(isFound ? [area(inset(head, 3, 3), 5, 'accent-soft')] : []),
    ...mark(step, 'switch', { x: at.icon, y }, at.size, 'ink-2'),
    label(title, { x: at.text, y }, font, 'ink'),
    ...(fits ? [label(detail.text, { x: end, y }, detailFont, inks[detail.tone], 'end')] : []),
  ];
}

function routerHead({ name, detail, step, isFound }: Box, head: Rect, scale: number): readonly Shape[] {
  const { y } = middleOf(head);
  const [disc, x] = [{ x: head.x + 27, y }, head.x + measures.head.router];
  const room = head.x + head.width - side - x;
  const [font, detailFont] = [scaled(fonts.router, Math.max(1, scale * 0.85)), scaled(fonts.plain, scale)];
  const parts = detail.text.split(' · ');
  const fitting = parts.map((_, left) => parts.slice(0, parts.length - left).join(' · '));
  const text = fitting.find((one) => widthOf(one, detailFont) <= room) ?? shortened(detail.text, detailFont, room);
  const apart = 7 + 2.5 * scale;
  return [
    ...(isFound ? [area(inset(head, 3, 3), 21, 'accent-soft')] : []),
    { tag: 'circle', attributes: { cx: disc.x, cy: y, r: 18, fill: paint('hover') } },
    ...mark(step, 'router', disc, 20, 'ink-2'),
    label(shortened(name, font, room), { x, y: y - apart }, font, 'ink'),
    label(text, { x, y: y + apart }, detailFont, inks[detail.tone]),
  ];
}

/** The addresses are left out if the picture is zoomed out too far for them. */
function drawRows({ kind, rows }: Box, bounds: Rect, scale: number): readonly (Target | Pick<Target, 'shapes'>)[] {
  const [plain, bold, mono] = [scaled(fonts.plain, scale), scaled(fonts.bold, scale), scaled(fonts.mono, scale)];
  const at = columnsAt(bounds.x, scale);
  const end = bounds.x + bounds.width - side;
  const ports = rows.filter(({ id }) => id !== null);
  const column = (textOf: (row: Row) => string, font: Font) => widest(ports.map(textOf), font);
  const names = column(({ name }) => name, bold);
  // The status gets the room that short names leave, since shortening `node-2 down` would cut out the number.
  const statusRoom = Math.max((end - at.text) * 0.55, end - at.text - names - gap);
  const statusOf = ({ id, status }: Row) =>
    shortened(status.text, plain, id === null ? (end - at.text) * 0.55 : statusRoom);
  const room = end - at.text - column(statusOf, plain) - gap;
  const addresses = column(({ address }) => address, mono);
  const hasAddresses = addresses > 0 && (scale === 1 || names + gap + addresses <= room);
  const nameRoom = hasAddresses ? Math.min(names, Math.max(room - gap - addresses, room / 3)) : room;

  return rows.map((row, index) => {
    const { id, name, address, status, step } = row;
    const place = { ...bounds, y: bounds.y + measures.head[kind] + index * measures.row + 1, height: measures.row };
    const { y } = middleOf(place);
    const lit = step?.state === 'dropped' ? 'danger' : step?.state === 'passed' ? 'accent' : null;
    const font = step === null ? plain : bold;
    const beside = end - at.text - widthOf(statusOf(row), plain) - gap;
    // The name of the ACL that has decided is more important than the number of ACLs.
    const isAlone = id === null && step !== null && widthOf(name, font) > beside;
    const ownRoom = id !== null ? nameRoom : isAlone ? end - at.text : beside;
    const title = widthOf(name, font) > ownRoom ? (row.shortName ?? name) : name;
    const ink = lit ?? (id === null || status.tone === 'idle' ? 'ink-2' : 'ink');
    const ground = area(inset(place, 3, 1), 4, `${lit ?? 'accent'}-soft`);
    const addressAt = { x: at.text + nameRoom + gap, y };
    const shapes = [
      ...(step !== null && lit !== null ? [{ ...ground, hop: step.number }] : row.isFound ? [ground] : []),
      ...mark(
        id === null ? null : step,
        row.icon,
        { x: at.icon, y },
        at.size,
        lit ?? inks[row.icon === 'fault' ? 'fault' : 'idle'],
      ),
      label(shortened(title, font, ownRoom), { x: at.text, y }, font, ink),
      ...(hasAddresses ? [label(shortened(address, mono, room - gap - nameRoom), addressAt, mono, 'ink-3')] : []),
      label(isAlone ? '' : statusOf(row), { x: end, y }, plain, inks[status.tone], 'end'),
    ].filter(({ text }) => text !== '');
    if (id === null) return { shapes };
    const whole = sentence(`${words.port} ${name}`, address, status.text);
    return { key: id, ids: [id], name: whole, bounds: inset(place, 3, 1), shapes };
  });
}
