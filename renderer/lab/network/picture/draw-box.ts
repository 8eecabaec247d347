import type { NetworkObjectStatus } from '../status.ts';
import { networkWords } from '../words.ts';
import type { DiagramBox, DiagramRow, DiagramHop } from './diagram.ts';
import {
  buildRectShape,
  buildIconShape,
  buildTextShape,
  getRectCentre,
  toPaint,
  buildRoundedRectPath,
} from './shapes.ts';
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
const { sidePadding: padding, textGap } = boxMeasures;

/** The largest text scale at which texts fit into rows. Above it, a box shows only its name. */
export const maxRowScale = 1.6;

const colourByTone = { plain: 'ink-2', idle: 'ink-3', fault: 'danger' } satisfies Record<
  NetworkObjectStatus['tone'],
  ColourToken
>;
const scaleFont = (font: DiagramFont, scale: number): DiagramFont => ({ ...font, size: font.size * scale });
const joinParts = (...parts: string[]) => parts.filter(Boolean).join(', ');

/**
 * Draws a box of the Network view (a switch or router) as SVG shapes: its frame, its header and its rows. When the
 * picture is zoomed out far, the box has only its frame and name. A row is either a port, or a summary of the rules or
 * of hidden ports. The header and each port row are targets, which the user can select. A hop is a numbered step of the
 * traced packet at the box or at one of its rows.
 * @param scale the factor by which texts and lines are enlarged, so that they keep their size on the screen when the
 *   picture is zoomed out. Infinity omits texts.
 */
export function drawDiagramBox(box: DiagramBox, bounds: DiagramRect, scale: number): DiagramFigure {
  const showsRows = scale <= maxRowScale;
  const cornerRadius = box.kind === 'router' ? 24 : 8;
  const outline = buildRoundedRectPath(bounds, cornerRadius);
  const headerRect = showsRows ? { ...bounds, height: boxMeasures.headerHeight[box.kind] } : bounds;
  const rows = showsRows ? drawRows(box, bounds, scale) : [];
  const detail = getDetail(box);
  const accessibleName = joinParts(`${words.boxKinds[box.kind]} ${box.name}`, detail.text);
  const divider = { d: `M${bounds.x} ${headerRect.y + headerRect.height}h${bounds.width}`, stroke: toPaint('line') };
  const drawHeader = box.kind === 'router' ? drawRouterHeader : drawSwitchHeader;
  const headerShapes = showsRows ? drawHeader({ ...box, detail }, headerRect, scale) : drawNameOnly(box, bounds, scale);
  // Only port rows have a `key` and become targets. Summary rows are plain shapes.
  return {
    selectionOutline: outline,
    backgroundShapes: [
      drawFrame(box, outline, showsRows, scale),
      ...(rows.length === 0 ? [] : [{ tag: 'path', attributes: divider } as const]),
      ...rows.flatMap((row) => ('key' in row ? [] : row.shapes)),
    ],
    targets: [
      { key: box.id, objectIds: [box.id], name: accessibleName, bounds: headerRect, shapes: headerShapes },
      ...rows.filter((row) => 'key' in row),
    ],
  };
}

/**
 * Returns the header's detail text. If the reply of a trace stops at this box, a note about that replaces the text. The
 * note is added only here, after the box was measured, so that a trace does not change the layout.
 */
function getDetail({ hop, detail }: DiagramBox): NetworkObjectStatus {
  if (hop?.isReply !== true) return detail;
  return hop.state === 'dropped'
    ? { text: words.replyDropped, tone: 'fault' }
    : { text: words.replyUnknown, tone: 'plain' };
}

/**
 * Draws a box's frame. If its rows are not drawn, the frame's colour shows their faults, trace hops and search matches.
 */
function drawFrame(box: DiagramBox, outline: string, showsRows: boolean, scale: number): SvgShape {
  const undrawnParts = showsRows ? [] : [box, ...box.rows];
  const isOnTracePath = undrawnParts.some(({ hop }) => hop?.state === 'passed');
  const hasFault =
    !showsRows && [box.detail, ...box.rows.map(({ status }) => status)].some(({ tone }) => tone === 'fault');
  // Do not colour a faulty box red if the trace passes it, because that would suggest that the packet was dropped here.
  const isDrawnAsFaulty = undrawnParts.some(({ hop }) => hop?.state === 'dropped') || (hasFault && !isOnTracePath);
  const isHighlighted = isOnTracePath || undrawnParts.some(({ isSearchMatch }) => isSearchMatch);
  const isUnknown = undrawnParts.some(({ hop }) => hop?.state === 'unknown');
  let [fill, stroke] = ['surface', 'edge'];
  if (isDrawnAsFaulty) [fill, stroke] = ['danger-soft', 'danger-line'];
  else if (isUnknown) [fill, stroke] = ['warn-soft', 'warn'];
  else if (isHighlighted) [fill, stroke] = ['accent-soft', 'accent'];
  return {
    tag: 'path',
    attributes: { d: outline, fill: toPaint(fill), stroke: toPaint(stroke), 'stroke-width': Math.min(scale, 8) },
  };
}

