import { listLabLinks } from '../links/reach.ts';
import { updateGaps } from '../model/gap.ts';
import type { StoredIncident } from '../model/incident.ts';
import type { LabView } from '../model/lab.ts';
import { findNodeWork } from '../model/node-work.ts';
import type { Millis } from '../model/observed.ts';
import type { WritingView } from '../model/writing.ts';
import type { Warning } from '../model/warning.ts';
import { getVerdictSeverity, computeVerdict } from '../verdict/verdict.ts';
import type { Verdict } from '../verdict/verdict-types.ts';
import { changeSettleMs } from './onset.ts';
import { updateClientOutcome } from './client-outcome.ts';
import { analyseFaults, isAftermath } from './faults.ts';
import { hasObservationGap, isGapInterruption } from './gaps.ts';
import type { IncidentFault } from './incident-fault.ts';
import { dropFencedExits, mergeFaults } from './recorded-faults.ts';
import { TakeoverWatch } from './takeovers.ts';
import { findWorstWriteEffect, getWriteEffect, listNodesCutFromLeader } from './write-effect.ts';
import { isChangedByOtherProcess } from '../verdict/other-process.ts';
import { findInterruption, splitInterruptionMessage } from '../verdict/interruption.ts';

/** A lab must be healthy for this long before its next fault starts a new incident. */
export const incidentGapMs = 2000;

/** Servers can report the aftermath of a fault this long after the lab seemed healthy. */
export const aftermathMs = 15_000;

/** An engine that shuts down stops its nodes one by one, for up to this long before it stops responding. */
const engineShutdownMs = 20_000;

/** After a restart of the engine, the lab has this long from the start of its first node to work again. */
const startUpMs = 60_000;

/** An incident records at most this many faults, and as many headlines, even if the lab flaps. */
const maxEntries = 12;

const getWarningKey = ({ code, node }: Warning) => `${code} ${node ?? ''}`;

/** Whether Quorate itself is changing a lab, in any process. */
export const hasActiveRun = (view: LabView): boolean =>
  view.runId !== null || isChangedByOtherProcess(view) || findNodeWork(view) !== null;

/** Whether a lab is stopped or only partly deployed. That opens no incident, but an open one continues. */
export const isLabOff = ({ state }: LabView, { mark }: Verdict): boolean =>
  mark === 'stopped' || state === 'incomplete';

/**
 * Turns the successive views of a lab into incidents. An incident is a period with faults: it records which faults
 * occurred, and how long each headline was shown.
 * - It opens with the first fault outside a run, and is repaired when no fault is left and its nodes have caught up.
 * - A repaired incident is reopened if a fault follows soon.
 * - An open incident is replaced by a new one if all its faults give way to others.
 * A fault is a node that is down, faulty links, or (kind `warning`) a problem that only a warning shows. *Aftermath* is
 * a fault of the last kind that may just be left over from an earlier fault. One change of a lab can take
 * `changeSettleMs` to show in full.
 * During an interruption, such as sleep, the lab counts as not observed. Only a restart of the engine is recorded, as
 * an incident with one entry, which lasts until the lab works again.
 * A gap in the observation neither opens an incident nor repairs one. An open incident spans it, and records it.
 */
