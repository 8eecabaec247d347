import { addedHeights, isCardForm, sizeByForm, type BoxSize } from '../form.ts';
import { busPitch, type CanvasLayout } from '../layout.ts';
import { planColumns, sideMargin } from './columns.ts';
import type { Arrangement, LayoutRequest } from './request.ts';
import { uplinkHeights } from '../workloads/uplink.ts';

/** The height of a side's footer, which says what a client can do there and, if there is room, why. */
export const sideFooterHeights = { roomy: 116, compact: 72, tight: 72 };
/** The height of a zone's footer, which forecasts its loss and, if there is room, gives the reason. */
export const zoneFooterHeights = { roomy: 66, compact: 30, tight: 0 };

const verticalMargin = 4;
const minRowGap = 9;
const noFrame = { headerHeight: 0, footerHeight: 0 };

/** Returns the range of the channel's height. Each row beside it needs room for a label of two lines. */
function getChannelHeights({ rowCount, isDirect, density }: Arrangement): { min: number; max: number } {
  const max = rowCount === 2 ? 250 : 130;
  if (isDirect) return { min: rowCount === 2 ? 48 : 0, max };
  if (density === 'tight') return { min: 30, max };
  return { min: rowCount === 2 ? 100 : 60, max };
}

/** Returns the heights of everything above and below the rows. */
function measureSurroundings(request: LayoutRequest, { form, rowCount, density }: Arrangement) {
  const { groups = [], busCount = 0 } = request;
  const [hasSides, hasZones] = [request.partition?.kind === 'sides', groups.length > 0];
  const sideFrame = hasSides ? { headerHeight: 38, footerHeight: sideFooterHeights[density] } : noFrame;
  // In a partition, the results of the sides replace the forecasts of the zones.
  const zoneFrame = hasZones ? { headerHeight: 36, footerHeight: hasSides ? 0 : zoneFooterHeights[density] } : noFrame;
  const hasRoomForPorts = form === 'card' || (form === 'small' && density === 'roomy');
  const drawsPorts = request.hasPorts === true && hasRoomForPorts && rowCount <= 2;
  const portHeight = drawsPorts ? 30 : 0;
  const outerHeight = portHeight + busCount * busPitch;
  const padding = density === 'roomy' ? 16 : 8;
  const framePadding = hasSides || hasZones ? padding : 0;
  const belowZones = sideFrame.footerHeight + (hasSides && hasZones ? 8 : 0);
  return {
    sideFrame,
    zoneFrame,
    portHeight,
    belowZones,
    above: sideFrame.headerHeight + zoneFrame.headerHeight + (rowCount === 2 ? outerHeight + framePadding / 2 : 0),
    below: outerHeight + framePadding + zoneFrame.footerHeight + belowZones,
  };
}

/** Returns the height that a node needs for its instances. */
function getAddedHeight({ hasUplink }: LayoutRequest, { form, density }: Arrangement): number {
  if (hasUplink !== true || !isCardForm(form)) return 0;
  if (form === 'card') return addedHeights.card;
  return density === 'roomy' ? addedHeights.smallWithFooter : addedHeights.small;
}

/** Lays out the nodes in one arrangement, spread over the screen. Returns null if it does not fit. */
export function arrangeInRows(request: LayoutRequest, arrangement: Arrangement, screen: BoxSize): CanvasLayout | null {
  const { form, rowCount, isDirect } = arrangement;
  const { sideFrame, zoneFrame, portHeight, belowZones, above, below } = measureSurroundings(request, arrangement);
  const addedHeight = getAddedHeight(request, arrangement);
  const nodeHeight = sizeByForm[form].height + addedHeight;
  const uplinkRange = request.hasUplink === true ? uplinkHeights : { min: 0, max: 0 };
  const channelRange = getChannelHeights(arrangement);
  const lowerRange = request.lowerLayerHeight ?? { min: 0, max: 0 };
  const rowGapCount = rowCount > 2 ? rowCount - 1 : 0;
  const rowsHeight = rowCount * nodeHeight + rowGapCount * minRowGap;
  const minBandsHeight = channelRange.min + lowerRange.min + uplinkRange.min;
  let spareHeight = screen.height - 2 * verticalMargin - above - below - rowsHeight - minBandsHeight;
  const columns = spareHeight < 0 ? null : planColumns(request, arrangement, screen.width);
  if (columns === null || Math.max(0, ...columns.places.map(({ row }) => row)) !== rowCount - 1) return null;

  const takeSpare = (wanted: number, share: number): number => {
    const taken = Math.floor(Math.min(wanted, spareHeight * share));
    spareHeight -= taken;
    return taken;
  };
  // A tight channel needs the spare height more, for the labels of broken links.
  const uplinkShare = arrangement.density === 'tight' ? 0.2 : 0.8;
  const uplinkHeight = uplinkRange.min + takeSpare(uplinkRange.max - uplinkRange.min, uplinkShare);
  const lowerHeight = lowerRange.min + takeSpare(lowerRange.max - lowerRange.min, 0.5);
  const rowGap = minRowGap + Math.floor(takeSpare(rowGapCount * 24, 0.7) / Math.max(1, rowGapCount));
  const lowerGap = lowerHeight === 0 ? 0 : takeSpare(24, 0.15);
  const channelHeight = channelRange.min + takeSpare(channelRange.max - channelRange.min, 0.9);
  const top = verticalMargin + Math.floor(spareHeight / 2);
  const channelTop = top + above + (rowCount === 2 ? nodeHeight : 0);
  const channel = { top: channelTop, bottom: channelTop + channelHeight };
  const rowCentresY =
    rowCount === 2
      ? [channel.top - nodeHeight / 2, channel.bottom + nodeHeight / 2]
      : Array.from({ length: rowCount }, (_, row) => channel.bottom + nodeHeight / 2 + row * (nodeHeight + rowGap));
  const bottom = Math.max(...rowCentresY) + nodeHeight / 2 + below;
  const lowerLayer = {
    left: sideMargin,
    right: screen.width - sideMargin,
    top: bottom + lowerGap + 8,
    bottom: bottom + lowerGap + lowerHeight,
  };
  return {
    shape: isDirect ? 'direct' : 'rows',
    baseForm: form,
    nodeSize: { width: columns.nodeWidth, height: nodeHeight },
    addedHeight,
    positions: new Map(columns.places.map(({ node, x, row }) => [node, { x, y: rowCentresY[row] ?? 0 }])),
    rowCentresY,
    channel,
    blocks: columns.blocks.map((block) => ({
      ...block,
      ...(block.group === null ? noFrame : zoneFrame),
      top: top + sideFrame.headerHeight,
      bottom: bottom - belowZones,
    })),
    sides: columns.sides.map((side) => ({ ...side, ...sideFrame, top, bottom })),
    portHeight,
    lowerLayer: lowerHeight === 0 ? null : lowerLayer,
    uplinkArea: uplinkHeight === 0 ? null : { ...lowerLayer, top: bottom, bottom: bottom + uplinkHeight },
    bounds: { left: 0, top: 0, right: screen.width, bottom: screen.height },
  };
}