/** Draws the name in the centre of a box without rows. Draws nothing if the text would be much taller than the box. */
function drawNameOnly({ kind, name }: DiagramBox, bounds: DiagramRect, scale: number): readonly SvgShape[] {
  const font = scaleFont(kind === 'router' ? diagramFonts.bold : diagramFonts.plain, scale);
  if (font.size > bounds.height + 8) return [];
  return [
    buildTextShape(
      truncateMiddle(name, font, bounds.width - 2 * padding),
      getRectCentre(bounds),
      font,
      'ink',
      'middle',
    ),
  ];
}

/** Draws the numbered circle of a trace hop or, without one, the icon. */
function drawHopOrIcon(
  hop: DiagramHop | null,
  name: NetworkIconName,
  at: DiagramPoint,
  size: number,
  colour: ColourToken,
): readonly SvgShape[] {
  if (hop === null) return [buildIconShape(name, at, size, colour)];
  const [fill, ink] = {
    passed: ['accent', 'on-accent'],
    dropped: ['danger', 'surface'],
    unknown: ['warn', 'surface'],
    unreached: ['surface', 'ink-3'],
  }[hop.state] as [ColourToken, ColourToken];
  const stroke = toPaint(hop.state === 'unreached' ? 'edge' : fill);
  return [
    { tag: 'circle', attributes: { cx: at.x, cy: at.y, r: size / 2 + 1, fill: toPaint(fill), stroke } } as const,
    buildTextShape(String(hop.number), at, { size: size * 0.79, isBold: true }, ink, 'middle'),
  ].map((shape) => ({ ...shape, hopNumber: hop.number }));
}

/** Shrinks a rectangle by `dx` at the left and right, and by `dy` at the top and bottom. */
const inset = ({ x, y, width, height }: DiagramRect, dx: number, dy: number): DiagramRect => ({
  x: x + dx,
  y: y + dy,
  width: width - 2 * dx,
  height: height - 2 * dy,
});

/** Returns a row's icon size, and where its icon and its text are. */
function getColumns(x: number, scale: number) {
  const unscaledSize = 14;
  const size = unscaledSize * Math.min(scale, 1.4);
  // The text moves right by as much as the icon has grown.
  return {
    iconSize: size,
    iconCentreX: x + padding + 1 + size / 2,
    textX: x + boxMeasures.textIndent - unscaledSize + size,
  };
}

/** Draws a switch's header in one line: the icon, the name and, if it fits, the right-aligned detail text. */
function drawSwitchHeader(
  { name, detail, hop, isSearchMatch }: DiagramBox,
  headerRect: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(headerRect);
  const columns = getColumns(headerRect.x, scale);
  const rightEdge = headerRect.x + headerRect.width - padding;
  const font = scaleFont(diagramFonts.switch, scale);
  const isDetailAnAddress = /\d/.test(detail.text);
  const detailFont = scaleFont(isDetailAnAddress ? diagramFonts.mono : diagramFonts.plain, scale);
  const title = truncateMiddle(name, font, rightEdge - columns.textX);
  const isDetailFitting =
    columns.textX + estimateTextWidth(title, font) + textGap + estimateTextWidth(detail.text, detailFont) <= rightEdge;
  return [
    ...(isSearchMatch ? [buildRectShape(inset(headerRect, 3, 3), 5, 'accent-soft')] : []),
    ...drawHopOrIcon(hop, 'switch', { x: columns.iconCentreX, y }, columns.iconSize, 'ink-2'),
    buildTextShape(title, { x: columns.textX, y }, font, 'ink'),
    ...(isDetailFitting
      ? [buildTextShape(detail.text, { x: rightEdge, y }, detailFont, colourByTone[detail.tone], 'end')]
      : []),
  ];
}

