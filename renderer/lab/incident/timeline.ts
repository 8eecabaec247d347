import { changeSettleMs, getEventTime, dropRepeatedLinkEvents } from '../../../shared/incident/onset.ts';
import type { IncidentFault } from '../../../shared/incident/faults.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { buildRecorderMarks, eventBurstMs } from '../recorder/marks.ts';
import { collectSnapshotEvents } from '../recorder/snapshot-runs.ts';
import { labWords } from '../words.ts';

/** A line under "What happened" in the incident card. */
export interface IncidentTimelineEntry {
  readonly text: string;
  readonly at: Millis | null;
  /** Null for a fault that is over, and for an event that is not a fault. */
  readonly faultNumber: number | null;
}

type Lab = Pick<LabView, 'databases' | 'at'>;

/** The maximum number of events shown besides the current faults. The flight recorder has all of them. */
const maxOtherEntries = 4;

// The values of `LabEvent.action` that start a fault, and those that end one. `change` and `heal` are about links,
// `die` is a node's exit, and `restore` reconnects a cut node.
const faultActions = ['change', 'die', 'pause', 'cut', 'no-leader', 'none-active', 'no-quorum', 'split'];
const repairActions = ['heal', 'start', 'unpause', 'restore', 'destroy', 'leader', 'active', 'quorum'];
const nodeActions = ['kill', 'stop', ...faultActions, ...repairActions];

/**
 * Builds the key of a node's or a database's fault, e.g. `node node-1 false`. The last word is `true` for a node's cut,
 * which needs a key of its own because a node can be cut and stopped independently.
 */
const buildFaultKey = ({ type, actor_name: name }: LabEvent, { isAboutCut }: { readonly isAboutCut: boolean }) =>
  `${type} ${name} ${isAboutCut}`;

/** Returns the key that pairs the start of a fault with its repair. All links share the key `link`. */
function getFaultKey(event: LabEvent): string {
  const isAboutCut = event.action === 'cut' || event.action === 'restore';
  return event.type === 'link' ? event.type : buildFaultKey(event, { isAboutCut });
}

const isNodeFaultKey = (key: string): boolean => key.startsWith('node ');

/**
 * Builds the incident card's timeline, oldest first. It has a numbered line for each current fault, and a few lines for
 * other events since the lab was last healthy: node events, link events and promotions.
 * Events after the displayed moment (`lab.at`) are ignored, and so are events caused by a snapshot.
 */
export function buildIncidentTimeline(
  lab: Lab,
  faults: readonly IncidentFault[],
  allEvents: readonly LabEvent[],
): readonly IncidentTimelineEntry[] {
  const snapshotEvents = collectSnapshotEvents(allEvents, eventBurstMs);
  const events = dropRepeatedLinkEvents(
    allEvents.filter((event) => getEventTime(event) <= lab.at && !snapshotEvents.has(event)),
  );
  // Start slightly earlier, because a kill is reported before its node's exit.
  const since = findIncidentStart(events) - eventBurstMs;
  const otherEntries = [
    ...listNodeEntries(events, faults),
    ...listLinkEntries(events, faults),
    ...listPromotions(events, lab),
  ]
    .filter(({ at }) => at >= since)
    .toSorted((a, b) => a.at - b.at)
    .slice(-maxOtherEntries);
  return [
    ...faults.map(({ eventText, at }, index) => ({ text: eventText, at, faultNumber: index + 1 })),
    ...otherEntries.map(({ label, at }) => ({ text: label, at, faultNumber: null })),
    // Lines without a time come last. Comparing two of them gives NaN, which `|| 0` turns into a tie.
  ].toSorted((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity) || 0);
}

/**
 * Returns when the current unhealthy period began, or Infinity if the lab has no fault now. It replays the events, and
 * tracks the *open* faults: those that have started and were not repaired yet. A period begins with a fault that starts
 * while no other is open.
 */
function findIncidentStart(events: readonly LabEvent[]): Millis {
  const openFaults = new Set<string>();
  let startedAt = Infinity;
  let repairedAt = -Infinity;
  for (const event of events) {
    const { type, action } = event;
    // The flight recorder has stopped or started observing, so repairs may have been missed. Faults of links and
    // databases that remain are reported again after such a gap, so they are forgotten here.
    if (type === 'recorder') {
      for (const key of openFaults) if (!isNodeFaultKey(key)) openFaults.delete(key);
    }
    if (type !== 'node' && type !== 'link' && type !== 'database') continue;
    const key = getFaultKey(event);
    if (repairActions.includes(action) && openFaults.has(key)) {
      openFaults.delete(key);
      repairedAt = getEventTime(event);
    }
    // Destroying a node also ends its cut.
    if (action === 'destroy') openFaults.delete(buildFaultKey(event, { isAboutCut: true }));
    if (!faultActions.includes(action)) continue;
    // A fault shortly after a repair belongs to the same period, because the repair may have caused it, e.g. a split
    // brain after starting an old primary.
    if (openFaults.size === 0 && getEventTime(event) - repairedAt >= changeSettleMs) startedAt = getEventTime(event);
    openFaults.add(key);
  }
  return openFaults.size === 0 ? Infinity : startedAt;
}

/**
 * Lists the events of nodes. For a node that is faulty now, the events after its last repair are left out, because its
 * current fault has its own line.
 */
function listNodeEntries(events: readonly LabEvent[], faults: readonly IncidentFault[]) {
  const nodeEvents = events.filter(({ type, action }) => type === 'node' && nodeActions.includes(action));
  const faultyNodes = faults.flatMap(({ kind, nodes }) => (kind === 'node' ? nodes : []));
  const lastRepairIndexByNode = new Map(
    nodeEvents.flatMap((event, index) => (repairActions.includes(event.action) ? [[event.actor_name, index]] : [])),
  );
  const isPartOfCurrentFault = (node: string, index: number) =>
    faultyNodes.includes(node) && index > (lastRepairIndexByNode.get(node) ?? -1);
  return buildRecorderMarks(nodeEvents.filter(({ actor_name: node }, index) => !isPartOfCurrentFault(node, index)));
}

/**
 * Lists the events of links. If links are still faulty, the last event is left out, because the current fault has its
 * own line.
 */
function listLinkEntries(events: readonly LabEvent[], faults: readonly IncidentFault[]) {
  const marks = buildRecorderMarks(events.filter(({ type }) => type === 'link'));
  return faults.some(({ kind }) => kind === 'links') ? marks.slice(0, -1) : marks;
}

/** Lists the promotions. Databases that moved to the same node at about the same time share one entry. */
function listPromotions(events: readonly LabEvent[], { databases }: Lab) {
  const promotions = databases.flatMap((database) => {
    // An `active` event says that a node has become the database's primary.
    const activations = events.filter(({ action, actor_id }) => action === 'active' && actor_id === database.id);
    return activations.flatMap((event, index) => {
      const node = event.attributes['node'] ?? '';
      // The first activation is not a promotion, and neither is one on the node that was already the primary.
      if (index === 0 || activations[index - 1]?.attributes['node'] === node) return [];
      return [
        { at: getEventTime(event), label: labWords.incident.nodeBecameRole(node, getRolePhrases(database).thePrimary) },
      ];
    });
  });
  // Of the promotions with the same text at about the same time, only the first remains.
  return promotions.filter((promotion) => {
    const firstSimilar = promotions.find(
      ({ at, label }) => label === promotion.label && Math.abs(at - promotion.at) < changeSettleMs,
    );
    return firstSimilar === promotion;
  });
}
