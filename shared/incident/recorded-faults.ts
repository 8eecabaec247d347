import { findFencer } from '../model/fencing.ts';
import type { StoredIncident } from '../model/incident.ts';
import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import { isAftermath } from './faults.ts';
import type { IncidentFault } from './incident-fault.ts';
import { changeSettleMs } from './onset.ts';

type RecordedFaults = StoredIncident['faults'];

const isStrictSubset = (some: readonly string[] = [], all: readonly string[] = []) =>
  some.length > 0 && some.length < all.length && some.every((node) => all.includes(node));

/**
 * Merges the current faults into those that an incident has recorded. An entry is identified by `happened`, which is
 * the fault's `eventText`, e.g. `node-1 was killed`.
 * @param effects the warnings that follow from the faults
 */
export function mergeFaults(
  earlierFaults: RecordedFaults,
  faults: readonly IncidentFault[],
  effects: readonly Warning[],
  now: Millis,
): RecordedFaults {
  const hadNodeOrLinkFault = earlierFaults.some(({ kind }) => kind !== 'warning');
  const hasNodeOrLinkFault = faults.some(({ kind }) => kind !== 'warning');
  // A recent entry for links or a warning is superseded if it is gone and a node or link fault is there instead. For
  // example, a server can report an unreachable peer just before the engine reports that the peer was killed.
  const isSuperseded = ({ kind, happened, at }: RecordedFaults[number]) =>
    kind !== 'node' &&
    hasNodeOrLinkFault &&
    now - at < changeSettleMs &&
    !faults.some((fault) => fault.eventText === happened);
  // The nodes of a zone go down, and come back, one after the other.
  const isPartOfGroup = (one: RecordedFaults[number]) =>
    one.kind === 'node' && faults.some(({ nodes, at }) => isStrictSubset(one.nodes, nodes) && one.at >= (at ?? 0));
  const recorded = earlierFaults.filter((one) => !isSuperseded(one) && !isPartOfGroup(one));
  // The aftermath of a recorded node or link fault gets no entry.
  const faultsToRecord = faults.filter((fault) => !hadNodeOrLinkFault || !isAftermath(fault));
  for (const fault of faultsToRecord) {
    const { kind, eventText, at, warnings, nodes } = fault;
    if (kind === 'node' && recorded.some((one) => isStrictSubset(nodes, one.nodes))) continue;
    // A quote is a log line that a warning cites. An entry keeps the first one that it gets.
    const quote = [...warnings, ...effects].find((one) => one.quote !== undefined)?.quote?.text ?? null;
    // The diagnosis of a node improves with time, e.g. from a server that is stopped to one that keeps crashing.
    const isEarlierDiagnosis = (one: RecordedFaults[number]) =>
      kind === 'warning' && one.kind === kind && nodes.length > 0 && one.nodes?.[0] === nodes[0];
    const index = recorded.findIndex((one) => one.happened === eventText || isEarlierDiagnosis(one));
    const existingEntry = recorded[index];
    if (existingEntry === undefined)
      recorded.push({ kind, happened: eventText, at: at ?? now, quote, nodes: [...nodes] });
    else
      recorded[index] = {
        ...existingEntry,
        happened: isAftermath(fault) ? existingEntry.happened : eventText,
        quote: existingEntry.quote ?? quote,
      };
  }
  return recorded;
}

/** Removes the exits that have turned out to be fencings after an earlier fault. The engine reports an exit first. */
export function dropFencedExits(recorded: RecordedFaults, lab: Pick<LabView, 'nodes' | 'databases'>): RecordedFaults {
  const fencedNodes = lab.nodes.filter(({ name }) => findFencer(lab, name) !== undefined);
  return recorded.filter(
    ({ nodes = [], at }, index) =>
      index === 0 || !fencedNodes.some(({ name, since }) => since === at && nodes.includes(name)),
  );
}
