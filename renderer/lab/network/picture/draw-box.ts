import type { NetworkObjectStatus } from '../status.ts';
import { networkWords } from '../words.ts';
import type { DiagramBox, DiagramRow, DiagramHop } from './diagram.ts';
import { rectShape, iconShape, textShape, getRectCentre, toPaint, buildRoundedRectPath } from './shapes.ts';
import type {
  ColourToken,
  DiagramFigure,
  NetworkIconName,
  DiagramPoint,
  DiagramRect,
  SvgShape,
  FigureTarget,
} from './shapes.ts';
import { diagramFonts, boxMeasures, getMaxTextWidth } from './sizes.ts';
import { truncateMiddle, estimateTextWidth, type DiagramFont } from './text.ts';

const words = networkWords.picture;
const { side: padding, gap } = boxMeasures;

/** The largest text scale at which texts fit into rows. Above it, a box shows only its name. */
export const maxRowScale = 1.6;

const colourByTone = { plain: 'ink-2', idle: 'ink-3', fault: 'danger' } satisfies Record<
  NetworkObjectStatus['tone'],
  ColourToken
>;
const scaled = (font: DiagramFont, scale: number): DiagramFont => ({ ...font, size: font.size * scale });
const joinParts = (...parts: string[]) => parts.filter(Boolean).join(', ');

/**
 * Draws a box of the Network view (a switch or router) as SVG shapes: its frame, its header and its port rows. The
 * header and each port row are also targets, which the user can select.
 * @param scale the factor for texts and lines, which keep their size on the screen when the picture is zoomed out.
 *   Infinity omits texts.
 */
export function drawDiagramBox(box: DiagramBox, bounds: DiagramRect, scale: number): DiagramFigure {
  const hasRows = scale <= maxRowScale;
  const outline = buildRoundedRectPath(bounds, box.kind === 'router' ? 24 : 8);
  const head = hasRows ? { ...bounds, height: boxMeasures.head[box.kind] } : bounds;
  const rows = hasRows ? drawRows(box, bounds, scale) : [];
  const detail = getDetail(box);
  const name = joinParts(`${words.box[box.kind]} ${box.name}`, detail.text);
  const divider = { d: `M${bounds.x} ${head.y + head.height}h${bounds.width}`, stroke: toPaint('line') };
  const drawHead = box.kind === 'router' ? drawRouterHead : drawSwitchHead;
  const shapes = hasRows ? drawHead({ ...box, detail }, head, scale) : drawNameOnly(box, bounds, scale);
  // Only port rows have a `key` and become targets. Summary rows are plain shapes.
  return {
    outline,
    shapes: [
      drawFrame(box, outline, hasRows, scale),
      ...(rows.length === 0 ? [] : [{ tag: 'path', attributes: divider } as const]),
      ...rows.flatMap((row) => ('key' in row ? [] : row.shapes)),
    ],
    targets: [{ key: box.id, ids: [box.id], name, bounds: head, shapes }, ...rows.filter((row) => 'key' in row)],
  };
}

/**
 * Returns the header's detail text, replaced by a note if the reply of a trace stops here. The box's size does not
 * depend on it, so that a trace does not change the layout.
 */
function getDetail({ hop, detail }: DiagramBox): NetworkObjectStatus {
  if (hop?.isReply !== true) return detail;
  return hop.state === 'dropped'
    ? { text: words.answerDropped, tone: 'fault' }
    : { text: words.answerUnknown, tone: 'plain' };
}

/**
 * Draws a box's frame. If its rows are not drawn, the frame's colour shows their faults, trace hops and search matches.
 */
function drawFrame(box: DiagramBox, d: string, hasRows: boolean, scale: number): SvgShape {
  const parts = hasRows ? [] : [box, ...box.rows];
  const isPassed = parts.some(({ hop }) => hop?.state === 'passed');
  const hasFault =
    !hasRows && [box.detail, ...box.rows.map(({ status }) => status)].some(({ tone }) => tone === 'fault');
  // Do not colour a faulty box red if the trace passes it, because that would suggest that the packet was dropped here.
  const isFaulty = parts.some(({ hop }) => hop?.state === 'dropped') || (hasFault && !isPassed);
  const isHighlighted = isPassed || parts.some(({ isSearchMatch }) => isSearchMatch);
  const isUnknown = parts.some(({ hop }) => hop?.state === 'unknown');
  let [fill, stroke] = ['surface', 'edge'];
  if (isFaulty) [fill, stroke] = ['danger-soft', 'danger-line'];
  else if (isUnknown) [fill, stroke] = ['warn-soft', 'warn'];
  else if (isHighlighted) [fill, stroke] = ['accent-soft', 'accent'];
  return {
    tag: 'path',
    attributes: { d, fill: toPaint(fill), stroke: toPaint(stroke), 'stroke-width': Math.min(scale, 8) },
  };
}

