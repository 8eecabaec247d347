import { updateGaps, type ObservationGap } from '../model/gap.ts';
import type { ClientOutcome } from '../model/incident.ts';
import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { WritingView } from '../model/writing.ts';
import { findInterruption } from '../verdict/interruption.ts';
import type { Verdict } from '../verdict/verdict-types.ts';
import { isTrialKind, type AttributedFault, type UserAct } from './acts.ts';
import { updateClientOutcome } from './client-outcome.ts';
import { isAftermath } from './faults.ts';
import { hasObservationGap } from './gaps.ts';
import { aftermathMs, hasActiveRun, incidentGapMs, isLabOff } from './incident-tracker.ts';
import { continueFaults, type StoryFault } from './story-faults.ts';

/** A lab that is not healthy this long after its last fault has ended no longer counts as recovering. */
const recoveryLimitMs = 60_000;

/** What the incident card remembers of an incident, from its first fault until it is dismissed. */
export interface Story {
  readonly startedAt: Millis;
  /** Oldest first, including those that have ended. */
  readonly faults: readonly StoryFault[];
  readonly phase: 'fault' | 'recovering' | 'recovered';
  /** Since when the lab has had no fault. Null while it has one. */
  readonly repairedAt: Millis | null;
  /** Since when the lab has been healthy. Null while it is not. */
  readonly healthyAt: Millis | null;
  /** Null unless Keep writing was on. */
  readonly client: ClientOutcome | null;
  /** The periods before its recovery in which the lab was not fully observed. */
  readonly gaps: readonly ObservationGap[];
}

/** What is known about a lab at one moment. */
export interface StoryObservation {
  readonly view: LabView;
  readonly faults: readonly AttributedFault[];
  readonly acts: readonly UserAct[];
  readonly verdict: Verdict;
  readonly writing: WritingView | null;
  readonly now: Millis;
}

/**
 * Continues a story with an observation, or begins one. A story begins where Results begins an incident, and is
 * replaced by the first fault after its recovery. The same observation may be passed again.
 */
export function advanceStory(previous: Story | null, observation: StoryObservation): Story | null {
  const { view, faults, acts, verdict, writing, now } = observation;
  const interruption = findInterruption(view);
  const hasGap = hasObservationGap(view);
  // A fault that is no longer seen may only be out of sight.
  const isObserved = view.saving === undefined && view.unsettled !== true && !(hasGap && faults.length === 0);
  // A lab whose nodes are all newer than the story was restored or deployed again.
  const isSameLab = previous !== null && (view.createdAt ?? 0) <= previous.startedAt;
  let story = isSameLab ? previous : null;
  if (isObserved && (interruption === null || interruption.code === 'lab/starting')) {
    const hasFault = faults.length > 0 && !verdict.healthy;
    if (hasFault && story?.phase === 'recovered' && !isRelapse(story, observation)) story = null;
    const isInTrial = acts.some(({ verb, endedAt }) => isTrialKind(verb) && endedAt === Infinity);
    if (story === null && hasFault && !isInTrial && !hasActiveRun(view) && !isLabOff(view, verdict))
      story = { startedAt: now, faults: [], phase: 'fault', repairedAt: null, healthyAt: null, client: null, gaps: [] };
    if (story !== null) story = continueStory(story, observation);
  }
  if (story === null || isBlip(story)) return null;
  return {
    ...story,
    gaps: updateGaps(story.gaps, !hasGap || story.phase === 'recovered', now),
    client: updateClientOutcome(story.client, writing, { from: getOnset(story), until: getEnd(story) }),
  };
}

/** Returns when the first fault of a story began, or else when it was seen. */
const getOnset = ({ startedAt, faults }: Story): Millis => Math.min(startedAt, ...faults.flatMap(({ at }) => at ?? []));

/** Returns when the recovery of a story was certain, or Infinity while it goes on. */
export const getEnd = ({ phase, healthyAt }: Story): Millis =>
  phase === 'recovered' && healthyAt !== null ? healthyAt + incidentGapMs : Infinity;

/** Whether the faults of a story have lasted long enough for Results to have their incident. */
export const isLongEnoughToStore = ({ startedAt, repairedAt }: Story): boolean =>
  (repairedAt ?? Infinity) - startedAt >= incidentGapMs;

function continueStory(story: Story, observation: StoryObservation): Story {
  const { view, now } = observation;
  const isHealthy = observation.verdict.healthy;
  if (story.phase === 'recovered' && !isRelapse(story, observation)) return story;
  // What a healthy lab still has, such as a node that is not a member, does not hold up its recovery.
  const current = isHealthy ? [] : observation.faults;
  const faults = continueFaults(story.faults, current, now);
  if (current.length > 0) return { ...story, faults, phase: 'fault', repairedAt: null, healthyAt: null };
  const repairedAt = story.repairedAt ?? now;
  const isCatchingUp = view.recovering !== undefined;
  const isClientFailing = story.client?.outages.some(({ to }) => to === null) === true;
  const healthyAt = isHealthy && !isCatchingUp && !isClientFailing ? (story.healthyAt ?? now) : null;
  const next = { ...story, faults, repairedAt, healthyAt };
  if (healthyAt !== null) return { ...next, phase: now - healthyAt >= incidentGapMs ? 'recovered' : 'recovering' };
  const isOverdue = !isCatchingUp && !hasActiveRun(view) && now - repairedAt > recoveryLimitMs;
  return { ...next, phase: isOverdue ? 'fault' : 'recovering' };
}

/** Whether a lab that seemed to have recovered shows the effects of the same faults again. */
function isRelapse({ healthyAt }: Story, { view, faults, verdict, now }: StoryObservation): boolean {
  if (verdict.healthy || hasActiveRun(view) || healthyAt === null) return false;
  if (faults.length === 0) return view.recovering?.some(({ since }) => since <= healthyAt) === true;
  return faults.every((fault) => isAftermath(fault) && fault.act === undefined) && now - healthyAt < aftermathMs;
}

/** Whether a story has ended without a fault that is worth telling. */
const isBlip = ({ faults, repairedAt }: Story): boolean => repairedAt !== null && faults.length === 0;
