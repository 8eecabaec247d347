import type { LabView } from '../../../../shared/model/lab.ts';
import type { LogicalPortView, LogicalView } from '../../../../shared/model/logical-view.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { formatCountWithNoun } from '../../../lib/format.ts';
import { networkWords } from '../../network/words.ts';
import type { CanvasLayout, WorldPoint } from '../layout.ts';

/** Whether the lab has a logical network, described by OVN's Northbound database. */
export const hasLogicalNetwork = (view: LabView): boolean =>
  // Exclude labs from recipe folders (which have a `recipeVersion`), because their databases can have any id, including
  // `nb`.
  view.request.recipeVersion === undefined && view.databases.some(({ id }) => id === 'nb');

/**
 * A pill (a rounded label) below a node on the canvas. It shows one workload port, or the number of ports if they do
 * not fit.
 */
export interface PortPillModel {
  readonly key: string;
  readonly name: string;
  /** The port's address, or what is wrong with it. */
  readonly detail: string;
  readonly centre: WorldPoint;
  /** Whether the port is down or its node is not running. */
  readonly isDown: boolean;
  /** The SVG path of the line from its node. */
  readonly connectorPath: string;
}

/**
 * Below the nodes, the canvas draws the arcs of the tunnels, then the ports, then a one-line summary of the logical
 * network. These are the distances from the bottom of the arcs to the centres of the latter two, in world units.
 */
const offsetBelowArcs = { ports: 24, summary: 56 };

/**
 * The height of the ports and the summary together, in world units. It is constant, so that a change of the logical
 * network never moves the nodes.
 */
export const logicalLayerHeight = offsetBelowArcs.summary + 14;

/** Ports are only drawn if all nodes are in one row, so that each port is under its node. */
const canDrawPorts = (layout: CanvasLayout): boolean =>
  layout.rowCentresY.length <= 1 && (layout.baseForm === 'card' || layout.baseForm === 'small');

/**
 * Returns the y coordinate of the summary. Ports do not scale with the zoom, so the summary stays at least one line of
 * text below them.
 * @param scale world units per CSS pixel
 */
export const getLogicalSummaryY = (arcsBottomY: number, scale: number): number =>
  arcsBottomY + Math.max(offsetBelowArcs.summary, offsetBelowArcs.ports + 22 * scale);

/** The layout of the nodes under which the ports are drawn. */
export interface PortLayoutContext {
  readonly layout: CanvasLayout;
  readonly positions: ReadonlyMap<string, WorldPoint>;
  /** The y coordinate at which the tunnel arcs below the nodes end. */
  readonly arcsBottomY: number;
  isRunning(node: string): boolean;
}

/**
 * Builds the pills for the workload ports of each node, on any switch. A port on a node that is not running is shown as
 * down, because OVN keeps it bound and still reports it as up.
 */
export function buildPortPills(
  { layout, positions, arcsBottomY, isRunning }: PortLayoutContext,
  logical: LogicalView,
): readonly PortPillModel[] {
  if (!canDrawPorts(layout)) return [];
  const downText = networkWords.states['node-down'];
  const maxPills = layout.baseForm === 'card' ? 2 : 1;
  const y = arcsBottomY + offsetBelowArcs.ports;
  return [...positions].flatMap(([node, nodeCentre]) => {
    // In OVN, the port of a workload has an empty type.
    const nodePorts = logical.ports.filter((port) => port.node === node && port.type === '');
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
    return pills.map((pill, index): PortPillModel => {
      // The pills are centred below their node.
      const x = nodeCentre.x + (index - (pills.length - 1) / 2) * getPortPillPitch(layout);
      return { ...pill, key: `${node} ${index}`, centre: { x, y }, connectorPath: `M${x} ${nodeCentre.y}V${y}` };
    });
  });
}

/** Returns the distance between two ports of a node, in world units. */
export const getPortPillPitch = ({ baseForm, pitch }: CanvasLayout): number =>
  Math.min(180, pitch.width / (baseForm === 'card' ? 2 : 1));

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
