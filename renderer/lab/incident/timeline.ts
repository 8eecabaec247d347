import { dropRepeatedLinkEvents, getEventTime } from '../../../shared/incident/onset.ts';
import { formatLeadingRoles } from '../../../shared/incident/takeovers.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isCutFrom } from '../../../shared/model/replica.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { eventBurstMs } from '../recorder/marks.ts';
import { collectSnapshotEvents } from '../recorder/snapshot-runs.ts';
import { labWords } from '../words.ts';
import { listCauses, type Cause } from './causes.ts';
import { explainWait } from './explain-wait.ts';
import { findLeaderAt, type LeadershipReport } from './leadership.ts';
import { findIncidentStart } from './period.ts';
import { reactionKinds, type Reaction } from './reaction.ts';
import { listReactions } from './reactions.ts';
import type { StoryInput } from './story-input.ts';

const words = labWords.incident;

/** A row of the incident card's timeline. */
export interface TimelineRow {
  readonly section: 'did' | 'happened' | 'reacted';
  /** Empty if the row's warnings say it. */
  readonly text: string;
  readonly details: readonly string[];
  readonly at: Millis | null;
  /** For a reaction: the time since the cause above it. */
  readonly afterMs?: number;
  /** A number is that of a fault that still lasts, counted from 1. */
  readonly icon: Reaction['icon'] | number;
  /** The warnings of a fault that nothing else shows. */
  readonly warnings?: readonly Warning[];
  /** For the longest wait: the observed timer that explains it, in sentences. */
  readonly explanation?: string;
  /** Whether writes fail between this row and the next. */
  readonly areWritesFailing: boolean;
}

/** What was done to a lab since it was last healthy, and how it reacted. */
export interface IncidentTimeline {
  readonly rows: readonly TimelineRow[];
  /** How long the slowest database took to get another leader. Null unless a single fault has led to a failover. */
  readonly failoverMs: number | null;
}

const maxReactions = 5;

/** Builds the timeline: each cause, followed by the reactions to it. Events that a snapshot has caused are ignored. */
export function buildIncidentTimeline(observed: StoryInput): IncidentTimeline {
  if (observed.faults.length === 0) return { rows: [], failoverMs: null };
  const snapshotEvents = collectSnapshotEvents(observed.events, eventBurstMs);
  const events = dropRepeatedLinkEvents(observed.events.filter((event) => !snapshotEvents.has(event)));
  const input = { ...observed, events };
  // Start slightly earlier, because a kill is reported before its node's exit.
  const since = Math.min(findIncidentStart(events), ...input.faults.flatMap(({ at }) => at ?? [])) - eventBurstMs;
  const causes = listCauses(input, since);
  const reactions = selectReactions(listReactions(input, causes[0]?.actsFrom ?? Infinity)).map((reaction) => {
    // A pause counts from the last acknowledged write, which was just before its cause.
    const leadMs = reaction.icon === 'danger' ? eventBurstMs : 0;
    const cause = causes.findLast(({ actsFrom }) => actsFrom <= reaction.at + leadMs);
    return { ...reaction, cause, afterMs: Math.max(0, reaction.at - (cause?.at ?? reaction.at)) };
  });
  const [slowest] = reactions
    .filter(
      ({ takeover, cause }) => takeover !== undefined && cause !== undefined && isFailover(takeover, cause, input),
    )
    .toSorted((a, b) => b.afterMs - a.afterMs);
  const explanation =
    slowest?.takeover && slowest.cause?.fault?.act?.verb !== 'stop'
      ? explainWait(input.lab, slowest.takeover.database, slowest.afterMs)
      : null;
  const rows = causes.flatMap((cause) => {
    const reactionRows = reactions
      .filter((reaction) => reaction.cause === cause)
      .map((reaction): TimelineRow => {
        const { text, at, afterMs, icon } = reaction;
        const row = { text, details: [], at, afterMs, icon, areWritesFailing: areWritesFailing(input, at) };
        return { section: 'reacted', ...row, ...(reaction === slowest && explanation !== null && { explanation }) };
      });
    return [toCauseRow(cause, input), ...reactionRows];
  });
  const isComplete = causes.length === 1 && input.lab.databases.every((one) => hasWorkingLeader(one));
  return {
    rows: reactions.length === 0 ? [...rows, ...describeNoReaction(causes, input)] : rows,
    failoverMs: isComplete ? (slowest?.afterMs ?? null) : null,
  };
}

/** Selects the most telling reactions, and of each kind the newest. */
function selectReactions(reactions: readonly Reaction[]): readonly Reaction[] {
  const selected = reactions
    .toSorted((a, b) => reactionKinds.indexOf(a.kind) - reactionKinds.indexOf(b.kind) || b.at - a.at)
    .slice(0, maxReactions);
  return reactions.filter((reaction) => selected.includes(reaction));
}

function toCauseRow({ text, details, at, isByUser, fault }: Cause, input: StoryInput): TimelineRow {
  return {
    section: isByUser ? 'did' : 'happened',
    text,
    details,
    at,
    icon: fault === undefined ? 'dot' : input.faults.indexOf(fault) + 1,
    areWritesFailing: at !== null && areWritesFailing(input, at),
    ...(fault?.kind === 'warning' && fault.act === undefined && { text: '', details: [], warnings: fault.warnings }),
  };
}

/** Whether a takeover replaces the leader that a fault has hit, rather than being a later election. */
function isFailover(
  { database, leader, previous = '' }: LeadershipReport,
  { fault, actsFrom }: Cause,
  { events }: StoryInput,
): boolean {
  if (fault === undefined || leader === previous || findLeaderAt(database, events, actsFrom) !== previous) return false;
  if (fault.kind !== 'links') return fault.nodes.includes(previous);
  return isCutFrom(
    database.replicas.find(({ node }) => node === leader),
    previous,
  );
}

/** Whether Keep writing measured an outage at a time, or the database that clients write to had no leader. */
function areWritesFailing({ lab, events, writtenDatabase, writePauses }: StoryInput, at: Millis): boolean {
  const pause = writePauses.find(({ from, to }) => at >= from && at <= (to ?? Infinity));
  if (pause !== undefined) return at !== pause.to;
  return lab.databases.some((one) => one.id === writtenDatabase && findLeaderAt(one, events, at) === null);
}

/** Tells a cluster that has not reacted from one that was not observed. */
function describeNoReaction(
  [first]: readonly Cause[],
  { lab, events, writtenDatabase }: StoryInput,
): readonly TimelineRow[] {
  const start = events.findLast(({ type }) => type === 'recorder');
  if (first?.at == null || start === undefined) return [];
  const row = { section: 'reacted', details: [], at: null, icon: 'dot', areWritesFailing: false } as const;
  if (getEventTime(start) > first.at) return [{ ...row, text: words.reactions.notRecorded }];
  const database = lab.databases.find(({ id }) => id === writtenDatabase) ?? lab.databases[0];
  const leader = database && hasWorkingLeader(database) ? getTally(database).leader : null;
  if (database === undefined || leader === null || leader !== findLeaderAt(database, events, first.at)) return [];
  const led = lab.databases.filter((one) => getTally(one).leader === leader);
  return [{ ...row, text: words.reactions.remains(leader, formatLeadingRoles(led, lab.databases)) }];
}

const hasWorkingLeader = (database: DatabaseView) => getTally(database).state === 'quorum';
