import type { StoredIncident } from '../model/incident.ts';
import type { LabView, Millis } from '../model/lab.ts';
import { severityOf, verdictOf } from '../verdict/verdict.ts';
import { faultsOf } from './faults.ts';

/** In ms. A lab that is well for less time has the same incident afterwards. */
export const calmFor = 2000;

/** A flapping lab adds no more than this many faults, and as many headlines. */
const most = 12;

/** Follows the views of a lab, and tells each of its incidents. */
export class Story {
  #incident: StoredIncident | null = null;
  /** The headline that is being timed. Null while the lab is not observed, or has no fault. */
  #shown: { readonly text: string; readonly since: Millis } | null = null;
  /** The faults of the last view that had some. */
  #keys: readonly string[] = [];
  #wasAway = false;

  /** The one that goes on, or the last one. */
  get incident(): StoredIncident | null {
    return this.#incident;
  }

  see(view: LabView, now: Millis): void {
    // A snapshot is no fault, and a lab that is being asked for the first time has no headline yet.
    if (view.saving !== undefined || view.unsettled === true) return;
    const verdict = verdictOf(view, now);
    const isOn = this.#incident?.isRepaired === false;
    // The faults of a trial are in its own result. A repair is a run too, and only its end says whether it has worked.
    if (view.runId !== null && (!isOn || this.#wasAway)) return;
    this.#time(now);
    const { faults, effects } = faultsOf(view, []);
    const isOff = verdict.mark === 'stopped' || view.state === 'incomplete';
    const isSame = !this.#wasAway || faults.some(({ key }) => this.#keys.includes(key));
    if (!isSame || (isOff && !isOn)) this.#incident = null;
    this.#wasAway = false;
    if (isOff && this.#incident === null) return;
    if (faults.length === 0 && view.runId === null) {
      if (this.#incident !== null) this.#incident = { ...this.#incident, isRepaired: true };
      return;
    }
    const last = this.#incident;
    const goesOn = last !== null && (!last.isRepaired || now - last.until < calmFor);
    const before = goesOn ? last : { lab: view.name, at: now, faults: [], headlines: [] };
    const told = [...before.faults];
    for (const { happened, at, causes } of view.runId === null ? faults : []) {
      const quote = [...causes, ...effects].find((one) => one.quote !== undefined)?.quote?.text ?? null;
      const index = told.findIndex((one) => one.happened === happened);
      const known = told[index];
      if (known === undefined) told.push({ happened, at: at ?? now, quote });
      else told[index] = { ...known, quote: known.quote ?? quote };
    }
    const { text } = verdict;
    const isNew = verdict.mark !== 'run' && !before.headlines.some((one) => one.text === text);
    const headlines = [...before.headlines, ...(isNew ? [{ text, ground: severityOf(verdict), ms: 0 }] : [])];
    const lists = { faults: told.slice(0, most), headlines: headlines.slice(0, most) };
    this.#incident = { ...before, ...lists, until: now, isRepaired: false };
    this.#shown = { text, since: now };
    if (faults.length > 0) this.#keys = faults.map(({ key }) => key);
  }

  /** Nobody observes the lab from now on. */
  leave(now: Millis): void {
    this.#time(now);
    this.#wasAway = true;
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
