import { settling, timeOf, withoutRelinking } from '../../../shared/incident/beginnings.ts';
import type { Fault } from '../../../shared/incident/faults.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { marksOf, together } from '../recorder/marks.ts';
import { partsOfSnapshotRuns } from '../recorder/snapshot-runs.ts';
import { labWords } from '../words.ts';

/** A line of "What happened". */
export interface Happening {
  readonly text: string;
  readonly at: Millis | null;
  /** That of its fault. Null for what is over, or is no fault. */
  readonly number: number | null;
}

type Lab = Pick<LabView, 'databases' | 'at'>;

/** The recorder has all of them. */
const mostSteps = 4;

const breaking = ['change', 'die', 'pause', 'cut', 'no-leader', 'none-active', 'no-quorum', 'split'];
const mending = ['heal', 'start', 'unpause', 'restore', 'destroy', 'leader', 'active', 'quorum'];
const ofEngine = ['kill', 'stop', ...breaking, ...mending];

/** The faults of a lab, and between them what else has happened since it was last well. Oldest first. */
export function timelineOf(lab: Lab, faults: readonly Fault[], all: readonly LabEvent[]): readonly Happening[] {
  const parts = partsOfSnapshotRuns(all, together);
  const events = withoutRelinking(all.filter((event) => timeOf(event) <= lab.at && !parts.has(event)));
  // A kill is reported before the end of its node.
  const since = troubleSince(events) - together;
  const steps = [...nodeSteps(events, faults), ...linkSteps(events, faults), ...promotions(events, lab)]
    .filter(({ at }) => at >= since)
    .toSorted((a, b) => a.at - b.at)
    .slice(-mostSteps);
  return [
    ...faults.map(({ happened, at }, index) => ({ text: happened, at, number: index + 1 })),
    ...steps.map(({ words, at }) => ({ text: words, at, number: null })),
  ].toSorted((a, b) => (a.at ?? Infinity) - (b.at ?? Infinity) || 0);
}

/** Infinity if the events show nothing that is still wrong. */
function troubleSince(events: readonly LabEvent[]): Millis {
  const wrong = new Set<string>();
  let [since, wellAt] = [Infinity, -Infinity];
  for (const event of events) {
    const { type, action, actor_name: name } = event;
    // The first view after a gap reports all that is still wrong with links and databases.
    if (type === 'recorder') for (const key of wrong) if (!key.startsWith('node ')) wrong.delete(key);
    if (type !== 'node' && type !== 'link' && type !== 'database') continue;
    const key = type === 'link' ? type : `${type} ${name} ${action === 'cut' || action === 'restore'}`;
    if (mending.includes(action) && wrong.delete(key)) wellAt = timeOf(event);
    if (action === 'destroy') wrong.delete(`${type} ${name} true`);
    if (!breaking.includes(action)) continue;
    // What a repair has caused shows a moment after it, e.g. the split after the start of an old primary.
    if (wrong.size === 0 && timeOf(event) - wellAt >= settling) since = timeOf(event);
    wrong.add(key);
  }
  return wrong.size === 0 ? Infinity : since;
}

function nodeSteps(events: readonly LabEvent[], faults: readonly Fault[]) {
  const own = events.filter(({ type, action }) => type === 'node' && ofEngine.includes(action));
  const away = faults.flatMap(({ kind, nodes }) => (kind === 'node' ? nodes : []));
  const backAt = new Map(own.flatMap((one, index) => (mending.includes(one.action) ? [[one.actor_name, index]] : [])));
  return marksOf(
    own.filter(({ actor_name: name }, index) => !away.includes(name) || index <= (backAt.get(name) ?? -1)),
  );
}

function linkSteps(events: readonly LabEvent[], faults: readonly Fault[]) {
  const marks = marksOf(events.filter(({ type }) => type === 'link'));
  return faults.some(({ kind }) => kind === 'links') ? marks.slice(0, -1) : marks;
}

/** One for all databases that have moved to the same node at once. */
function promotions(events: readonly LabEvent[], { databases }: Lab) {
  const all = databases.flatMap((database) => {
    const own = events.filter(({ action, actor_id }) => action === 'active' && actor_id === database.id);
    return own.flatMap((event, index) => {
      const node = event.attributes['node'] ?? '';
      if (index === 0 || own[index - 1]?.attributes['node'] === node) return [];
      return [{ at: timeOf(event), words: labWords.incident.promoted(node, copyWords(database).theActive) }];
    });
  });
  return all.filter(
    (one) => all.find(({ at, words }) => words === one.words && Math.abs(at - one.at) < settling) === one,
  );
}
