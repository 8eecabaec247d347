import { changeSettleMs, getEventTime } from '../../../shared/incident/onset.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { Millis } from '../../../shared/model/observed.ts';

// The values of `LabEvent.action` that start a fault, and those that end one. `change` and `heal` are about links,
// `die` is a node's exit, and `restore` reconnects a cut node.
const faultActions = ['change', 'die', 'pause', 'cut', 'no-leader', 'none-active', 'no-quorum', 'split'];
const repairActions = ['heal', 'start', 'unpause', 'restore', 'destroy', 'leader', 'active', 'quorum'];
/** The faults that no cluster brings about by itself. */
const injectedActions = ['change', 'pause', 'cut'];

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
 * Returns when the current unhealthy period began, or Infinity if the lab has no fault now. It replays the events, and
 * tracks the *open* faults: those that have started and were not repaired yet. A period begins with a fault that starts
 * while no other is open.
 */
export function findIncidentStart(events: readonly LabEvent[]): Millis {
  const openFaults = new Set<string>();
  let startedAt = Infinity;
  let repairedAt = -Infinity;
  let lastSignalled: string | null = null;
  for (const event of events) {
    const { type, action } = event;
    // The flight recorder has stopped or started observing, so repairs may have been missed. Faults of links and
    // databases that remain are reported again after such a gap, so they are forgotten here.
    if (type === 'recorder') {
      for (const key of openFaults) if (!isNodeFaultKey(key)) openFaults.delete(key);
    }
    if (type !== 'node' && type !== 'link' && type !== 'database') continue;
    if (action === 'kill' || action === 'start') lastSignalled = action === 'kill' ? event.actor_name : null;
    const key = getFaultKey(event);
    if (repairActions.includes(action) && openFaults.has(key)) {
      openFaults.delete(key);
      repairedAt = getEventTime(event);
    }
    // Destroying a node also ends its cut.
    if (action === 'destroy') openFaults.delete(buildFaultKey(event, { isAboutCut: true }));
    if (!faultActions.includes(action)) continue;
    // A fault shortly after a repair belongs to the same period if the repair may have caused it, e.g. a split brain
    // after starting an old primary.
    const isInjected = injectedActions.includes(action) || lastSignalled === event.actor_name;
    const mayFollowFromRepair = !isInjected && getEventTime(event) - repairedAt < changeSettleMs;
    if (openFaults.size === 0 && !mayFollowFromRepair) startedAt = getEventTime(event);
    openFaults.add(key);
  }
  return openFaults.size === 0 ? Infinity : startedAt;
}
