import { formatOutage } from '../../../shared/incident/client-outcome.ts';
import { dropRepeatedLinkEvents, getEventTime } from '../../../shared/incident/onset.ts';
import { formatLeadingRoles } from '../../../shared/incident/takeovers.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { isCutFrom } from '../../../shared/model/replica.ts';
import { measureOutage } from '../../../shared/model/writing.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { eventBurstMs } from '../recorder/marks.ts';
import { collectSnapshotEvents } from '../recorder/snapshot-runs.ts';
import { labWords } from '../words.ts';
import { listCauses, type Cause } from './causes.ts';
import { explainWait } from './explain-wait.ts';
import { findHitLeader, findLeaderAt, type LeadershipReport } from './leadership.ts';
import { findIncidentStart } from './period.ts';
import { reactionKinds, type Reaction } from './reaction.ts';
import { listReactions } from './reactions.ts';
import type { StoryInput } from './story-input.ts';

const words = labWords.incident;

/** A row of the incident card's timeline. */
export interface TimelineRow {
  readonly text: string;
  readonly details: readonly string[];
  readonly at: Millis | null;
  /** Only for a reaction: the time since the cause above it. */
  readonly afterMs?: number;
  /** A number is that of a fault, counted from 1. `step` is anything else that was done to the lab. */
  readonly icon: Reaction['icon'] | 'step' | number;
  /** The warnings of a fault that nothing else shows. */
  readonly warnings?: readonly Warning[];
  /** The observed timer that explains a wait, in sentences. */
  readonly explanation?: { readonly ms: number; readonly text: string };
  /** Whether writes fail between this row and the next. */
  readonly areWritesFailing: boolean;
}

/** A reaction, with its cause and the time since then. */
interface TimedReaction extends Reaction {
  readonly cause: Cause | undefined;
  readonly afterMs: number;
}

/** For each cause. */
const maxReactions = 5;

/**
 * Builds the timeline of what was done to a lab since it was last healthy: each cause, followed by the reactions to it.
 * Events that a snapshot has caused are ignored.
 */
export function buildIncidentTimeline(observed: StoryInput): readonly TimelineRow[] {
  if (observed.faults.length === 0) return [];
  const snapshotEvents = collectSnapshotEvents(observed.events, eventBurstMs);
  const events = dropRepeatedLinkEvents(observed.events.filter((event) => !snapshotEvents.has(event)));
  const input = { ...observed, events };
  // Start slightly earlier, because a kill is reported before its node's exit.
  const onsets = input.faults.flatMap(({ at, seenAt }) => at ?? seenAt ?? []);
  const since = Math.min(findIncidentStart(events), ...onsets) - eventBurstMs;
  const causes = listCauses(input, since);
  const reactions = timeReactions(listReactions(input, causes[0]?.actsFrom ?? Infinity), causes);
  const why = findExplanation(reactions, input);
  const rows = causes.flatMap((cause) => [
    toCauseRow(cause, input),
    ...selectReactions(reactions.filter((reaction) => reaction.cause === cause)).map((reaction): TimelineRow => {
      const { at, afterMs, icon } = reaction;
      const row = { text: describeReaction(reaction), details: [], at, afterMs, icon };
      const explanation = reaction === why?.reaction && { explanation: why.explanation };
      return { ...row, areWritesFailing: areWritesFailing(input, at), ...explanation };
    }),
  ]);
  const isRepaired = input.faults.every(({ endedAt }) => endedAt !== undefined);
  return reactions.length === 0 && !isRepaired ? [...rows, ...describeNoReaction(causes, input)] : rows;
}

/**
 * Finds the cause of each reaction. If writes stopped with a cause, its reactions count from the last acknowledged
 * write, as the outage does.
 */
function timeReactions(reactions: readonly Reaction[], causes: readonly Cause[]): readonly TimedReaction[] {
  const findCause = ({ at, icon }: Reaction) =>
    causes.findLast(({ actsFrom }) => actsFrom <= at + (icon === 'danger' ? eventBurstMs : 0));
  const stops = reactions.filter(({ icon }) => icon === 'danger');
  return reactions.map((reaction) => {
    const cause = findCause(reaction);
    const causeAt = cause?.at ?? reaction.at;
    const stop = stops.find((one) => findCause(one) === cause && one.at <= causeAt + eventBurstMs);
    const afterMs = reaction === stop ? 0 : Math.max(0, reaction.at - (stop?.outage?.from ?? causeAt));
    return { ...reaction, cause, afterMs };
  });
}