function drawNameOnly({ kind, name }: DiagramBox, bounds: DiagramRect, scale: number): readonly SvgShape[] {
  const font = scaled(kind === 'router' ? diagramFonts.bold : diagramFonts.plain, scale);
  if (font.size > bounds.height + 8) return [];
  return [
    textShape(truncateMiddle(name, font, bounds.width - 2 * padding), getRectCentre(bounds), font, 'ink', 'middle'),
  ];
}

/** Draws the numbered circle of a trace hop or, without one, the icon. */
function drawMark(
  hop: DiagramHop | null,
  name: NetworkIconName,
  at: DiagramPoint,
  size: number,
  colour: ColourToken,
): readonly SvgShape[] {
  if (hop === null) return [iconShape(name, at, size, colour)];
  const [fill, ink] = {
    passed: ['accent', 'on-accent'],
    dropped: ['danger', 'surface'],
    unknown: ['warn', 'surface'],
    unreached: ['surface', 'ink-3'],
  }[hop.state] as [ColourToken, ColourToken];
  const stroke = toPaint(hop.state === 'unreached' ? 'edge' : fill);
  return [
    { tag: 'circle', attributes: { cx: at.x, cy: at.y, r: size / 2 + 1, fill: toPaint(fill), stroke } } as const,
    textShape(String(hop.number), at, { size: size * 0.79, isBold: true }, ink, 'middle'),
  ].map((shape) => ({ ...shape, hop: hop.number }));
}

const inset = ({ x, y, width, height }: DiagramRect, across: number, down: number): DiagramRect => ({
  x: x + across,
  y: y + down,
  width: width - 2 * across,
  height: height - 2 * down,
});

/** Returns a row's icon size, the x coordinate of the icon's centre, and the x coordinate at which its text starts. */
function getColumns(x: number, scale: number) {
  const size = 14 * Math.min(scale, 1.4);
  return { size, icon: x + padding + 1 + size / 2, text: x + boxMeasures.text - 14 + size };
}

function drawSwitchHead(
  { name, detail, hop, isSearchMatch }: DiagramBox,
  head: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(head);
  const columns = getColumns(head.x, scale);
  const rightEdge = head.x + head.width - padding;
  const font = scaled(diagramFonts.switch, scale);
  const isDetailAnAddress = /\d/.test(detail.text);
  const detailFont = scaled(isDetailAnAddress ? diagramFonts.mono : diagramFonts.plain, scale);
  const title = truncateMiddle(name, font, rightEdge - columns.text);
  const fits =
    columns.text + estimateTextWidth(title, font) + gap + estimateTextWidth(detail.text, detailFont) <= rightEdge;
  return [
    ...(isSearchMatch ? [rectShape(inset(head, 3, 3), 5, 'accent-soft')] : []),
    ...drawMark(hop, 'switch', { x: columns.icon, y }, columns.size, 'ink-2'),
    textShape(title, { x: columns.text, y }, font, 'ink'),
    ...(fits ? [textShape(detail.text, { x: rightEdge, y }, detailFont, colourByTone[detail.tone], 'end')] : []),
  ];
}

function drawRouterHead(
  { name, detail, hop, isSearchMatch }: DiagramBox,
  head: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(head);
  const [disc, x] = [{ x: head.x + 27, y }, head.x + boxMeasures.head.router];
  const textWidth = head.x + head.width - padding - x;
  const [font, detailFont] = [
    scaled(diagramFonts.router, Math.max(1, scale * 0.85)),
    scaled(diagramFonts.plain, scale),
  ];
  // Drop parts from the end of the detail text until it fits.
  const parts = detail.text.split(' · ');
  const shortenedTexts = parts.map((_, omitted) => parts.slice(0, parts.length - omitted).join(' · '));
  const text =
    shortenedTexts.find((one) => estimateTextWidth(one, detailFont) <= textWidth) ??
    truncateMiddle(detail.text, detailFont, textWidth);
  const lineOffset = 7 + 2.5 * scale;
  return [
    ...(isSearchMatch ? [rectShape(inset(head, 3, 3), 21, 'accent-soft')] : []),
    { tag: 'circle', attributes: { cx: disc.x, cy: y, r: 18, fill: toPaint('hover') } },
    ...drawMark(hop, 'router', disc, 20, 'ink-2'),
    textShape(truncateMiddle(name, font, textWidth), { x, y: y - lineOffset }, font, 'ink'),
    textShape(text, { x, y: y + lineOffset }, detailFont, colourByTone[detail.tone]),
  ];
}

