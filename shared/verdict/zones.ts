import { groupNodes, type NodeGroup } from '../model/zones.ts';
import { formatList } from '../text/sentences.ts';
import { listWriteRequirements } from './can-write.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';
import { listObstacles, type WriteObstacle, type WriteRequirement } from './write-requirements.ts';

/** What would happen if all nodes of a zone or host failed at once. */
export interface GroupForecast extends NodeGroup {
  /** Whether none of its nodes runs, so that it is lost already. */
  readonly isDown: boolean;
  /** Why clients could not write without it. Empty if they could. */
  readonly obstacles: readonly WriteObstacle[];
}

/** Forecasts the loss of each zone, or of each host, by the same requirements as the loss of a node. */
export const forecastGroupLosses = (
  lab: VerdictInput,
  key: 'zone' | 'host',
  requirements: readonly WriteRequirement[] = listWriteRequirements(lab),
): readonly GroupForecast[] =>
  groupNodes(lab.nodes, key).map((group) => ({
    ...group,
    isDown: lab.nodes.every((node) => node[key] !== group.name || node.state !== 'running'),
    obstacles: listObstacles(requirements, group.nodes),
  }));

const isExpendable = ({ obstacles }: GroupForecast) => obstacles.length === 0;
const listNames = (groups: readonly NodeGroup[]) => groups.map(({ name }) => name);

/** What the headline says about zones or, in a lab without zones, about hosts. */
export interface GroupMargin extends Pick<Verdict, 'expendableZones' | 'zoneLimit'> {
  /** The text that follows `Can lose any 1 node`, e.g. `, but not east`. Empty for a lab on a single machine. */
  readonly suffix: string;
}

/** Returns which zones or hosts a lab can lose. */
export function getGroupMargin(lab: VerdictInput, requirements: readonly WriteRequirement[]): GroupMargin {
  const zones = forecastGroupLosses(lab, 'zone', requirements).filter(({ isDown }) => !isDown);
  if (zones.length === 0) return { suffix: describeHostMargin(forecastGroupLosses(lab, 'host', requirements)) };
  const expendableZones = listNames(zones.filter(isExpendable));
  const needed = listNames(zones.filter((zone) => !isExpendable(zone)));
  if (needed.length === 0) return { suffix: ' or any 1 zone', expendableZones };
  const zoneLimit =
    needed.length > 2 && expendableZones.length === 0 ? 'but no zone' : `but not ${formatList(needed, 'or')}`;
  return { suffix: `, ${zoneLimit}`, expendableZones, zoneLimit };
}

function describeHostMargin(hosts: readonly GroupForecast[]): string {
  if (hosts.length < 2) return '';
  const expendable = listNames(hosts.filter(isExpendable)).toSorted();
  if (expendable.length === 0) return ', but no host';
  return expendable.length === hosts.length ? ' or any 1 host' : `, or host ${formatList(expendable, 'or')}`;
}