/** Draws a router's header: the icon on a disc, and beside it the name above the detail text. */
function drawRouterHeader(
  { name, detail, hop, isSearchMatch }: DiagramBox,
  headerRect: DiagramRect,
  scale: number,
): readonly SvgShape[] {
  const { y } = getRectCentre(headerRect);
  const iconCentre = { x: headerRect.x + 27, y };
  // The icon has a square as wide as the header is tall, and the texts start after that square.
  const x = headerRect.x + boxMeasures.headerHeight.router;
  const textWidth = headerRect.x + headerRect.width - padding - x;
  const font = scaleFont(diagramFonts.router, Math.max(1, scale * 0.85));
  const detailFont = scaleFont(diagramFonts.plain, scale);
  // Drop parts from the end of the detail text until it fits.
  const detailParts = detail.text.split(' · ');
  const shortenedTexts = detailParts.map((_, omittedCount) =>
    detailParts.slice(0, detailParts.length - omittedCount).join(' · '),
  );
  const text =
    shortenedTexts.find((candidate) => estimateTextWidth(candidate, detailFont) <= textWidth) ??
    truncateMiddle(detail.text, detailFont, textWidth);
  const lineOffset = 7 + 2.5 * scale;
  return [
    ...(isSearchMatch ? [buildRectShape(inset(headerRect, 3, 3), 21, 'accent-soft')] : []),
    { tag: 'circle', attributes: { cx: iconCentre.x, cy: y, r: 18, fill: toPaint('hover') } },
    ...drawHopOrIcon(hop, 'router', iconCentre, 20, 'ink-2'),
    buildTextShape(truncateMiddle(name, font, textWidth), { x, y: y - lineOffset }, font, 'ink'),
    buildTextShape(text, { x, y: y + lineOffset }, detailFont, colourByTone[detail.tone]),
  ];
}

/**
 * Draws a box's rows. From left to right, a row has an icon, a name, an address and a right-aligned status. A port row
 * is returned as a target, and a summary row, which has no `id`, as plain shapes.
 */
function drawRows(
  { kind, rows }: DiagramBox,
  bounds: DiagramRect,
  scale: number,
): readonly (FigureTarget | Pick<FigureTarget, 'shapes'>)[] {
  const layout = layOutRows(rows, bounds, scale);
  return rows.map((row, index) => {
    const { id, name, address, status } = row;
    const rowRect = {
      ...bounds,
      y: bounds.y + boxMeasures.headerHeight[kind] + index * boxMeasures.rowHeight + 1,
      height: boxMeasures.rowHeight,
    };
    const shapes = drawRow(row, rowRect, layout);
    if (id === null) return { shapes };
    const accessibleName = joinParts(`${words.port} ${name}`, address, status.text);
    return { key: id, objectIds: [id], name: accessibleName, bounds: inset(rowRect, 3, 1), shapes };
  });
}

const isSummaryRow = ({ id }: DiagramRow): boolean => id === null;

/** The fonts, positions and widths that all rows of a box share. */
interface RowLayout {
  readonly plainFont: DiagramFont;
  readonly boldFont: DiagramFont;
  readonly monoFont: DiagramFont;
  readonly columns: ReturnType<typeof getColumns>;
  /** Where the statuses end. */
  readonly rightEdge: number;
  /** The width for a row's name, address and status together. */
  readonly rowTextWidth: number;
  /** The width of the column with the names of ports. */
  readonly maxNameWidth: number;
  readonly showsAddresses: boolean;
  readonly maxAddressWidth: number;
  /** Returns a row's status, shortened to fit. */
  readonly getStatusText: (row: DiagramRow) => string;
}

/**
 * Divides the width of the port rows into columns. The statuses get their width first, and the names and addresses
 * share the rest.
 */
function layOutRows(rows: readonly DiagramRow[], bounds: DiagramRect, scale: number): RowLayout {
  const plainFont = scaleFont(diagramFonts.plain, scale);
  const boldFont = scaleFont(diagramFonts.bold, scale);
  const monoFont = scaleFont(diagramFonts.mono, scale);
  const columns = getColumns(bounds.x, scale);
  const rightEdge = bounds.x + bounds.width - padding;
  const rowTextWidth = rightEdge - columns.textX;
  const portRows = rows.filter((row) => !isSummaryRow(row));
  const measureColumn = (textOf: (row: DiagramRow) => string, font: DiagramFont) =>
    getMaxTextWidth(portRows.map(textOf), font);
  const namesWidth = measureColumn(({ name }) => name, boldFont);
  const addressesWidth = measureColumn(({ address }) => address, monoFont);

  // A status may use 55 % of the row. That of a port may also use any width that short names leave unused, because
  // shortening `node-2 down` in the middle would remove the node's number.
  const usualStatusWidth = rowTextWidth * 0.55;
  const maxPortStatusWidth = Math.max(usualStatusWidth, rowTextWidth - namesWidth - textGap);
  const getStatusText = (row: DiagramRow) =>
    truncateMiddle(row.status.text, plainFont, isSummaryRow(row) ? usualStatusWidth : maxPortStatusWidth);
  const widthLeftOfStatus = rowTextWidth - measureColumn(getStatusText, plainFont) - textGap;

  // At their normal size, addresses are always shown, shortened if need be. Enlarged ones are only shown if they fit.
  const showsAddresses =
    addressesWidth > 0 && (scale === 1 || namesWidth + textGap + addressesWidth <= widthLeftOfStatus);
  // Names are shortened to make space for addresses, but not below a third of the width that the two columns share.
  const maxNameWidth = showsAddresses
    ? Math.min(namesWidth, Math.max(widthLeftOfStatus - textGap - addressesWidth, widthLeftOfStatus / 3))
    : widthLeftOfStatus;
  const maxAddressWidth = widthLeftOfStatus - textGap - maxNameWidth;
  return {
    plainFont,
    boldFont,
    monoFont,
    columns,
    rightEdge,
    rowTextWidth,
    maxNameWidth,
    showsAddresses,
    maxAddressWidth,
    getStatusText,
  };
}

