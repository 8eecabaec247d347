import { settling, timeOf as time } from '../../../shared/incident/beginnings.ts';
import type { Fault } from '../../../shared/incident/faults.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { labWords } from '../words.ts';
import type { Mark } from './axis.ts';
import { partsOfSnapshotRuns, snapshotWords } from './snapshot-runs.ts';

const words = labWords.recorder;

/** Milliseconds. A node that responds again within this time gets one label for both. */
const briefly = 10_000;

const bad = new Set(['die', 'stop', 'kill', 'pause', 'cut', 'destroy', 'silent', 'no-leader', 'none-active', 'split']);

/** The label of an event. Null for events that the lanes already show. */
function eventWords(event: LabEvent): string | null {
  const { type, action, actor_name: name, attributes } = event;
  if (type === 'node') return words.nodeDid(name, words.node[action] ?? action);
  if (type === 'member') {
    if (action === 'added') return words.joined(name);
    if (action === 'removed') return words.left(name);
    return words.nodeDid(name, attributes['is'] ?? action);
  }
  if (type === 'link') return action === 'heal' ? labWords.links.healed : name;
  if (type === 'terminal') return words.entered(name, shortened(attributes['command'] ?? ''));
  if (type === 'run' && action === 'step') return null;
  const ofSnapshot = type === 'run' ? snapshotWords(event) : null;
  if (ofSnapshot !== null) return ofSnapshot;
  if (type === 'run' && 'refused' in attributes) return words.runDid(name, words.refused);
  if (type === 'run') return action === 'end' ? words.runDid(name, attributes['state'] ?? words.ended) : name;
  return null;
}

/** The beginning of a command. The list at the cursor has all of it. */
const shortened = (command: string): string => (command.length > 24 ? `${command.slice(0, 23)}…` : command);

/** An event as a sentence, for the list at the cursor. @param databases for the words of their products */
export function eventSentence(event: LabEvent, databases: readonly Pick<DatabaseView, 'id' | 'traits'>[] = []): string {
  const { type, action, actor_name: name, attributes } = event;
  const of = (key: string): string => attributes[key] ?? '';
  const term = of('term') === '' ? '' : words.sentenceTerm(of('term'));
  if (type === 'recorder') return words.observing[action] ?? action;
  if (type === 'terminal') return words.entered(name, of('command'));
  if (type === 'database' && action === 'leader') return words.leads(name, of('node'), term);
  if (type === 'database' && action === 'split') return words.splits(name, of('nodes'));
  const database = type === 'database' ? databases.find(({ id }) => id === event.actor_id) : undefined;
  if (database !== undefined && action === 'active') return `${name}: ${copyWords(database).areActive([of('node')])}`;
  if (database !== undefined && action === 'none-active') return words.leaderless(name, copyWords(database).none, term);
  if (type === 'database' && action === 'active') return words.isActive(name, of('node'));
  const state = action === 'quorum' ? words.quorum : words.nobody[action];
  if (type === 'database' && state !== undefined) return words.leaderless(name, state, term);
  if (type === 'database') return words.change(name, of('node'), action, of('was'), attributes['is'] ?? of('term'));
  if (type === 'entity' && action === 'on') return words.isOn(name, of('is'));
  if (type === 'run' && action === 'step') return words.runDid(name, attributes['title'] ?? of('step'));
  return eventWords(event) ?? words.nodeDid(name, action);
}

/**
 * The labels on the axis. The engine reports the end of a node as several events (`kill`, `die`, sometimes `stop`). Of
 * those within a second only the first gets a label, or the cause if the node stopped responding before. A normal stop
 * also begins with `kill`, followed by `stop`. What a snapshot or a restore does to the nodes gets no label, only the
 * run itself, at its end.
 */
