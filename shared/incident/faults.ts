import { buildLinkOverview, summariseLinkOverview } from '../links/overview.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabEvent } from '../model/event.ts';
import { findFencer, findFencing } from '../model/fencing.ts';
import type { LabView } from '../model/lab.ts';
import type { NodeView } from '../model/node.ts';
import type { Millis } from '../model/observed.ts';
import { isCutFrom } from '../model/replica.ts';
import type { Warning } from '../model/warning.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { listZones } from '../model/zones.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { formatList, plural } from '../text/sentences.ts';
import { getRolePhrases } from '../verdict/role-phrases.ts';
import { isLinkSymptom } from '../verdict/link-warnings.ts';
import { getTally } from '../verdict/quorum.ts';
import { formatNodesOrZones, listWholeZones } from './node-names.ts';
import { findOnsetTime, getEventTime, dropRepeatedLinkEvents } from './onset.ts';
import { formatWarningTitle, getFirstSentence, summariseWarning } from './warning-text.ts';
import { isAboutInterruption } from '../verdict/interruption.ts';
import { findNodeWork, isWorkNotice } from '../model/node-work.ts';
import { isChangedByOtherProcess } from '../verdict/other-process.ts';
import { traceRootCauses } from '../verdict/root-causes.ts';
import {
  explainsAbsence,
  isClientWarning,
  isLayoutWarning,
  isOutageWarning,
  isServerDownWarning,
} from '../verdict/warning-kinds.ts';

/**
 * A root cause of an incident: something that is wrong with a lab, and does not follow from anything else that is
 * known. Quorate may have caused it, or anybody else.
 */
export interface IncidentFault {
  /** Identifies the fault for as long as it lasts. */
  readonly key: string;
  readonly kind: 'node' | 'links' | 'warning';
  /** The affected nodes. Empty for links, and for a whole database. */
  readonly nodes: readonly string[];
  /** What is wrong now, e.g. `node-1 is down`. */
  readonly stateText: string;
  /**
   * What happened, e.g. `node-1 was killed`. For a fault that only a warning shows, this is usually the same as
   * `stateText`.
   */
  readonly eventText: string;
  /** Null if its beginning was not observed. */
  readonly at: Millis | null;
  /** The warnings that report the fault itself. */
  readonly warnings: readonly Warning[];
  /** The node that has turned the fault's node off by fencing it. */
  readonly fencer?: string;
}

/** The faults of a lab, and the warnings that follow from them. */
export interface FaultAnalysis {
  /** Oldest first. A fault's number is its position, counted from 1. */
  readonly faults: readonly IncidentFault[];
  readonly explainedWarnings: readonly Warning[];
  /** The informational warnings, and, beside a fault, those that only say how the lab was built. */
  readonly notes: readonly Warning[];
  /** The warning about an interruption, such as sleep or a restart of the engine, which is no fault. Null if none. */
  readonly notice: Warning | null;
}

type FaultInput = Pick<LabView, 'nodes' | 'networks' | 'databases' | 'warnings' | 'saving' | 'at'>;

/** Whether any fault can cause this warning, e.g. a lost quorum. */
export const isEffectWarning = (warning: Warning): boolean =>
  isOutageWarning(warning) || isClientWarning(warning) || isLayoutWarning(warning);

/** The codes of the warnings that explain the fault of a node: why it is down, or why no failover follows. */
const nodeFaultCodes: readonly WarningCode[] = ['node/out-of-memory', 'fencing/failed', 'fencing/pending'];

/** The number of characters that fit in a title. */
const maxStateLength = 44;

/** If more nodes than this are down, those in the same state are grouped into one fault. */
const maxUngroupedNodes = 3;

/** The nodes of a zone fail as one if they do so within this time. A clean stop of each can take seconds. */
const zoneFaultMs = 30_000;

/** The engine reports the exit of a fenced node up to this long before the cluster reports the fencing. */
const fencingReportMs = 10_000;

/** Orders things by their time, and those without one last. Two of those give NaN, which `|| 0` turns into a tie. */
export const compareByTime = (a: { readonly at: Millis | null }, b: { readonly at: Millis | null }): number =>
  (a.at ?? Infinity) - (b.at ?? Infinity) || 0;

