import { findBlockingNote, type EngineHealth, type EngineNote } from '../../shared/model/engine.ts';
import type { MarkKind } from '../parts/kinds.ts';
import { formatMemorySize } from './format.ts';
import { words } from './words.ts';

/** The state of the container engine, as the top bar shows it in one line. */
export interface EngineStatus {
  readonly mark: MarkKind;
  readonly tone: 'plain' | 'danger' | 'dim';
  readonly title: string;
  /** The engine's cores and memory, or `''` if unknown. */
  readonly capacity: string;
}

/** The status to show while there is no connection to the backend. */
export const unknownEngineStatus: EngineStatus = {
  mark: 'todo',
  tone: 'dim',
  title: words.engine.unknown,
  capacity: '',
};

/** Builds the top bar's status from the engine's health. @param health null until the backend has sent it */
export function buildEngineStatus(health: EngineHealth | null): EngineStatus {
  if (health === null || health.state === 'looking')
    return { mark: 'run', tone: 'dim', title: words.engine.searching, capacity: '' };
  const engineName = getEngineDisplayName(health);
  if (findBlockingNote(health) !== undefined)
    return { mark: 'danger', tone: 'danger', title: words.engine.needsFix(engineName), capacity: '' };
  switch (health.state) {
    case 'ready':
      return {
        mark: 'ok',
        tone: 'plain',
        title: words.engine.ready(engineName, health.version ?? ''),
        capacity: words.engine.coresAndMemory(
          health.cores,
          health.memoryMiB === null ? null : formatMemorySize(health.memoryMiB),
        ),
      };
    case 'missing':
      return { mark: 'danger', tone: 'danger', title: words.engine.notFound, capacity: '' };
    case 'denied':
      return { mark: 'danger', tone: 'danger', title: words.engine.permissionDenied(engineName), capacity: '' };
    case 'stopped':
      return { mark: 'danger', tone: 'danger', title: words.engine.unresponsive(engineName), capacity: '' };
  }
}

/** Returns the engine's display name: `Docker`, `Podman`, or a general name if there is no engine. */
export function getEngineDisplayName(health: EngineHealth): string {
  if (health.engine === null) return words.engine.genericName;
  return health.engine.charAt(0).toUpperCase() + health.engine.slice(1);
}

/**
 * Builds the body of a notice about an unusable engine: the health message, and the sockets that were tried. It leaves
 * out a first sentence that repeats the title, and the sockets that the message already mentions.
 */
export function describeEngineProblem(
  { message, tried }: EngineHealth,
  title: string,
): Pick<EngineHealth, 'tried'> & { text: string } {
  const text = message.startsWith(`${title}. `) ? message.slice(title.length + 2) : message;
  // Each line describes one attempt, e.g. `/var/run/docker.sock: permission denied`.
  const getSocket = (line: string) => line.split(': ')[0] ?? line;
  return { text, tried: tried.filter((line) => !message.includes(line) && !message.includes(getSocket(line))) };
}

/** The notes about an engine that have the same fix. */
export type EngineNoteGroup = readonly [EngineNote, ...EngineNote[]];

/**
 * Selects the notes that the user can or must do something about, and groups those that one command fixes. Groups that
 * block labs come first. `quorate doctor` also shows the other notes.
 */
export function groupEngineNotes(notes: readonly EngineNote[]): readonly EngineNoteGroup[] {
  const groups = new Map<string, EngineNoteGroup>();
  for (const note of notes.toSorted((a, b) => Number(b.blocksLabs ?? false) - Number(a.blocksLabs ?? false))) {
    if (note.fix === '' && !note.blocksLabs && !note.isFromPreflight) continue;
    const key = note.fix || note.message;
    const earlierNotes = groups.get(key);
    groups.set(key, earlierNotes === undefined ? [note] : [...earlierNotes, note]);
  }
  return [...groups.values()];
}
