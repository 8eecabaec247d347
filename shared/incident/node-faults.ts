import type { LabEvent } from '../model/event.ts';
import { findFencer, findFencing } from '../model/fencing.ts';
import type { NodeView } from '../model/node.ts';
import type { Millis } from '../model/observed.ts';
import { hasTrait, type Warning } from '../model/warning.ts';
import { listZones } from '../model/zones.ts';
import { plural } from '../text/sentences.ts';
import { formatNodesOrZones, listWholeZones } from './node-names.ts';
import { findOnsetEvent, getEventTime } from './onset.ts';
import type { IncidentFault, FaultInput } from './incident-fault.ts';
import { groupBy } from './group-by.ts';

/** If more nodes than this are down, those in the same state are grouped into one fault. */
const maxUngroupedNodes = 3;

/** The nodes of a zone fail as one if they do so within this time. A clean stop of each can take seconds. */
const zoneFaultMs = 30_000;

/** The engine reports the exit of a fenced node up to this long before the cluster reports the fencing. */
const fencingReportMs = 10_000;

/**
 * Describes what is wrong with a member, as a state (`is paused`) and as an event (`was paused`). Returns null if
 * nothing is wrong, or if the node is not a member.
 * @param nodeCount the number of nodes that the phrases are about, for singular or plural
 */
export function describeNodeFault(
  { state, cut, outside: isNonMember, ended }: NodeView,
  nodeCount = 1,
): Pick<IncidentFault, 'stateText' | 'eventText'> | null {
  const [is, was] = [plural(nodeCount, 'is', 'are'), plural(nodeCount, 'was', 'were')];
  if (isNonMember === true) return null;
  if (state === 'paused') return { stateText: `${is} paused`, eventText: `${was} paused` };
  if (state === 'running' && cut) return { stateText: `${is} disconnected`, eventText: `${was} disconnected` };
  if (state !== 'stopped') return null;
  let happened = 'ended';
  if (ended === 'killed' || ended === 'stopped') happened = `${was} ${ended}`;
  else if (ended === 'out of memory') happened = 'ran out of memory';
  return { stateText: `${is} down`, eventText: happened };
}

/**
 * Builds a fault for each member that is stopped, paused or cut. A zone that has failed as a whole is one fault, and
 * many other members are grouped by what happened.
 */
export function buildNodeFaults(
  nodes: readonly NodeView[],
  warnings: readonly Warning[],
  events: readonly LabEvent[],
): readonly IncidentFault[] {
  const downNodes = nodes.filter((node) => describeNodeFault(node) !== null);
  // A faulty node that is running is cut.
  const findFaultTime = ({ name, state, since }: NodeView) => (state === 'running' ? findCutTime(name, events) : since);
  const failedZones = listZones(nodes).filter((zone) => {
    const members = downNodes.filter(({ name }) => zone.nodes.includes(name));
    const times = members.flatMap((node) => findFaultTime(node) ?? []);
    const haveOneState = new Set(members.map(({ state }) => state)).size === 1;
    return (
      members.length === zone.nodes.length && haveOneState && Math.max(...times) - Math.min(...times) <= zoneFaultMs
    );
  });
  const groups = groupBy(downNodes, (node) => {
    if (failedZones.some(({ name }) => name === node.zone)) return `zone ${node.zone ?? ''}`;
    return downNodes.length > maxUngroupedNodes ? (describeNodeFault(node)?.eventText ?? '') : node.name;
  });
  return groups.flatMap(([first, ...others]): readonly IncidentFault[] => {
    const names = [first, ...others].map(({ name }) => name);
    const description = describeNodeFault(first, listWholeZones(names, nodes).length || names.length);
    const subject = formatNodesOrZones(names, nodes);
    const times = [first, ...others].flatMap((node) => findFaultTime(node) ?? []);
    if (description === null) return [];
    return [
      {
        key: `node ${first.name}`,
        kind: 'node',
        nodes: names,
        stateText: `${subject} ${description.stateText}`,
        eventText: `${subject} ${description.eventText}`,
        at: times.length === 0 ? null : Math.min(...times),
        warnings: warnings.filter((one) => hasTrait(one, 'node-fault') && names.includes(one.node ?? '')),
      },
    ];
  });
}

/** Names the node that has fenced the node of a fault, if one has. */
export function withFencer(fault: IncidentFault, lab: FaultInput): IncidentFault {
  const [node, otherNode] = fault.nodes;
  const fencer = node === undefined || otherNode !== undefined ? undefined : findFencer(lab, node);
  if (fencer === undefined) return fault;
  return {
    ...fault,
    fencer,
    stateText: `${node} is fenced by ${fencer}`,
    eventText: `${node} was fenced by ${fencer}`,
  };
}

/** Whether a fault is a fencing, or an exit so recent that the cluster may still report it as one. */
export function mayBeFencing({ fencer, nodes }: IncidentFault, lab: FaultInput): boolean {
  const hasJustExited = ({ name, state, ended, since }: NodeView) =>
    nodes.includes(name) &&
    state === 'stopped' &&
    ended?.startsWith('exit code') === true &&
    lab.at - (since ?? 0) < fencingReportMs;
  return fencer !== undefined || (findFencing(lab) !== undefined && lab.nodes.some(hasJustExited));
}

/** Returns when a node was cut, or null if the events do not show that. */
function findCutTime(node: string, events: readonly LabEvent[]): Millis | null {
  const nodeEvents = events.filter(({ type, actor_name }) => type === 'node' && actor_name === node);
  const cut = findOnsetEvent(nodeEvents, 'cut', ['restore']);
  return cut === undefined ? null : getEventTime(cut);
}