export class IncidentTracker {
  #incident: StoredIncident | null = null;
  /** The headline that is being timed. Null while the lab is not observed, or has no fault. */
  #timedHeadline: { readonly text: string; readonly since: Millis } | null = null;
  /** The keys of the faults in the last view that had any. */
  #lastFaultKeys: readonly string[] = [];
  /** The faults of the last view outside a run, without aftermath, and since when they have been the same. */
  #trackedFaults: { readonly faults: readonly IncidentFault[]; readonly since: Millis } = {
    faults: [],
    since: -Infinity,
  };
  /**
   * The faulty links of the last view, and when their number last decreased. That time is reset to -Infinity when a new
   * faulty link appears, or when none is left.
   */
  #faultyLinks: { readonly keys: ReadonlySet<string>; readonly lastDecreaseAt: Millis } = {
    keys: new Set(),
    lastDecreaseAt: -Infinity,
  };
  #takeovers = new TakeoverWatch();
  /** When each warning last followed from a fault. It can outlast the repair of that fault without being a new one. */
  readonly #explainedAtByWarning = new Map<string, Millis>();
  #wasUnobserved = false;
  /** When the current interruption was first seen, or null. */
  #interruptedAt: Millis | null = null;
  /** While the current incident is a restart of the engine: when the lab was last seen stopped. */
  #stoppedByRestartAt: Millis | null = null;

  /** The current incident, or else the last one. */
  get incident(): StoredIncident | null {
    return this.#incident;
  }

  /**
   * Updates the current incident from a view.
   * @param hasOtherRun whether another process is changing the lab, even if the view has no warning about that
   * @returns the previous incident, if this view shows that a new one has replaced it before it was repaired
   */
  observe(view: LabView, now: Millis, { hasOtherRun = false } = {}): StoredIncident | null {
    const hasGap = hasObservationGap(view);
    this.#trackGap(hasGap, now);
    const interruption = findInterruption(view);
    const isStarting = interruption?.code === 'lab/starting';
    if (isStarting && this.#isStartingAfterRestart(view, computeVerdict(view, now), now)) return null;
    if (interruption !== null) return this.#observeInterruption(view, interruption, now);
    this.#interruptedAt = null;
    // A snapshot (`saving`) pauses nodes without a fault, and a lab has no headline during its initial poll
    // (`unsettled`).
    if (view.saving !== undefined || view.unsettled === true) return null;
    const verdict = computeVerdict(view, now);
    if (this.#isStartingAfterRestart(view, verdict, now)) return null;
    if (this.#wasUnobserved) this.#takeovers = new TakeoverWatch();
    const reactions = this.#takeovers.observe(view).map((happened) => ({ happened, at: now }));
    const isRunActive = hasOtherRun || hasActiveRun(view);
    // A run starts no incident, since a trial's faults are in its own result. But a run can be a repair, so an open
    // incident that has been observed without a break continues during it.
    const isObservingOpenIncident = this.#incident?.isRepaired === false && !this.#wasUnobserved;
    if (isRunActive && !isObservingOpenIncident) return null;

    this.#accumulateHeadlineTime(now);
    const { faults, explainedWarnings } = analyseFaults(view, []);
    if (hasGap && faults.length === 0) return null;
    const isOff = isLabOff(view, verdict);
    this.#forgetIncidentIfOver(faults, isOff);
    // During a run, and while an incident's links are healed node by node, the faults are only intermediate states.
    // They neither start an incident nor get an entry.
    const isMidChange = isRunActive || (this.#trackLinkHealing(view, now) && this.#incident !== null);
    const startsNewIncident = !isMidChange && this.#trackAndDetectNewIncident(faults, now);
    if (isOff && this.#incident === null) return null;
    const isCatchingUp = view.recovering !== undefined && this.#incident?.isRepaired === false;
    if (faults.length === 0 && !isRunActive && !isCatchingUp) {
      if (this.#incident !== null) this.#incident = { ...this.#incident, isRepaired: true };
      return null;
    }

    const previous = this.#incident;
    const continuesPrevious = previous !== null && !startsNewIncident && canContinue(previous, faults, now);
    const incident = continuesPrevious ? previous : createIncident(view.name, now);
    const newFaults = this.#dropLingeringEffects(faults, explainedWarnings, now);
    const recordedFaults = isMidChange
      ? incident.faults
      : mergeFaults(incident.faults, continuesPrevious ? newFaults : faults, explainedWarnings, now);
    this.#incident = {
      ...incident,
      faults: dropFencedExits(recordedFaults, view).slice(0, maxEntries),
      headlines: addHeadline(incident.headlines, verdict).slice(0, maxEntries),
      reactions: [...(incident.reactions ?? []), ...reactions].slice(0, maxEntries),
      ...(!hasGap && assessWrites(incident, view)),
      until: now,
      isRepaired: false,
    };
    this.#timedHeadline = { text: verdict.text, since: now };
    if (faults.length > 0) this.#lastFaultKeys = faults.map(({ key }) => key);
    const hasReplacedOpenIncident = startsNewIncident && previous?.isRepaired === false;
    return hasReplacedOpenIncident ? { ...previous, isReplaced: true } : null;
  }

  /** Updates what the client has suffered in the current incident, or else in the last one. */
  observeWriting(writing: WritingView | null): void {
    const incident = this.#incident;
    if (incident === null) return;
    const from = Math.min(incident.at, ...incident.faults.map(({ at }) => at));
    const until = incident.isRepaired ? incident.until + incidentGapMs : Infinity;
    const client = updateClientOutcome(incident.client ?? null, writing, { from, until });
    if (client !== null) this.#incident = { ...incident, client };
  }

  #trackGap(hasGap: boolean, now: Millis): void {
    if (this.#incident?.isRepaired !== false || this.#wasUnobserved) return;
    const { gaps: earlierGaps = [], ...incident } = this.#incident;
    const gaps = updateGaps(earlierGaps, !hasGap, now).slice(-maxEntries);
    const hasGapEnded = !hasGap && earlierGaps.at(-1)?.to === null;
    this.#incident = { ...incident, ...(gaps.length > 0 && { gaps }), ...(hasGapEnded && { until: now }) };
  }

  /** Remembers the effects, and returns the faults without those that were effects a moment ago. */
  #dropLingeringEffects(faults: readonly IncidentFault[], effects: readonly Warning[], now: Millis) {
    for (const effect of effects) this.#explainedAtByWarning.set(getWarningKey(effect), now);
    const wasEffect = (warning: Warning) =>
      now - (this.#explainedAtByWarning.get(getWarningKey(warning)) ?? -Infinity) < aftermathMs;
    return faults.filter(({ kind, warnings }) => kind !== 'warning' || !warnings.every(wasEffect));
  }

  /** Updates the current incident from a view with an interruption. Returns the same as {@link observe}. */
  #observeInterruption(view: LabView, interruption: Warning, now: Millis): StoredIncident | null {
    this.#interruptedAt ??= now;
    const isRestart = interruption.code === 'engine/restarted';
    const isKnownRestart = isRestart && this.#stoppedByRestartAt !== null;
    // After sleep, `now` is long after the last view, and that time belongs to no headline of the cluster.
    if (isKnownRestart) this.#accumulateHeadlineTime(now);
    this.#timedHeadline = null;
    this.#wasUnobserved ||= !isGapInterruption(interruption);
    if (!isRestart) return null;
    const verdict = computeVerdict(view, now);
    this.#timedHeadline = { text: verdict.text, since: now };
    this.#stoppedByRestartAt = now;
    if (isKnownRestart) return null;
    const previous = this.#incident;
    // What the shutdown did to the nodes looked like faults at first. The same `at` replaces their stored record.
    const shutdownAt = this.#interruptedAt - engineShutdownMs;
    const wasShutdown =
      previous !== null &&
      !previous.isRepaired &&
      previous.at >= shutdownAt &&
      analyseFaults(view, []).faults.length === 0;
    const at = wasShutdown ? previous.at : now;
    const { title } = splitInterruptionMessage(interruption);
    this.#incident = {
      ...createIncident(view.name, at),
      until: now,
      faults: [{ kind: 'warning', happened: title, at, quote: null }],
      headlines: addHeadline([], verdict),
    };
    return previous === null || previous.isRepaired || wasShutdown ? null : { ...previous, isReplaced: true };
  }

  /**
   * Follows the start of a lab that a restart of the engine has stopped. Nodes that are still down, and elections, are
   * part of that start.
   * @returns whether the view belongs to the start, and so needs no further analysis
   */
  #isStartingAfterRestart(view: LabView, { healthy }: Verdict, now: Millis): boolean {
    if (this.#stoppedByRestartAt === null || this.#incident === null) return false;
    if (view.nodes.every(({ state }) => state !== 'running') || this.#wasUnobserved) this.#stoppedByRestartAt = now;
    this.#wasUnobserved = false;
    this.#accumulateHeadlineTime(now);
    const isOverdue = now - this.#stoppedByRestartAt > startUpMs;
    this.#incident = { ...this.#incident, until: now, isRepaired: healthy };
    if (healthy || isOverdue) this.#stoppedByRestartAt = null;
    return !isOverdue;
  }

  /**
   * Forgets the incident, so that no later fault can continue it, in two cases: all its faults ended while the lab was
   * not observed, or it was repaired and the lab is now off.
   */
  #forgetIncidentIfOver(faults: readonly IncidentFault[], isOff: boolean): void {
    const endedWhileUnobserved = this.#wasUnobserved && !faults.some(({ key }) => this.#lastFaultKeys.includes(key));
    if (endedWhileUnobserved || (isOff && this.#incident?.isRepaired === true)) this.#incident = null;
    this.#wasUnobserved = false;
  }

  /** Records that the lab is no longer observed. */
  stopObserving(now: Millis): void {
    this.#accumulateHeadlineTime(now);
    this.#wasUnobserved = true;
  }

  /**
   * Remembers the faulty links.
   * @returns whether links are being healed: some faults have just ended, others remain, and none is new
   */
  #trackLinkHealing(view: LabView, now: Millis): boolean {
    const { keys: previousLinks, lastDecreaseAt } = this.#faultyLinks;
    const links = new Set(listLabLinks(view).map((link) => JSON.stringify(link)));
    const areOnlyKnownLinksLeft = links.size > 0 && [...links].every((link) => previousLinks.has(link));
    const decreaseAt = links.size < previousLinks.size ? now : lastDecreaseAt;
    this.#faultyLinks = { keys: links, lastDecreaseAt: areOnlyKnownLinksLeft ? decreaseAt : -Infinity };
    return now - this.#faultyLinks.lastDecreaseAt < changeSettleMs;
  }

  /**
   * Remembers the current faults.
   * @returns whether they start a new incident. They do if a node or link is broken, the earlier faults have lasted for
   *   at least `changeSettleMs`, and no current fault repeats an earlier one or shares a node with it
   */
  #trackAndDetectNewIncident(allFaults: readonly IncidentFault[], now: Millis): boolean {
    const previous = this.#trackedFaults;
    const faults = allFaults.filter((fault) => !isAftermath(fault));
    const fingerprint = (list: readonly IncidentFault[]) => list.map(({ eventText }) => eventText).join();
    if (fingerprint(faults) === fingerprint(previous.faults)) return false;
    this.#trackedFaults = { faults, since: now };
    const overlapsPreviousFault = ({ eventText, nodes }: IncidentFault) =>
      previous.faults.some((one) => one.eventText === eventText || one.nodes.some((node) => nodes.includes(node)));
    const hasNodeOrLinkFault = faults.some(({ kind }) => kind !== 'warning');
    return hasNodeOrLinkFault && now - previous.since >= changeSettleMs && !faults.some(overlapsPreviousFault);
  }

  /** Adds the time since the last view to the headline that was shown. */
  #accumulateHeadlineTime(now: Millis): void {
    const incident = this.#incident;
    const timedHeadline = this.#timedHeadline;
    this.#timedHeadline = null;
    if (incident === null || timedHeadline === null) return;
    const headlines = incident.headlines.map((one) =>
      one.text === timedHeadline.text ? { ...one, ms: one.ms + now - timedHeadline.since } : one,
    );
    this.#incident = { ...incident, headlines, until: now };
  }
}

function assessWrites(
  incident: StoredIncident,
  view: LabView,
): Pick<StoredIncident, 'writes' | 'hadSideWithoutWrites'> {
  const effect = getWriteEffect(view);
  if (effect === 'possible' && listNodesCutFromLeader(view).length > 0)
    return { writes: findWorstWriteEffect([incident.writes, 'some']), hadSideWithoutWrites: true };
  return { writes: findWorstWriteEffect([incident.writes, effect]) };
}

function createIncident(lab: string, now: Millis): StoredIncident {
  return { lab, at: now, until: now, isRepaired: false, faults: [], headlines: [] };
}

/** Whether an incident is open, or was repaired so recently that these faults reopen it. Aftermath may come later. */
function canContinue(incident: StoredIncident, faults: readonly IncidentFault[], now: Millis): boolean {
  const reopenWindowMs = faults.every(isAftermath) ? aftermathMs : incidentGapMs;
  return !incident.isRepaired || now - incident.until < reopenWindowMs;
}

/** Adds a headline, unless it is already recorded or only says that a run is in progress. */
function addHeadline(headlines: StoredIncident['headlines'], verdict: Verdict): StoredIncident['headlines'] {
  const { text } = verdict;
  if (verdict.mark === 'run' || headlines.some((one) => one.text === text)) return headlines;
  return [...headlines, { text, ground: getVerdictSeverity(verdict), ms: 0 }];
}