/** Draws one row. A row with a hop is bold, and a port row has the hop's number in place of its icon. */
function drawRow(row: DiagramRow, rowRect: DiagramRect, layout: RowLayout): readonly SvgShape[] {
  const { plainFont, boldFont, monoFont, columns, rightEdge, maxNameWidth, showsAddresses, maxAddressWidth } = layout;
  const { address, status, hop, icon } = row;
  const { y } = getRectCentre(rowRect);
  const nameFont = hop === null ? plainFont : boldFont;
  const { nameText, statusText } = fitNameAndStatus(row, nameFont, layout);
  const highlight = getHighlightColour(hop);
  const nameColour = highlight ?? (isSummaryRow(row) || status.tone === 'idle' ? 'ink-2' : 'ink');
  const iconColour = highlight ?? colourByTone[icon === 'fault' ? 'fault' : 'idle'];
  const addressAt = { x: columns.textX + maxNameWidth + textGap, y };
  return [
    ...drawRowBackground(row, rowRect),
    ...drawHopOrIcon(isSummaryRow(row) ? null : hop, icon, { x: columns.iconCentreX, y }, columns.iconSize, iconColour),
    buildTextShape(nameText, { x: columns.textX, y }, nameFont, nameColour),
    ...(showsAddresses
      ? [buildTextShape(truncateMiddle(address, monoFont, maxAddressWidth), addressAt, monoFont, 'ink-3')]
      : []),
    buildTextShape(statusText, { x: rightEdge, y }, plainFont, colourByTone[status.tone], 'end'),
  ].filter(({ text }) => text !== '');
}

/**
 * Shortens a row's name and status to fit. A port's name has its column, and a summary's name has all the width that
 * its status leaves.
 */
function fitNameAndStatus(
  row: DiagramRow,
  nameFont: DiagramFont,
  { plainFont, rowTextWidth, maxNameWidth, getStatusText }: RowLayout,
): { readonly nameText: string; readonly statusText: string } {
  const { name, shortName, hop } = row;
  const statusText = getStatusText(row);
  const nameWidth = estimateTextWidth(name, nameFont);
  const fitName = (maxWidth: number) =>
    truncateMiddle(nameWidth > maxWidth ? (shortName ?? name) : name, nameFont, maxWidth);
  if (!isSummaryRow(row)) return { nameText: fitName(maxNameWidth), statusText };
  const widthBesideStatus = rowTextWidth - estimateTextWidth(statusText, plainFont) - textGap;
  // A summary row with a hop names the ACL that decided about the packet. Its status, the number of ACLs, is hidden
  // if the name needs the space.
  if (hop !== null && nameWidth > widthBesideStatus) return { nameText: fitName(rowTextWidth), statusText: '' };
  return { nameText: fitName(widthBesideStatus), statusText };
}

/** Returns the colour of a row at which the traced packet was dropped or has passed. Null for any other row. */
function getHighlightColour(hop: DiagramHop | null): 'danger' | 'accent' | null {
  if (hop?.state === 'dropped') return 'danger';
  return hop?.state === 'passed' ? 'accent' : null;
}

/** Draws the tinted background of a row that a trace highlights, or that matches the search. */
function drawRowBackground({ hop, isSearchMatch }: DiagramRow, rowRect: DiagramRect): readonly SvgShape[] {
  const highlight = getHighlightColour(hop);
  const background = buildRectShape(inset(rowRect, 3, 1), 4, `${highlight ?? 'accent'}-soft`);
  if (hop !== null && highlight !== null) return [{ ...background, hopNumber: hop.number }];
  return isSearchMatch ? [background] : [];
}
