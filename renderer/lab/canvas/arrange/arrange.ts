import { isCardForm, listAllowedForms, type BoxSize, type NodeForm } from '../form.ts';
import type { CanvasLayout } from '../layout.ts';
import type { Arrangement, LayoutRequest } from './request.ts';
import { arrangeInRing } from './ring.ts';
import { arrangeInRows } from './rows.ts';

/**
 * Arranges the nodes by side, zone and name, so that they fill the screen with as much detail as it allows. If space is
 * short, it gives up, in this order: the large cards, the lower layer, the small cards, the nodes' names, the frames of
 * zones, and the picture of a partition. Only then is the layout larger than the screen. Tiles get the lower layer back
 * if it fits.
 */
export function arrangeNodes(request: LayoutRequest, screen: BoxSize): CanvasLayout {
  const { partition = null, groups = [] } = request;
  const layout =
    partition?.kind === 'ring' ? arrangeInRing(partition, screen, request.hasUplink) : findFittingRows(request, screen);
  if (layout !== null) return layout;
  if (groups.length > 0) return arrangeNodes({ ...request, groups: [] }, screen);
  if (partition !== null) return arrangeNodes({ ...request, partition: null }, screen);
  return arrangeNodes(request, { width: screen.width + 96, height: screen.height + 24 });
}

function findFittingRows(request: LayoutRequest, screen: BoxSize): CanvasLayout | null {
  const forms = listAllowedForms(request.nodes.length);
  // Two rows leave each zone more width for its forecast.
  const hasZones = (request.groups?.length ?? 0) > 0;
  // In a single row, each node has a straight line to the uplink.
  const isPreferred = ({ form, rowCount }: Arrangement) =>
    request.hasUplink === true ? rowCount === 1 : hasZones && isCardForm(form) && rowCount === 2;
  const findLayout = (variant: LayoutRequest, allowedForms: readonly NodeForm[]) => {
    const arrangements = allowedForms.flatMap((form) => listArrangements(variant, form));
    for (const arrangement of arrangements.sort((a, b) => Number(isPreferred(b)) - Number(isPreferred(a)))) {
      const layout = arrangeInRows(variant, arrangement, screen);
      if (layout !== null) return layout;
    }
    return null;
  };
  if (request.partition) return findLayout({ ...request, lowerLayerHeight: null, hasPorts: false }, forms);
  const withoutLowerLayer = { ...request, lowerLayerHeight: null };
  const cardForms = forms.filter(isCardForm);
  return (
    findLayout(request, cardForms) ??
    findLayout(withoutLowerLayer, cardForms) ??
    findLayout(
      request,
      forms.filter((form) => form === 'tile'),
    ) ??
    findLayout(withoutLowerLayer, forms)
  );
}

/** Up to this number of nodes, tiles with an arrow each say more than a grid of cards with a counted arrow. */
const maxNodesInTwoRows = 12;

/** Lists the arrangements of one form, best first. */
function listArrangements(
  { nodes, groups = [], partition, hasUplink }: LayoutRequest,
  form: NodeForm,
): readonly Arrangement[] {
  const count = nodes.length;
  const canBeDirect = count <= 3 && groups.length === 0 && !partition && form !== 'cell';
  const direct: Arrangement = { form, rowCount: count === 3 ? 2 : 1, isDirect: true, density: 'roomy' };
  const idealRowCount = Math.sqrt(count / 1.5);
  const gridRowCounts = Array.from({ length: Math.max(0, count - 2) }, (_, index) => index + 3).sort(
    (a, b) => Math.abs(a - idealRowCount) - Math.abs(b - idealRowCount),
  );
  const rowCounts = [2, 1, ...(isCardForm(form) && count <= maxNodesInTwoRows ? [] : gridRowCounts)];
  const build = (rowCount: number, density: Arrangement['density']) => ({ form, rowCount, isDirect: false, density });
  // The forecasts of zones are worth more than the details on a card.
  const allowsTight =
    !isCardForm(form) || (form === 'small' && groups.length === 0 && (count <= 3 || hasUplink === true));
  // What a node's loss would stop is only on a large card, or on a small one with room.
  const allowsTightRow = form === 'card' && hasUplink === true && groups.length === 0 && !partition;
  return [
    ...(canBeDirect ? [direct] : []),
    ...rowCounts.flatMap((rowCount) => [build(rowCount, 'roomy'), build(rowCount, 'compact')]),
    ...(allowsTight ? rowCounts.map((rowCount) => build(rowCount, 'tight')) : []),
    ...(allowsTightRow ? [build(1, 'tight')] : []),
  ];
}
