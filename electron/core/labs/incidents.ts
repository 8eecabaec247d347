import { incidentGapMs, IncidentTracker } from '../../../shared/incident/incident-tracker.ts';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import type { Labs } from './labs.ts';

/** How often an ongoing incident is stored if only its duration has changed. */
const storeIntervalMs = 10_000;

interface TrackedLab {
  readonly tracker: IncidentTracker;
  openPages: number;
  stopWatching: () => void;
  lastStored: StoredIncident | null;
}

/**
 * Stores the incidents of the labs that are open in the app. While at least one page shows a lab, an `IncidentTracker`
 * derives the current incident from the views of the lab and of Keep writing. That incident is stored as it grows, and
 * a last time when a new incident replaces it or the watching ends.
 */
export class IncidentRecorder {
  readonly #labs = new Map<string, TrackedLab>();
  #pendingSaves = Promise.resolve();

  /** @param save stores an incident; must not throw */
  constructor(
    private readonly labs: Pick<Labs, 'watch' | 'isChangedByOtherProcess'>,
    private readonly save: (incident: StoredIncident) => Promise<void>,
    private readonly watchWriting: (lab: string, listener: (view: WritingView | null) => void) => () => void,
    private readonly now: () => number = Date.now,
  ) {}

  /**
   * Tracks a lab's incidents for one page of the app.
   * @returns a function to call when the page no longer shows the lab
   */
  track(labName: string): () => void {
    const tracked = this.#labs.get(labName) ?? {
      tracker: new IncidentTracker(),
      openPages: 0,
      stopWatching: () => undefined,
      lastStored: null,
    };
    const { tracker } = tracked;
    this.#labs.set(labName, tracked);
    const finishTracking = () => {
      tracker.stopObserving(this.now());
      this.#storeIfChanged(tracked, tracker.incident, /* isFinal */ true);
    };
    tracked.openPages++;
    if (tracked.openPages === 1) {
      const stopWatchingWriting = this.watchWriting(labName, (writing) => {
        tracker.observeWriting(writing);
        this.#storeIfChanged(tracked, tracker.incident, /* isFinal */ false);
      });
      const stopWatchingLab = this.labs.watch(
        labName,
        (view) => {
          const hasOtherRun = this.labs.isChangedByOtherProcess(labName);
          // What looks like a fault may be the work of another process, such as a deploy that has not finished.
          if (hasOtherRun === null) return;
          const replacedIncident = tracker.observe(view, this.now(), { hasOtherRun });
          this.#storeIfChanged(tracked, replacedIncident, /* isFinal */ true);
          this.#storeIfChanged(tracked, tracker.incident, /* isFinal */ false);
        },
        () => {
          // The watch has ended because the lab is gone.
          this.#labs.delete(labName);
          stopWatchingWriting();
          finishTracking();
        },
        // The pages decide how closely the lab is observed.
        { needsUsage: false, allowsReducedPace: true },
      );
      tracked.stopWatching = () => {
        stopWatchingLab();
        stopWatchingWriting();
      };
    }
    return () => {
      tracked.openPages--;
      if (tracked.openPages > 0) return;
      tracked.stopWatching();
      finishTracking();
    };
  }

  /** Resolves when all pending incidents are stored. */
  flush(): Promise<void> {
    return this.#pendingSaves;
  }

  /**
   * Stores an incident, unless it was too short or has hardly changed since it was last stored.
   * @param isFinal the incident will not be updated again, so any change of its duration is stored
   */
  #storeIfChanged(tracked: TrackedLab, incident: StoredIncident | null, isFinal: boolean): void {
    const { lastStored } = tracked;
    if (incident === null) return;
    const durationMs = incident.until - incident.at;
    if (durationMs < incidentGapMs) return;
    const fingerprint = ({ at, isRepaired, isReplaced, writes, faults, reactions, client }: StoredIncident) =>
      JSON.stringify([
        [at, isRepaired, isReplaced, writes, faults.length, reactions?.length],
        [client?.outages, client?.failedOn, client?.lost, client?.atRisk === 0],
      ]);
    const isSameApartFromDuration = lastStored !== null && fingerprint(lastStored) === fingerprint(incident);
    const minGrowthMs = isFinal ? 1 : storeIntervalMs;
    if (isSameApartFromDuration && incident.until - lastStored.until < minGrowthMs) return;
    tracked.lastStored = incident;
    this.#pendingSaves = this.#pendingSaves.then(() => this.save(incident));
  }
}
