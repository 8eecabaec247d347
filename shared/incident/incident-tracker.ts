import { listLabLinks } from '../links/reach.ts';
import type { StoredIncident } from '../model/incident.ts';
import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import { getVerdictSeverity, computeVerdict } from '../verdict/verdict.ts';
import { changeSettleMs } from './onset.ts';
import { analyseFaults, isAftermath, type IncidentFault } from './faults.ts';
import { findWorstWriteEffect, getWriteEffect } from './write-effect.ts';
import { isChangedByOtherProcess } from '../verdict/other-process.ts';

/** A lab must be healthy for this long before its next fault starts a new incident. */
export const incidentGapMs = 2000;

/** Servers can report the aftermath of a fault this long after the lab seemed healthy. */
const aftermathMs = 15_000;

/** An incident records at most this many faults, and as many headlines, even if the lab flaps. */
const maxEntries = 12;

type RecordedFaults = StoredIncident['faults'];

const hasActiveRun = (view: LabView): boolean => view.runId !== null || isChangedByOtherProcess(view);

/**
 * Turns the successive views of a lab into incidents. An incident is a period with faults: it records which faults
 * occurred, and how long each headline was shown.
 * - It opens with the first fault outside a run, and is repaired when no fault is left.
 * - A repaired incident is reopened if a fault follows soon.
 * - An open incident is replaced by a new one if all its faults give way to others.
 *
 * *Aftermath* means warnings that may just be left over from an earlier fault. One change of a lab can take
 * `changeSettleMs` to show in full.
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
  #wasUnobserved = false;

  /** The current incident, or else the last one. */
  get incident(): StoredIncident | null {
    return this.#incident;
  }

  /**
   * Updates the current incident from a view.
   * @returns the previous incident, if this view shows that a new one has replaced it before it was repaired
   */
  observe(view: LabView, now: Millis): StoredIncident | null {
    // A snapshot is no fault, and a lab has no headline until its initial poll has finished.
    if (view.saving !== undefined || view.unsettled === true) return null;
    const verdict = computeVerdict(view, now);
    const isOngoing = this.#incident?.isRepaired === false;
    const isRunActive = hasActiveRun(view);
    // A run starts no incident, since a trial's faults are in its own result. But a run can be a repair, so an open
    // incident continues until the run has ended, unless the observation was interrupted.
    if (isRunActive && (!isOngoing || this.#wasUnobserved)) return null;
    this.#accumulateHeadlineTime(now);
    const { faults, explainedWarnings } = analyseFaults(view, []);
    const isLabOff = verdict.mark === 'stopped' || view.state === 'incomplete';
    const endedWhileUnobserved = this.#wasUnobserved && !faults.some(({ key }) => this.#lastFaultKeys.includes(key));
    const isRepairedAndLabOff = isLabOff && !isOngoing;
    if (endedWhileUnobserved || isRepairedAndLabOff) this.#incident = null;
    this.#wasUnobserved = false;
    // Links are healed node by node, and the cuts that remain meanwhile are no new fault.
    const isTransitional = isRunActive || (this.#trackLinkHealing(view, now) && this.#incident !== null);
    const startsNewIncident = !isTransitional && this.#trackAndDetectNewIncident(faults, now);
    if (isLabOff && this.#incident === null) return null;
    if (faults.length === 0 && !isRunActive) {
      if (this.#incident !== null) this.#incident = { ...this.#incident, isRepaired: true };
      return null;
    }
    const previousIncident = this.#incident;
    // A repaired incident is reopened if a fault follows soon. The window is longer for mere aftermath.
    const reopenWindowMs = faults.every(isAftermath) ? aftermathMs : incidentGapMs;
    const continuesPrevious =
      previousIncident !== null &&
      !startsNewIncident &&
      (!previousIncident.isRepaired || now - previousIncident.until < reopenWindowMs);
    const baseIncident: StoredIncident = continuesPrevious
      ? previousIncident
      : { lab: view.name, at: now, until: now, isRepaired: false, faults: [], headlines: [] };
    const { text } = verdict;
    // The headline of a run is not recorded.
    const isNewHeadline = verdict.mark !== 'run' && !baseIncident.headlines.some((one) => one.text === text);
    const headlines = [
      ...baseIncident.headlines,
      ...(isNewHeadline ? [{ text, ground: getVerdictSeverity(verdict), ms: 0 }] : []),
    ];
    const recordedFaults = isTransitional
      ? baseIncident.faults
      : mergeFaults(baseIncident.faults, faults, explainedWarnings, now);
    this.#incident = {
      ...baseIncident,
      faults: recordedFaults.slice(0, maxEntries),
      headlines: headlines.slice(0, maxEntries),
      writes: findWorstWriteEffect([baseIncident.writes, getWriteEffect(view)]),
      until: now,
      isRepaired: false,
    };
    this.#timedHeadline = { text, since: now };
    if (faults.length > 0) this.#lastFaultKeys = faults.map(({ key }) => key);
    return startsNewIncident && previousIncident?.isRepaired === false
      ? { ...previousIncident, isReplaced: true }
      : null;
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

/** Merges the current faults into those that an incident has recorded. */
function mergeFaults(
  earlierFaults: RecordedFaults,
  faults: readonly IncidentFault[],
  effects: readonly Warning[],
  now: Millis,
): RecordedFaults {
  // A fault of a node or link is certain, unlike one that only a warning shows.
  const hadNodeOrLinkFault = earlierFaults.some(({ kind }) => kind !== 'warning');
  const hasNodeOrLinkFault = faults.some(({ kind }) => kind !== 'warning');
  // Drop a recent entry that was only transitional: links change one after the other, and a server can notice a fault
  // before the engine reports it.
  const wasTransitional = ({ kind, happened, at }: RecordedFaults[number]) =>
    kind !== 'node' &&
    hasNodeOrLinkFault &&
    now - at < changeSettleMs &&
    !faults.some((fault) => fault.eventText === happened);
  const recorded = earlierFaults.filter((one) => !wasTransitional(one));
  // The aftermath of a recorded node or link fault gets no entry. A quote is a log line that a warning cites.
  const faultsToRecord = faults.filter((fault) => !hadNodeOrLinkFault || !isAftermath(fault));
  for (const { kind, eventText, at, warnings } of faultsToRecord) {
    const quote = [...warnings, ...effects].find((one) => one.quote !== undefined)?.quote?.text ?? null;
    const index = recorded.findIndex((one) => one.happened === eventText);
    const existingEntry = recorded[index];
    if (existingEntry === undefined) recorded.push({ kind, happened: eventText, at: at ?? now, quote });
    else recorded[index] = { ...existingEntry, quote: existingEntry.quote ?? quote };
  }
  return recorded;
}
