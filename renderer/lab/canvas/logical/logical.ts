import type { LabView } from '../../../../shared/model/lab.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { count } from '../../../lib/format.ts';
import { networkWords } from '../../network/words.ts';
import type { Layout, Point } from '../layout.ts';

/** Whether the lab has a logical network, described by OVN's Northbound database. */
export const hasLogical = (view: LabView): boolean =>
  // The databases of a recipe folder can have any id.
  view.request.recipeVersion === undefined && view.databases.some(({ id }) => id === 'nb');

/** One workload port below its node, or several. */
export interface PortPill {
  readonly key: string;
  readonly name: string;
  /** The address, or what is wrong. */
  readonly detail: string;
  readonly place: Point;
  /** It has no connection. */
  readonly isOff: boolean;
  /** The line from its node. */
  readonly path: string;
}

/** Distances from the arcs to the middle of the ports and of the summary, in world units. */
const drop = { ports: 24, summary: 56 };

/**
 * Height of the logical layer below the arcs, in world units. It is the same for every network, so that no network
 * changes the nodes' layout.
 */
export const logicalHeight = drop.summary + 14;

/** Ports are only drawn if all nodes are in one row, so that each port is under its node. */
const drawsPorts = (layout: Layout): boolean =>
  layout.rows.length <= 1 && (layout.base === 'card' || layout.base === 'small');

/**
 * Ports keep their size on the screen, so the summary stays a line below them at any zoom.
 * @param floor where the arcs end
 * @param scale world units per CSS pixel
 */
export const summaryAt = (floor: number, scale: number): number =>
  floor + Math.max(drop.summary, drop.ports + 22 * scale);

/** The nodes that the ports are drawn under. */
export interface Ground {
  readonly layout: Layout;
  readonly places: ReadonlyMap<string, Point>;
  readonly floor: number;
  runs(node: string): boolean;
}

/**
 * The workload ports of each node, of whichever switch. OVN keeps a port bound to a dead node, and still calls it up.
 */
export function portPills({ layout, places, floor, runs }: Ground, logical: LogicalView): readonly PortPill[] {
  if (!drawsPorts(layout)) return [];
  const down = networkWords.states['node-down'];
  const room = layout.base === 'card' ? 2 : 1;
  const y = floor + drop.ports;
  return [...places].flatMap(([node, at]) => {
    const own = logical.ports.filter((port) => port.node === node && port.type === '');
    const isOff = (port: LogicalPortView) => port.up === false || !runs(node);
    const off = own.filter(isOff).length;
    const pills =
      own.length > room
        ? [{ name: count(own.length, 'port'), detail: off === 0 ? '' : `${off} ${down}`, isOff: off > 0 }]
        : own.map((port) => ({
            name: port.alias ?? port.name,
            detail: isOff(port) ? down : ipOf(port.addresses),
            isOff: isOff(port),
          }));
    return pills.map((pill, index): PortPill => {
      const x = at.x + (index - (pills.length - 1) / 2) * pillPitch(layout);
      return { ...pill, key: `${node} ${index}`, place: { x, y }, path: `M${x} ${at.y}V${y}` };
    });
  });
}

/** Distance between two ports of a node, in world units. */
export const pillPitch = ({ base, pitch }: Layout): number => Math.min(180, pitch.width / (base === 'card' ? 2 : 1));

/** E.g. `2 switches: ls0, web · 1 router: edge`. Names are left out if they do not fit into `room` characters. */
export function summaryOf({ switches, routers }: LogicalView, room: number): string {
  const kinds = [
    [switches, networkWords.switches],
    [routers, networkWords.routers],
  ] as const;
  const withNames = (most: number) =>
    kinds
      .filter(([all]) => all.length > 0)
      .map(([all, counted]) => {
        const names = all
          .flatMap(({ name, alias = name }) => alias || [])
          .toSorted(compareNames)
          .slice(0, most);
        const list = [...names, ...(names.length < all.length ? ['…'] : [])].join(', ');
        return names.length === 0 ? counted(all.length) : `${counted(all.length)}: ${list}`;
      })
      .join(' · ');
  return [8, 7, 6, 5, 4, 3, 2, 1].map(withNames).find((text) => text.length <= room) ?? withNames(0);
}

/**
 * The first IPv4 address in OVN's address lists, e.g. `10.0.0.1` in `00:00:00:00:00:01 10.0.0.1`. Empty if there is
 * none.
 */
export function ipOf(addresses: readonly string[]): string {
  return /(?:^|\s)(\d+\.\d+\.\d+\.\d+)(?:\/\d+)?(?:\s|$)/.exec(addresses.join(' '))?.[1] ?? '';
}
