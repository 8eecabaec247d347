import type { LabEvent } from '../model/event.ts';
import type { NodeView } from '../model/node.ts';
import type { Millis } from '../model/observed.ts';
import { isCutFrom } from '../model/replica.ts';
import { hasTrait, listSubjects, type Warning } from '../model/warning.ts';
import { formatNodeList } from '../text/link-summary.ts';
import { plural } from '../text/sentences.ts';
import { isLinkSymptom } from '../verdict/link-warnings.ts';
import { getTally } from '../verdict/quorum.ts';
import { getEventTime } from './onset.ts';
import { isAboutInterruption } from '../verdict/interruption.ts';
import { findNodeWork, isWorkNotice } from '../model/node-work.ts';
import { traceRootCauses } from '../verdict/root-causes.ts';
import type { IncidentFault, FaultInput } from './incident-fault.ts';
import { buildWarningFaults } from './warning-faults.ts';
import { describeNodeFault, buildNodeFaults, withFencer, mayBeFencing } from './node-faults.ts';
import { buildLinkFaults } from './link-faults.ts';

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

/** Orders things by their time, and those without one last. Two of those give NaN, which `|| 0` turns into a tie. */
export const compareByTime = (a: { readonly at: Millis | null }, b: { readonly at: Millis | null }): number =>
  (a.at ?? Infinity) - (b.at ?? Infinity) || 0;

/**
 * Derives a lab's faults: the nodes that are down, the faulty links, and the other root causes among its warnings
 * (`traceRootCauses`). Quorate's own work, an interruption, a node that is catching up and the placement of voters in
 * zones are no faults.
 * @param events the lab's events, oldest first. They supply the times of faults, and show which primary of a split
 *   brain is the new one
 */
export function analyseFaults(view: FaultInput, events: readonly LabEvent[]): FaultAnalysis {
  const notice = view.warnings.find(isAboutInterruption) ?? null;
  const excusedNodes = new Set([...(notice?.stoppedNodes ?? []), ...(findNodeWork(view)?.nodes ?? [])]);
  const isOwnWork = (warning: Warning) => isWorkNotice(warning) || hasTrait(warning, 'other-process');
  // The card with the steps tells a mistake in forming the cluster.
  const isAboutJoin = ({ code, followsFrom }: Warning) => (followsFrom?.code ?? code).startsWith('join/');
  const lab = {
    ...view,
    nodes: view.nodes.filter(({ name }) => !excusedNodes.has(name)),
    warnings: view.warnings.filter(
      (warning) =>
        warning !== notice && !isOwnWork(warning) && !isAboutJoin(warning) && warning.code !== 'database/one-domain',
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
    warning.recoversFrom !== undefined ||
    isFailoverPastCut(warning, lab) ||
    (hasTrait(warning, 'absence') && downNodes.includes(warning.node ?? ''));
  const hasRealFault =
    nodeAndLinkFaults.length > 0 ||
    unassignedWarnings.some((one) => one.informational !== true && !hasTrait(one, 'layout'));
  const isNote = (warning: Warning) => warning.informational === true || (hasRealFault && hasTrait(warning, 'layout'));
  const otherWarnings = unassignedWarnings.filter((warning) => !isNote(warning));
  const rootWarnings = otherWarnings.filter((warning) => !isExplained(warning));
  // Whatever else is wrong with a node that is down belongs to its fault, e.g. that its data is out of date.
  const isAbout = (names: readonly string[]) => (warning: Warning) => names.includes(warning.node ?? '');
  const isAboutDownNode = isAbout(nodeAndLinkFaults.flatMap((fault) => fault.nodes));
  return {
    faults: [
      ...nodeAndLinkFaults.map((fault) => ({
        ...fault,
        warnings: [...fault.warnings, ...rootWarnings.filter(isAbout(fault.nodes))],
      })),
      ...buildWarningFaults(
        rootWarnings.filter((one) => !isAboutDownNode(one)),
        lab,
        pastEvents,
      ),
    ].toSorted(compareByTime),
    explainedWarnings: otherWarnings.filter(isExplained),
    notes: unassignedWarnings.filter(isNote),
    notice,
  };
}

/**
 * Whether a split is the reaction of a failover manager to a primary that it cannot reach. Without a manager, somebody
 * has promoted a standby, which is a fault of its own.
 */
function isFailoverPastCut(warning: Warning, { databases }: FaultInput): boolean {
  const database = databases.find((one) => one.id === warning.database);
  if (database === undefined) return false;
  const isManagedSplit = warning.code === 'database/split' && database.promotedBy !== undefined;
  if (!isManagedSplit && !hasTrait(warning, 'duplicate')) return false;
  const holders = isManagedSplit ? getTally(database).leaders : listSubjects(warning);
  return database.replicas.some(
    (replica) =>
      holders.includes(replica.node) && (replica.cut === true || holders.some((other) => isCutFrom(replica, other))),
  );
}

/** Whether a fault is a fencing, or has only symptoms and effects, so it may be left over from another fault. */
export const isAftermath = ({ kind, warnings, fencer }: IncidentFault): boolean =>
  fencer !== undefined ||
  (kind === 'warning' && warnings.every((one) => isLinkSymptom(one) || hasTrait(one, 'effect')));

/** Summarises faults that have ended in one line, which claims nothing about the present. */
export function formatPastFaultsTitle([first, ...others]: readonly IncidentFault[]): string {
  if (first === undefined) return '';
  const subject = first.nodes.length === 0 ? 'The lab' : formatNodeList(first.nodes);
  const text = first.kind === 'warning' ? `${subject} had a fault` : (first.pastText ?? first.eventText);
  return others.length === 0
    ? text
    : `${text}, and ${others.length} more ${plural(others.length, 'fault', 'faults')} followed`;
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