/**
 * Derives a lab's faults: the nodes that are down, the faulty links, and the other root causes among its warnings
 * (`traceRootCauses`). Quorate's own work, an interruption and the placement of voters in zones are no faults.
 * @param events the lab's events, oldest first. They supply the times of faults, and show which primary of a split
 *   brain is the new one
 */
export function analyseFaults(view: FaultInput, events: readonly LabEvent[]): FaultAnalysis {
  const notice = view.warnings.find(isAboutInterruption) ?? null;
  const excusedNodes = new Set([...(notice?.stoppedNodes ?? []), ...(findNodeWork(view)?.nodes ?? [])]);
  const isOwnWork = (warning: Warning) => isWorkNotice(warning) || isChangedByOtherProcess({ warnings: [warning] });
  const lab = {
    ...view,
    nodes: view.nodes.filter(({ name }) => !excusedNodes.has(name)),
    warnings: view.warnings.filter(
      (warning) => warning !== notice && !isOwnWork(warning) && warning.code !== 'database/one-domain',
    ),
  };
  // A snapshot pauses the nodes, which is no fault. So while one is being saved, use the nodes' earlier states.
  const nodes = lab.saving === undefined ? lab.nodes : (lab.saving.before?.nodes ?? []);
  const pastEvents = events.filter((event) => getEventTime(event) <= lab.at);
  const faultsOfNodes = buildNodeFaults(nodes, lab.warnings, pastEvents).map((fault) => withFencer(fault, lab));
  const faultsOfLinks = buildLinkFaults(view, pastEvents);
  // During a partition, a fencing is the cluster's reaction to it.
  const isPartitioned = lab.warnings.some(({ code }) => code === 'link/cut');
  const nodeAndLinkFaults = [
    ...faultsOfNodes.filter((fault) => !isPartitioned || !mayBeFencing(fault, lab)),
    ...faultsOfLinks,
  ];
  const downNodes = faultsOfNodes.flatMap((fault) => fault.nodes);
  // `node/away` only repeats that a node is down.
  const unassignedWarnings = lab.warnings.filter(
    (warning) => warning.code !== 'node/away' && !nodeAndLinkFaults.some(({ warnings }) => warnings.includes(warning)),
  );
  const consequences = traceRootCauses({ ...lab, nodes });
  const isExplained = (warning: Warning) =>
    consequences.has(warning) ||
    isFailoverPastCut(warning, lab) ||
    (explainsAbsence(warning) && downNodes.includes(warning.node ?? ''));
  const hasRealFault =
    nodeAndLinkFaults.length > 0 ||
    unassignedWarnings.some((one) => one.informational !== true && !isLayoutWarning(one));
  const isNote = (warning: Warning) => warning.informational === true || (hasRealFault && isLayoutWarning(warning));
  const otherWarnings = unassignedWarnings.filter((warning) => !isNote(warning));
  const rootWarnings = otherWarnings.filter((warning) => !isExplained(warning));
  return {
    faults: [...nodeAndLinkFaults, ...buildWarningFaults(rootWarnings, lab, pastEvents)].toSorted(compareByTime),
    explainedWarnings: otherWarnings.filter(isExplained),
    notes: unassignedWarnings.filter(isNote),
    notice,
  };
}

/**
 * Whether a split is the reaction of a failover manager to a primary that it cannot reach. Without a manager, somebody
 * has promoted a standby, which is a fault of its own.
 */
function isFailoverPastCut({ code, database: id }: Warning, { databases }: FaultInput): boolean {
  const database = databases.find((one) => one.id === id);
  if (code !== 'database/split' || database?.promotedBy === undefined) return false;
  const { leaders } = getTally(database);
  return database.replicas.some(
    (replica) =>
      leaders.includes(replica.node) && (replica.cut === true || leaders.some((other) => isCutFrom(replica, other))),
  );
}

/** Whether a fault is a fencing, or has only symptoms and effects, so it may be left over from another fault. */
export const isAftermath = ({ kind, warnings, fencer }: IncidentFault): boolean =>
  fencer !== undefined ||
  (kind === 'warning' && warnings.every((one) => isRecovering(one) || isLinkSymptom(one) || isEffectWarning(one)));

const isRecovering = ({ recoversFrom }: Warning) => recoversFrom !== undefined;

