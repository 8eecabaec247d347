import type { DatabaseView } from '../model/database.ts';
import type { LabEvent } from '../model/event.ts';
import type { Millis } from '../model/observed.ts';
import { hasTrait, type Warning } from '../model/warning.ts';
import { formatList } from '../text/sentences.ts';
import { getRolePhrases } from '../verdict/role-phrases.ts';
import { getTally } from '../verdict/quorum.ts';
import { findOnsetEvent, findOnsetTime, getEventTime } from './onset.ts';
import { formatWarningTitle, getFirstSentence, summariseWarning } from './warning-text.ts';
import type { IncidentFault, FaultInput } from './incident-fault.ts';
import { groupBy } from './group-by.ts';

/** Groups the warnings about one node into one fault, e.g. a full disk that each of its databases reports. */
export function buildWarningFaults(
  warnings: readonly Warning[],
  { databases }: FaultInput,
  events: readonly LabEvent[],
): readonly IncidentFault[] {
  const getKey = ({ node, code }: Warning) => `warning ${node ?? code}`;
  return groupBy(warnings, getKey).map((causes): IncidentFault => {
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
      at: causes.some((one) => hasTrait(one, 'server-down')) ? findServerLossTime(first, events) : null,
      warnings: causes,
      ...(code === 'database/split' && database !== undefined && describeSplit(database, events)),
    };
  });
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
  const databaseEvents = events.filter(({ actor_id }) => actor_id === database.id);
  const event = findOnsetEvent(databaseEvents, 'split', ['active', 'none-active']);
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