/** Draws a box's rows. Addresses are omitted if the picture is zoomed out too far for them to fit. */
function drawRows(
  { kind, rows }: DiagramBox,
  bounds: DiagramRect,
  scale: number,
): readonly (FigureTarget | Pick<FigureTarget, 'shapes'>)[] {
  const [plain, bold, mono] = [
    scaled(diagramFonts.plain, scale),
    scaled(diagramFonts.bold, scale),
    scaled(diagramFonts.mono, scale),
  ];
  const columns = getColumns(bounds.x, scale);
  const rightEdge = bounds.x + bounds.width - padding;
  const ports = rows.filter(({ id }) => id !== null);
  const getColumnWidth = (textOf: (row: DiagramRow) => string, font: DiagramFont) =>
    getMaxTextWidth(ports.map(textOf), font);
  const namesWidth = getColumnWidth(({ name }) => name, bold);
  // The status gets the width that short names leave, because shortening `node-2 down` would cut out the number.
  const maxStatusWidth = Math.max((rightEdge - columns.text) * 0.55, rightEdge - columns.text - namesWidth - gap);
  const getStatusText = ({ id, status }: DiagramRow) =>
    truncateMiddle(status.text, plain, id === null ? (rightEdge - columns.text) * 0.55 : maxStatusWidth);
  const widthLeftOfStatus = rightEdge - columns.text - getColumnWidth(getStatusText, plain) - gap;
  const addressesWidth = getColumnWidth(({ address }) => address, mono);
  const hasAddresses = addressesWidth > 0 && (scale === 1 || namesWidth + gap + addressesWidth <= widthLeftOfStatus);
  const maxNameWidth = hasAddresses
    ? Math.min(namesWidth, Math.max(widthLeftOfStatus - gap - addressesWidth, widthLeftOfStatus / 3))
    : widthLeftOfStatus;

  return rows.map((row, index) => {
    const { id, name, address, status, hop } = row;
    const rowRect = {
      ...bounds,
      y: bounds.y + boxMeasures.head[kind] + index * boxMeasures.row + 1,
      height: boxMeasures.row,
    };
    const { y } = getRectCentre(rowRect);
    const isSummaryRow = id === null;
    let highlight: 'danger' | 'accent' | null = null;
    if (hop?.state === 'dropped') highlight = 'danger';
    else if (hop?.state === 'passed') highlight = 'accent';
    const font = hop === null ? plain : bold;
    const widthBesideStatus = rightEdge - columns.text - estimateTextWidth(getStatusText(row), plain) - gap;
    // If both do not fit, the name of the deciding ACL takes the place of the number of ACLs.
    const hidesStatus = isSummaryRow && hop !== null && estimateTextWidth(name, font) > widthBesideStatus;
    const summaryTitleWidth = hidesStatus ? rightEdge - columns.text : widthBesideStatus;
    const maxTitleWidth = isSummaryRow ? summaryTitleWidth : maxNameWidth;
    const title = estimateTextWidth(name, font) > maxTitleWidth ? (row.shortName ?? name) : name;
    const ink = highlight ?? (isSummaryRow || status.tone === 'idle' ? 'ink-2' : 'ink');
    const background = rectShape(inset(rowRect, 3, 1), 4, `${highlight ?? 'accent'}-soft`);
    const addressAt = { x: columns.text + maxNameWidth + gap, y };
    const searchBackground = row.isSearchMatch ? [background] : [];
    const shapes = [
      ...(hop !== null && highlight !== null ? [{ ...background, hop: hop.number }] : searchBackground),
      ...drawMark(
        isSummaryRow ? null : hop,
        row.icon,
        { x: columns.icon, y },
        columns.size,
        highlight ?? colourByTone[row.icon === 'fault' ? 'fault' : 'idle'],
      ),
      textShape(truncateMiddle(title, font, maxTitleWidth), { x: columns.text, y }, font, ink),
      ...(hasAddresses
        ? [textShape(truncateMiddle(address, mono, widthLeftOfStatus - gap - maxNameWidth), addressAt, mono, 'ink-3')]
        : []),
      textShape(hidesStatus ? '' : getStatusText(row), { x: rightEdge, y }, plain, colourByTone[status.tone], 'end'),
    ].filter(({ text }) => text !== '');
    if (id === null) return { shapes };
    const accessibleName = joinParts(`${words.port} ${name}`, address, status.text);
    return { key: id, ids: [id], name: accessibleName, bounds: inset(rowRect, 3, 1), shapes };
  });
}
