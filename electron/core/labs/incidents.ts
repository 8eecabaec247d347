import { incidentGapMs, IncidentTracker } from '../../../shared/incident/incident-tracker.ts';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { Labs } from './labs.ts';

/** How often an ongoing incident is stored if only its duration has changed. */
const storeIntervalMs = 10_000;

interface TrackedLab {
  readonly tracker: IncidentTracker;
  pages: number;
  stop: () => void;
  lastStored: StoredIncident | null;
}

/** Stores the incidents of the labs that are open in the app. */
export class IncidentRecorder {
  readonly #labs = new Map<string, TrackedLab>();
  #writing = Promise.resolve();

  /** @param save stores an incident; must not throw */
  constructor(
    private readonly labs: Pick<Labs, 'watch'>,
    private readonly save: (incident: StoredIncident) => Promise<void>,
    private readonly now: () => number = Date.now,
  ) {}

  /**
   * Tracks a lab's incidents for one page of the app.
   * @returns a function to call when the page no longer shows the lab
   */
  follow(lab: string): () => void {
    const tracked = this.#labs.get(lab) ?? {
      tracker: new IncidentTracker(),
      pages: 0,
      stop: () => undefined,
      lastStored: null,
    };
    const { tracker } = tracked;
    this.#labs.set(lab, tracked);
    const leave = () => {
      tracker.stopObserving(this.now());
      this.#store(tracked, tracker.incident, true);
    };
    if (tracked.pages++ === 0)
      tracked.stop = this.labs.watch(
        lab,
        (view) => {
          this.#store(tracked, tracker.observe(view, this.now()), true);
          this.#store(tracked, tracker.incident, false);
        },
        () => {
          this.#labs.delete(lab);
          leave();
        },
      );
    return () => {
      if (--tracked.pages > 0) return;
      tracked.stop();
      leave();
    };
  }

  /** Resolves when all pending incidents are stored. */
  written(): Promise<void> {
    return this.#writing;
  }

  /** Stores an incident, unless it was too short or has hardly changed since it was last stored. */
  #store(tracked: TrackedLab, incident: StoredIncident | null, isLast: boolean): void {
    const { lastStored } = tracked;
    if (incident === null || incident.until - incident.at < incidentGapMs) return;
    const fingerprint = ({ at, isRepaired, isReplaced, writes, faults }: StoredIncident) =>
      [at, isRepaired, isReplaced, writes, faults.length].join();
    const isSame = lastStored !== null && fingerprint(lastStored) === fingerprint(incident);
    if (isSame && incident.until - lastStored.until < (isLast ? 1 : storeIntervalMs)) return;
    tracked.lastStored = incident;
    this.#writing = this.#writing.then(() => this.save(incident));
  }
}