/**
 * Describes what is wrong with a member, as a state (`is paused`) and as an event (`was paused`). Returns null if
 * nothing is wrong, or if the node is not a member.
 * @param nodeCount the number of nodes that the phrases are about, for singular or plural
 */
function describeNodeFault(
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
function buildNodeFaults(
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
        warnings: warnings.filter(({ code, node }) => nodeFaultCodes.includes(code) && names.includes(node ?? '')),
      },
    ];
  });
}

/** Names the node that has fenced the node of a fault, if one has. */
function withFencer(fault: IncidentFault, lab: FaultInput): IncidentFault {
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
function mayBeFencing({ fencer, nodes }: IncidentFault, lab: FaultInput): boolean {
  const hasJustExited = ({ name, state, ended, since }: NodeView) =>
    nodes.includes(name) &&
    state === 'stopped' &&
    ended?.startsWith('exit code') === true &&
    lab.at - (since ?? 0) < fencingReportMs;
  return fencer !== undefined || (findFencing(lab) !== undefined && lab.nodes.some(hasJustExited));
}

/** Returns when a node was last cut, or null if the events do not show that. */
function findCutTime(node: string, events: readonly LabEvent[]): Millis | null {
  const cut = events.findLast(
    ({ type, action, actor_name }) => type === 'node' && action === 'cut' && actor_name === node,
  );
  return cut === undefined ? null : getEventTime(cut);
}

/** Builds a fault for each warning about links. All of these faults are dated by the last change of links. */
function buildLinkFaults(lab: FaultInput, events: readonly LabEvent[]): readonly IncidentFault[] {
  const warnings = lab.warnings.filter(({ code }) => code === 'link/cut' || code === 'link/slow');
  if (warnings.length === 0) return [];
  const change = dropRepeatedLinkEvents(events).findLast(({ type, action }) => type === 'link' && action === 'change');
  const hasOneCutWarning = warnings.filter(({ code }) => code === 'link/cut').length === 1;
  const cutTopology = hasOneCutWarning ? describeCutTopology(lab) : null;
  return warnings.map((warning, index) => {
    const isCut = warning.code === 'link/cut';
    const message = warning.message.replace(/\.$/, '');
    const shortState = isCut ? 'Links are cut' : 'Links are degraded';
    const [smallerSide] = (isCut ? findTwoSides(lab) : null) ?? [];
    return {
      key: `links ${index}`,
      kind: 'links',
      nodes: [],
      stateText: describeCutOff(smallerSide, lab) ?? (message.length < maxStateLength ? message : shortState),
      eventText: (isCut ? cutTopology : null) ?? message,
      at: findOnsetTime(change, events),
      warnings: [warning],
    };
  });
}

/** Returns the sides of a partition into two, the smaller first. Null if the lab has no cuts, or any others. */
export function findTwoSides(lab: Pick<LabView, 'nodes' | 'networks'>): readonly (readonly string[])[] | null {
  const { sides, otherFaults } = buildLinkOverview(lab);
  if (sides?.groups.length !== 2 || otherFaults.some(({ loss }) => loss === 100)) return null;
  const isComplete = sides.bridges.length + sides.limitedToNetworks.length === 0;
  return isComplete ? sides.groups.toSorted((a, b) => a.length - b.length) : null;
}

function describeCutOff(side: readonly string[] | undefined, { nodes }: FaultInput): string | null {
  if (side === undefined) return null;
  return `${formatNodesOrZones(side, nodes)} ${plural(listWholeZones(side, nodes).length || side.length, 'is', 'are')} cut off`;
}

/**
 * Names the topology of a ring or a complex partition, which a list of cuts would not convey. Null for two plain sides,
 * and for single links.
 */
function describeCutTopology(lab: FaultInput): string | null {
  const overview = buildLinkOverview(lab);
  const { sides, ring, otherFaults } = overview;
  if (ring !== undefined) return `Links were cut to a ring of ${ring.length} nodes`;
  if (sides === null) return null;
  const hasOtherCuts = otherFaults.some(({ loss }) => loss === 100);
  const isComplex = sides.groups.length > 2 || sides.bridges.length > 0;
  return isComplex && !hasOtherCuts ? summariseLinkOverview({ ...overview, otherFaults: [] }) : null;
}

/**
 * Groups the warnings about one node into one fault, e.g. a full disk that each of its databases reports. All nodes
 * that only recover from an earlier fault are one fault together.
 */
function buildWarningFaults(
  warnings: readonly Warning[],
  { databases }: FaultInput,
  events: readonly LabEvent[],
): readonly IncidentFault[] {
  const getKey = ({ node, code }: Warning) => `warning ${node ?? code}`;
  const groups = groupBy(warnings, getKey);
  const recoveries = groups.filter((group) => group.every(isRecovering));
  const faults = groups
    .filter((group) => !recoveries.includes(group))
    .map((causes): IncidentFault => {
      const [first] = causes;
      const { node, code } = first;
      const database = databases.find(({ id }) => id === first.database);
      const summary = summariseWarning(first, databases);
      return {
        key: getKey(first),
        kind: 'warning',
        nodes: node === undefined ? [] : [node],
        stateText: summary ?? formatWarningTitle(first),
        eventText: summary ?? getFirstSentence(first),
        at: causes.some(isServerDownWarning) ? findServerLossTime(first, events) : null,
        warnings: causes,
        ...(code === 'database/split' && database !== undefined && describeSplit(database, events)),
      };
    });
  return recoveries.length === 0 ? faults : [...faults, buildRecoveryFault(recoveries.flat())];
}

/** Builds the one fault of all nodes that recover. It has no time, since it is only the rest of an earlier fault. */
function buildRecoveryFault(warnings: readonly Warning[]): IncidentFault {
  const nodes = [...new Set(warnings.flatMap(({ node }) => node ?? []))].toSorted((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  const state = warnings.every(({ recoversFrom }) => recoversFrom === 'start')
    ? `${plural(nodes.length, 'is', 'are')} starting`
    : `${plural(nodes.length, 'has', 'have')} not recovered yet`;
  const text = `${formatNodeList(nodes)} ${state}`;
  return { key: 'recovery', kind: 'warning', nodes, stateText: text, eventText: text, at: null, warnings };
}

/** Returns when the server of a warning stopped responding, or null if the present recording does not show that. */
function findServerLossTime({ node, database }: Warning, events: readonly LabEvent[]): Millis | null {
  const change = events.findLast(
    ({ type, action, actor_id, attributes }) =>
      type === 'recorder' ||
      (action === 'server' &&
        attributes['node'] === node &&
        actor_id === (database ?? actor_id) &&
        [attributes['was'], attributes['is']].includes('responding')),
  );
  return change?.attributes['was'] === 'responding' ? getEventTime(change) : null;
}

/** Says which node became the second primary of a split brain, and when, if the events show that. */
function describeSplit(database: DatabaseView, events: readonly LabEvent[]): Pick<IncidentFault, 'eventText' | 'at'> {
  const { leaders } = getTally(database);
  const phrases = getRolePhrases(database);
  const event = events.findLast(({ action, actor_id }) => action === 'split' && actor_id === database.id);
  // The attribute `was` lists the leaders before the event.
  const earlierLeaders = event?.attributes['was']?.split(', ') ?? [];
  const newLeaders = leaders.filter((node) => !earlierLeaders.includes(node));
  if (newLeaders.length !== 1 || leaders.length !== 2)
    return { eventText: phrases.formatActiveNodes(leaders), at: null };
  return {
    eventText: `${formatList(newLeaders)} became a second ${phrases.activeNoun}`,
    at: findOnsetTime(event, events),
  };
}

function groupBy<T>(items: readonly T[], getKey: (one: T) => string): readonly (readonly [T, ...T[]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const key = getKey(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return [...groups.values()];
}

/** Summarises all faults in one line. */
export function formatFaultsTitle(faults: readonly IncidentFault[], nodes: readonly NodeView[]): string {
  const [first, second] = faults;
  if (first === undefined) return '';
  if (second === undefined) return first.stateText;
  const names = faults.flatMap((fault) => fault.nodes);
  const [state, otherState] = new Set(
    nodes.filter(({ name }) => names.includes(name)).map((node) => describeNodeFault(node, names.length)?.stateText),
  );
  const haveOneState = faults.every(({ kind }) => kind === 'node') && state !== undefined && otherState === undefined;
  return haveOneState ? `${formatNodeList(names)} ${state}` : `${faults.length} faults at once`;
}
