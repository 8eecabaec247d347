import { isCardForm } from '../form.ts';
import { getOutwardDirection, type CanvasLayout } from '../layout.ts';
import type { WorldPoint } from '../rects.ts';
import type { OrthogonalPath } from '../paths.ts';
import type { LinkBundle } from './bundles.ts';
import type { DrawnLink } from './drawn-links.ts';

/** Which of the equally wide fields on a card belongs to the drawn database. */
export interface FieldSlot {
  readonly index: number;
  readonly count: number;
}

/** The distance between a counted arrow's tip and the nodes below it, in world units. */
export const bracketHeight = 12;
/** The height beside a row that is kept free of lanes, for labels. */
const labelBandHeight = 40;
const origin = { x: 0, y: 0 };

/** Plans the path of each arrow for nodes in their default positions. An arrow without a source is a short stub. */
export function planArrowPaths(
  bundles: readonly LinkBundle[],
  layout: CanvasLayout,
  field: FieldSlot,
): readonly OrthogonalPath[] {
  const links = bundles.map(({ link }) => link);
  const getCentre = (node: string | null) => layout.positions.get(node ?? '') ?? origin;
  const isStraight = ({ from, to }: DrawnLink) =>
    layout.rowCentresY.length === 2 && getCentre(from).x === getCentre(to).x;
  // Links that have the same source and look alike share a *trunk*.
  const getTrunkKey = (link: DrawnLink) => [link.from, link.state, link.synchronous, isStraight(link)].join();
  const leadsLeft = links.every(({ from, to }) => getCentre(to).x <= getCentre(from).x);
  // Trunks are ordered from left to right. Those of a cascade leave their node on the side that has no label, and a
  // straight one stays out of the way of those that turn.
  const getRank = (link: DrawnLink) => {
    if (links.some(({ to }) => to === link.from)) return 0;
    if (isStraight(link)) return leadsLeft ? 4 : 1;
    return link.synchronous ? 3 : 2;
  };
  const trunks = [...new Set(links.toSorted((a, b) => getRank(a) - getRank(b)).map(getTrunkKey))];
  // Trunks that turn the same way do not cross if the inner one takes the nearer lane.
  const turn = links.reduce(
    (sum, { from, to }) => sum + (getCentre(to).x - getCentre(from).x) * getOutwardDirection(layout, getCentre(from)),
    0,
  );
  return bundles.map(({ link, block }) => {
    const [from, to] = [getCentre(link.from), getCentre(link.to)];
    if (layout.shape === 'direct' && link.from !== null) {
      const isSecondOfTwoWays = from.x > to.x && links.some((one) => one.from === link.to && one.to === link.from);
      return planDirectPath(from, to, layout, isSecondOfTwoWays ? 10 : 0);
    }
    const trunk = trunks.indexOf(getTrunkKey(link));
    const offsetX = getPortOffset(layout, field, trunk, trunks.length);
    const laneY = getLaneY(layout, turn < 0 ? trunks.length - 1 - trunk : trunk, trunks.length);
    const tip =
      block === null
        ? getPort(layout, to, offsetX)
        : { x: Math.round((block.left + block.right) / 2) + 8 * trunk, y: layout.channel.bottom - bracketHeight };
    if (link.from === null) return [{ x: tip.x, y: tip.y - 38 * getOutwardDirection(layout, to) }, tip];
    const exit = planExit(layout, from, offsetX);
    const { x } = exit.at(-1) ?? origin;
    return x === tip.x ? [...exit, tip] : [...exit, { x, y: laneY }, { x: tip.x, y: laneY }, tip];
  });
}

/** Joins two nodes of a pair or a triangle. Lines meet the side of a card at its name, which is no database's field. */
function planDirectPath(from: WorldPoint, to: WorldPoint, layout: CanvasLayout, shift: number): OrthogonalPath {
  if (from.y > to.y) return planDirectPath(to, from, layout, shift).toReversed();
  const { width, height } = layout.nodeSize;
  const direction = Math.sign(to.x - from.x);
  const y = from.y - height / 2 + Math.min(18, height / 2) + shift;
  const start = { x: from.x + (direction * width) / 2, y };
  if (from.y === to.y) return [start, { x: to.x - (direction * width) / 2, y }];
  const x = to.x - direction * shift;
  return [start, { x, y }, { x, y: to.y - height / 2 }];
}

/** Returns where a trunk meets its nodes, measured from their centres: in line with the drawn database's field. */
function getPortOffset({ nodeSize, baseForm }: CanvasLayout, field: FieldSlot, trunk: number, trunkCount: number) {
  const isCard = isCardForm(baseForm);
  const fieldWidth = nodeSize.width / (isCard ? Math.max(2, field.count) : 2);
  const inset = Math.min(24, fieldWidth / 4);
  const step = Math.min(22, (fieldWidth - inset) / trunkCount);
  return Math.round((isCard ? field.index * fieldWidth : 0) - nodeSize.width / 2 + inset + trunk * step);
}

const getPort = (layout: CanvasLayout, centre: WorldPoint, offsetX: number): WorldPoint => ({
  x: centre.x + offsetX,
  y: centre.y - (getOutwardDirection(layout, centre) * layout.nodeSize.height) / 2,
});

/** Returns the first points of an arrow. A node behind another row reaches the channel between two columns. */
function planExit(layout: CanvasLayout, centre: WorldPoint, offsetX: number): OrthogonalPath {
  const { rowCentresY, nodeSize } = layout;
  if (rowCentresY.length <= 2 || centre.y === rowCentresY[0]) return [getPort(layout, centre, offsetX)];
  const left = centre.x - nodeSize.width / 2;
  return [left, left - 6].map((x) => ({ x, y: centre.y }));
}

/** Returns the height at which a trunk runs along the channel. */
function getLaneY({ channel, rowCentresY }: CanvasLayout, lane: number, laneCount: number): number {
  const hasRowAbove = rowCentresY.length === 2;
  const band = Math.min(labelBandHeight, (channel.bottom - channel.top - 14) / (hasRowAbove ? 2 : 1));
  const [top, bottom] = [channel.top + (hasRowAbove ? band : 2), channel.bottom - band];
  const step = Math.min(22, (bottom - top) / laneCount);
  return Math.round((top + bottom) / 2 + (lane - (laneCount - 1) / 2) * step);
}
