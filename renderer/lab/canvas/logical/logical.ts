import type { LabView } from '../../../../shared/model/lab.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { formatCountWithNoun } from '../../../lib/format.ts';
import { networkWords } from '../../network/words.ts';
import type { BoxSize } from '../form.ts';
import { getOutwardDirection, type PlacedNodes } from '../layout.ts';
import type { WorldPoint } from '../rects.ts';

/** Whether the lab has a logical network, described by OVN's Northbound database. */
export const hasLogicalNetwork = (view: LabView): boolean =>
  // Exclude labs from recipe folders (which have a `recipeVersion`), because their databases can have any id, including
  // `nb`.
  view.request.recipeVersion === undefined && view.databases.some(({ id }) => id === 'nb');

/**
 * A pill (a rounded label) at a node on the canvas. It shows one workload port, or the number of ports if they do
 * not fit.
 */
export interface PortPillModel {
  readonly key: string;
  readonly name: string;
  /** The port's address, or what is wrong with it. */
  readonly detail: string;
  readonly centre: WorldPoint;
  /** The largest size that the pill may have. */
  readonly size: BoxSize;
  /** Whether the port is down or its node is not running. */
  readonly isDown: boolean;
  /** The SVG path of the line from its node. */
  readonly connectorPath: string;
}

/** Whether a port belongs to a workload on some node. In OVN, such a port has an empty type. */
const isBoundWorkloadPort = ({ node, type }: LogicalPortView): boolean => node !== null && type === '';

const pillHeight = 22;
/** The width at each end of a card's edge that is left for the lines of networks. */
const cornerWidth = 16;

/**
 * Builds the pills for the workload ports of each node, on any switch. A port on a node that is not running is shown as
 * down, because OVN keeps it bound and still reports it as up.
 */
export function buildPortPills(
  { layout, positions }: PlacedNodes,
  logical: LogicalView,
  isRunning: (node: string) => boolean,
): readonly PortPillModel[] {
  if (layout.portHeight === 0) return [];
  const downText = networkWords.states['node-down'];
  const maxPills = layout.baseForm === 'card' ? 2 : 1;
  return [...positions].flatMap(([node, nodeCentre]) => {
    const nodePorts = logical.ports.filter((port) => port.node === node && isBoundWorkloadPort(port));
    const isDown = (port: LogicalPortView) => port.up === false || !isRunning(node);
    const downCount = nodePorts.filter(isDown).length;
    const pills =
      nodePorts.length > maxPills
        ? [
            {
              name: formatCountWithNoun(nodePorts.length, 'port'),
              detail: downCount === 0 ? '' : `${downCount} ${downText}`,
              isDown: downCount > 0,
            },
          ]
        : nodePorts.map((port) => ({
            name: port.alias ?? port.name,
            detail: isDown(port) ? downText : findFirstIpv4(port.addresses),
            isDown: isDown(port),
          }));
    const pitch = Math.min(180, (layout.nodeSize.width - 2 * cornerWidth) / pills.length);
    const size = { width: pitch - 4, height: pillHeight };
    const distance = layout.nodeSize.height / 2 + layout.portHeight - pillHeight / 2;
    const y = nodeCentre.y + getOutwardDirection(layout, nodeCentre) * distance;
    return pills.map((pill, index): PortPillModel => {
      const x = nodeCentre.x + (index - (pills.length - 1) / 2) * pitch;
      return { ...pill, key: `${node} ${index}`, centre: { x, y }, size, connectorPath: `M${x} ${nodeCentre.y}V${y}` };
    });
  });
}

/**
 * Summarises the logical network, e.g. `2 switches: ls0, web · 1 router: edge`. Names are dropped until the text fits
 * into `maxChars` characters.
 */
export function summariseLogicalNetwork({ switches, routers }: LogicalView, maxChars: number): string {
  const kinds = [
    [switches, networkWords.switches],
    [routers, networkWords.routers],
  ] as const;
  // Lists at most `maxNames` names of each kind. An object's alias takes precedence over its name.
  const formatWithNames = (maxNames: number) =>
    kinds
      .filter(([objects]) => objects.length > 0)
      .map(([objects, formatCount]) => {
        const names = objects
          .map(({ name, alias = name }) => alias)
          .filter((name) => name !== '')
          .toSorted(compareNames)
          .slice(0, maxNames);
        const list = [...names, ...(names.length < objects.length ? ['…'] : [])].join(', ');
        return names.length === 0 ? formatCount(objects.length) : `${formatCount(objects.length)}: ${list}`;
      })
      .join(' · ');
  const summariesLongestFirst = [8, 7, 6, 5, 4, 3, 2, 1].map(formatWithNames);
  return summariesLongestFirst.find((text) => text.length <= maxChars) ?? formatWithNames(0);
}

/**
 * Finds the first IPv4 address in OVN's address lists, e.g. `10.0.0.1` in `00:00:00:00:00:01 10.0.0.1`. Returns an
 * empty string if there is none.
 */
export function findFirstIpv4(addresses: readonly string[]): string {
  return /(?:^|\s)(\d+\.\d+\.\d+\.\d+)(?:\/\d+)?(?:\s|$)/.exec(addresses.join(' '))?.[1] ?? '';
}