/** Adds its duration to the end of an outage, unless the time beside the row says the same. */
function describeReaction({ text, outage, icon, at, afterMs }: TimedReaction): string {
  if (outage === undefined || icon !== 'ok' || text !== words.reactions.writesResumed) return text;
  const duration = formatOutage(outage, at);
  return words.after(afterMs) === `+${duration}` ? text : words.reactions.writesResumedAfter(duration);
}

/**
 * Explains the number that matters by the timer of the database that it is about: the client's outage if there is one,
 * and otherwise the failover of the database that clients write to, or else the slowest one.
 */
function findExplanation(reactions: readonly TimedReaction[], input: StoryInput) {
  const { lab, writtenDatabase, writePauses } = input;
  const failovers = reactions
    .flatMap((reaction) => (reaction.takeovers ?? []).map((takeover) => ({ reaction, takeover })))
    .filter(({ reaction: { cause }, takeover }) => cause !== undefined && isFailover(takeover, cause, input))
    .toSorted((a, b) => b.reaction.afterMs - a.reaction.afterMs);
  const hasOutage = writePauses.length > 0;
  const written = lab.databases.find(({ id }) => id === writtenDatabase);
  const isWrittenHit = input.faults.some(
    (fault) => written && findHitLeader(written, input.events, fault) !== undefined,
  );
  const failover =
    failovers.find(({ takeover }) => takeover.database.id === writtenDatabase) ??
    (!hasOutage && !isWrittenHit && lab.databases.every(hasWorkingLeader) ? failovers[0] : undefined);
  // A server that is stopped cleanly hands over without a timer.
  if (failover === undefined || failover.reaction.cause?.fault?.act?.verb === 'stop') return null;
  const reaction = hasOutage
    ? reactions.find(({ icon, cause }) => icon === 'ok' && cause === failover.reaction.cause)
    : failover.reaction;
  // A time that spans a gap says nothing about a timer.
  if (reaction === undefined || input.gaps?.some(({ from }) => from < reaction.at) || reaction.outage?.gaps)
    return null;
  const ms = reaction.outage === undefined ? reaction.afterMs : measureOutage(reaction.outage, reaction.at);
  const text = explainWait(lab, failover.takeover.database, ms);
  return text === null ? null : { reaction, explanation: { ms, text } };
}

/** Selects the most telling reactions, and of each kind the newest. */
function selectReactions(reactions: readonly TimedReaction[]): readonly TimedReaction[] {
  const selected = reactions
    .toSorted((a, b) => reactionKinds.indexOf(a.kind) - reactionKinds.indexOf(b.kind) || b.at - a.at)
    .slice(0, maxReactions);
  return reactions.filter((reaction) => selected.includes(reaction));
}

function toCauseRow({ text, details, at, fault }: Cause, input: StoryInput): TimelineRow {
  const isToldByWarnings = fault?.kind === 'warning' && fault.act === undefined && fault.endedAt === undefined;
  return {
    text,
    details,
    at,
    icon: fault === undefined ? 'step' : input.faults.indexOf(fault) + 1,
    areWritesFailing: at !== null && areWritesFailing(input, at),
    ...(isToldByWarnings && { details: [], warnings: fault.warnings }),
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
  if (fault.sides !== undefined)
    return fault.sides.some((side) => side.includes(previous) && !side.includes(leader ?? ''));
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
  const row = { details: [], at: null, icon: 'dot', areWritesFailing: false } as const;
  if (getEventTime(start) > first.at) return [{ ...row, text: words.reactions.notRecorded }];
  const database = lab.databases.find(({ id }) => id === writtenDatabase) ?? lab.databases[0];
  const leader = database && hasWorkingLeader(database) ? getTally(database).leader : null;
  if (database === undefined || leader === null || leader !== findLeaderAt(database, events, first.at)) return [];
  const led = lab.databases.filter((one) => getTally(one).leader === leader);
  return [{ ...row, text: words.reactions.remains(leader, formatLeadingRoles(led, lab.databases)) }];
}

const hasWorkingLeader = (database: DatabaseView) => getTally(database).state === 'quorum';