export function marksOf(events: readonly LabEvent[]): readonly Mark[] {
  const marks: Mark[] = [];
  const ended = new Map<string, { readonly at: number; readonly index: number; readonly isSilence: boolean }>();
  const parts = partsOfSnapshotRuns(events, together);
  let links: { readonly at: number; readonly index: number } | null = null;
  for (const [index, event] of events.entries()) {
    if (parts.has(event)) continue;
    const label = isStop(events, index) ? words.nodeDid(event.actor_name, words.stopped) : eventWords(event);
    if (label === null) continue;
    const at = time(event);
    const silence = event.type === 'node' && event.action === 'answers' ? ended.get(event.actor_name) : undefined;
    // Two labels would not fit, and the red one would stay alone.
    if (silence?.isSilence === true && at - silence.at < briefly) {
      marks[silence.index] = {
        at: silence.at,
        words: words.wasSilent(event.actor_name, at - silence.at),
        danger: false,
      };
      ended.delete(event.actor_name);
      continue;
    }
    if (event.type === 'node' && ['kill', 'die', 'stop', 'pause', 'cut', 'silent'].includes(event.action)) {
      const before = ended.get(event.actor_name);
      const isSilence = event.action === 'silent';
      // On a busy machine, the silence of a node is noticed seconds after its cause.
      if (before !== undefined && at - before.at < (isSilence && !before.isSilence ? briefly : 1000)) {
        if (!before.isSilence || isSilence) continue;
        marks[before.index] = { at: before.at, words: label, danger: true };
        ended.set(event.actor_name, { ...before, isSilence });
        continue;
      }
      ended.set(event.actor_name, { at, index: marks.length, isSilence });
    }
    if (event.type === 'node' && ['start', 'unpause', 'restore'].includes(event.action)) ended.delete(event.actor_name);
    if (event.type === 'link') {
      // The nodes change one after the other, and only the result gets a label.
      const place: number = links !== null && at - links.at < settling ? links.index : marks.length;
      const danger = event.action !== 'heal';
      marks[place] = { at: danger ? (marks[place]?.at ?? at) : at, words: label, danger };
      links = { at, index: place };
      continue;
    }
    marks.push({ at, words: label, danger: bad.has(event.action) });
  }
  return marks;
}

/** Gives each fault's number to the red label at its time that names its node. */
export function numbered(
  marks: readonly Mark[],
  faults: readonly Pick<Fault, 'kind' | 'at' | 'nodes'>[],
): readonly Mark[] {
  const own = faults.map(({ kind, at, nodes }) =>
    marks.findLast(
      (mark) =>
        mark.danger &&
        at !== null &&
        Math.abs(mark.at - at) < settling &&
        (kind === 'links' || nodes.some((node) => mark.words.startsWith(`${node} `))),
    ),
  );
  return marks.map((mark) => (own.includes(mark) ? { ...mark, number: own.indexOf(mark) + 1 } : mark));
}

function isStop(events: readonly LabEvent[], index: number): boolean {
  const event = events[index];
  if (event?.type !== 'node' || event.action !== 'kill') return false;
  const end = events
    .slice(index + 1)
    .find((later) => later.actor_name === event.actor_name && ['stop', 'start', 'kill'].includes(later.action));
  return end?.action === 'stop';
}

/**
 * Milliseconds within which events count as one step, e.g. `kill`, `die` and `silent` of one node. Within this time
 * after an event of the engine there is also a view that shows it.
 */
export const together = 400;

/** The time of the previous or next step; null if there is none. @param from null for live */
export function stepEvent(events: readonly LabEvent[], from: number | null, way: -1 | 1): number | null {
  const steps: number[] = [];
  for (const event of events) {
    const last = steps.at(-1);
    if (event.type === 'recorder' || (last !== undefined && time(event) - last < together)) continue;
    steps.push(time(event));
  }
  if (way === -1) return steps.filter((at) => from === null || at < from).at(-1) ?? from;
  return from === null ? null : (steps.find((at) => at > from) ?? null);
}

/** The events within `reach` milliseconds of a time, or the last one before it. */
export function eventsAt(events: readonly LabEvent[], at: number, reach: number): readonly LabEvent[] {
  const near = events.filter((event) => Math.abs(time(event) - at) <= reach);
  if (near.length > 0) return near;
  const before = events.filter((event) => time(event) <= at).at(-1);
  return before === undefined ? [] : [before];
}
