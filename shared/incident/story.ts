import { labLinks } from '../links/reach.ts';
import type { StoredIncident } from '../model/incident.ts';
import type { LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import { severityOf, verdictOf } from '../verdict/verdict.ts';
import { settling } from './beginnings.ts';
import { faultsOf, isAftermath, type Fault } from './faults.ts';
import { worstEffect, writeEffectOf } from './write-effect.ts';
import { isChangedElsewhere } from '../verdict/elsewhere.ts';

/** In ms. A lab that is well for less time has the same incident afterwards. */
export const calmFor = 2000;

/** In ms. Servers can report what a fault has left behind this long after the lab seemed well. */
const aftermathFor = 15_000;

/** A flapping lab adds no more than this many faults, and as many headlines. */
const most = 12;

type Told = StoredIncident['faults'];

const isChanging = (view: LabView): boolean => view.runId !== null || isChangedElsewhere(view);

/** Follows the views of a lab, and tells each of its incidents. */
export class Story {
  #incident: StoredIncident | null = null;
  /** The headline that is being timed. Null while the lab is not observed, or has no fault. */
  #shown: { readonly text: string; readonly since: Millis } | null = null;
  /** The faults of the last view that had some. */
  #keys: readonly string[] = [];
  /** Those of the last view without a run that are no aftermath, and since when they are the same. */
  #last: { readonly faults: readonly Fault[]; readonly since: Millis } = { faults: [], since: -Infinity };
  /** The bad links of that view, and when they last became fewer. */
  #links: { readonly all: ReadonlySet<string>; readonly fewerAt: Millis } = { all: new Set(), fewerAt: -Infinity };
  #wasAway = false;

  /** The one that goes on, or the last one. */
  get incident(): StoredIncident | null {
    return this.#incident;
  }

  /** @returns the incident that a new one has replaced, if this view shows that */
  see(view: LabView, now: Millis): StoredIncident | null {
    // A snapshot is no fault, and a lab that is being asked for the first time has no headline yet.
    if (view.saving !== undefined || view.unsettled === true) return null;
    const verdict = verdictOf(view, now);
    const [isOn, isRun] = [this.#incident?.isRepaired === false, isChanging(view)];
    // The faults of a trial are in its own result. A repair is a run too, and only its end says whether it has worked.
    if (isRun && (!isOn || this.#wasAway)) return null;
    this.#time(now);
    const { faults, effects } = faultsOf(view, []);
    const isOff = verdict.mark === 'stopped' || view.state === 'incomplete';
    const isSame = !this.#wasAway || faults.some(({ key }) => this.#keys.includes(key));
    if (!isSame || (isOff && !isOn)) this.#incident = null;
    this.#wasAway = false;
    // A heal goes from node to node, and the cuts that it has not reached yet are no new fault.
    const isPassing = isRun || (this.#isHealing(view, now) && this.#incident !== null);
    const isAnother = !isPassing && this.#follow(faults, now);
    if (isOff && this.#incident === null) return null;
    if (faults.length === 0 && !isRun) {
      if (this.#incident !== null) this.#incident = { ...this.#incident, isRepaired: true };
      return null;
    }
    const last = this.#incident;
    const patience = faults.every(isAftermath) ? aftermathFor : calmFor;
    const goesOn = last !== null && !isAnother && (!last.isRepaired || now - last.until < patience);
    const before: StoredIncident = goesOn
      ? last
      : { lab: view.name, at: now, until: now, isRepaired: false, faults: [], headlines: [] };
    const { text } = verdict;
    const isNew = verdict.mark !== 'run' && !before.headlines.some((one) => one.text === text);
    const headlines = [...before.headlines, ...(isNew ? [{ text, ground: severityOf(verdict), ms: 0 }] : [])];
    this.#incident = {
      ...before,
      faults: (isPassing ? before.faults : withFaults(before.faults, faults, effects, now)).slice(0, most),
      headlines: headlines.slice(0, most),
      writes: worstEffect([before.writes, writeEffectOf(view)]),
      until: now,
      isRepaired: false,
    };
    this.#shown = { text, since: now };
    if (faults.length > 0) this.#keys = faults.map(({ key }) => key);
    return isAnother && last?.isRepaired === false ? { ...last, isReplaced: true } : null;
  }

  /** Nobody observes the lab from now on. */
  leave(now: Millis): void {
    this.#time(now);
    this.#wasAway = true;
  }

  /** Whether some bad links have just ended, others are left, and none is new. */
  #isHealing(view: LabView, now: Millis): boolean {
    const { all: before, fewerAt } = this.#links;
    const all = new Set(labLinks(view).map((link) => JSON.stringify(link)));
    const isPart = all.size > 0 && [...all].every((link) => before.has(link));
    this.#links = { all, fewerAt: !isPart ? -Infinity : all.size < before.size ? now : fewerAt };
    return now - this.#links.fewerAt < settling;
  }

  /** @returns whether a node or links were broken while nothing is left of the faults before */
  #follow(all: readonly Fault[], now: Millis): boolean {
    const [last, faults] = [this.#last, all.filter((fault) => !isAftermath(fault))];
    const textOf = (some: readonly Fault[]) => some.map(({ happened }) => happened).join();
    if (textOf(faults) === textOf(last.faults)) return false;
    this.#last = { faults, since: now };
    const isKnown = ({ happened, nodes }: Fault) =>
      last.faults.some((one) => one.happened === happened || one.nodes.some((node) => nodes.includes(node)));
    const isBroken = faults.some(({ kind }) => kind !== 'warning');
    return isBroken && now - last.since >= settling && !faults.some(isKnown);
  }

  #time(now: Millis): void {
    const [incident, shown] = [this.#incident, this.#shown];
    this.#shown = null;
    if (incident === null || shown === null) return;
    const headlines = incident.headlines.map((one) =>
      one.text === shown.text ? { ...one, ms: one.ms + now - shown.since } : one,
    );
    this.#incident = { ...incident, headlines, until: now };
  }
}

function withFaults(before: Told, faults: readonly Fault[], effects: readonly Warning[], now: Millis): Told {
  const hasCause = before.some(({ kind }) => kind !== 'warning');
  const isBroken = faults.some(({ kind }) => kind !== 'warning');
  // Links change one after the other, and a server can notice a fault before the engine reports it.
  const hasPassed = ({ kind, happened, at }: Told[number]) =>
    kind !== 'node' && isBroken && now - at < settling && !faults.some((fault) => fault.happened === happened);
  const told = before.filter((one) => !hasPassed(one));
  for (const { kind, happened, at, causes } of faults.filter((fault) => !hasCause || !isAftermath(fault))) {
    const quote = [...causes, ...effects].find((one) => one.quote !== undefined)?.quote?.text ?? null;
    const index = told.findIndex((one) => one.happened === happened);
    const known = told[index];
    if (known === undefined) told.push({ kind, happened, at: at ?? now, quote });
    else told[index] = { ...known, quote: known.quote ?? quote };
  }
  return told;
}
