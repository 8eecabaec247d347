import type { LabView, PastView } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { eventBurstMs } from './recorder/marks.ts';
import { labWords } from './words.ts';

/**
 * A time this close before the start of a recording shows its first view. Times are displayed in whole seconds, so
 * "nothing at 18:45:51, begins at 18:45:51" would make no sense.
 */
const recordingStartToleranceMs = 2000;

/** Whether the recorded view is valid at this time. */
const hasViewFor = ({ view, from, until }: PastView, time: number): boolean =>
  view !== null && (from ?? -Infinity) <= time && time < until;

interface PastViewResponse {
  readonly shownTime: number;
  /** The time for which the view was requested. */
  readonly requestedTime: number;
  readonly recorded: PastView;
  readonly hasFailed: boolean;
}

/**
 * Time travel on the lab screen: holds the time selected in the flight recorder, and fetches the view of the lab that
 * the backend recorded at that time.
 */
export class PastViewState {
  #cursor = $state.raw<number | null>(null);
  #response = $state.raw<PastViewResponse | null>(null);
  #pendingRequest: { readonly shownTime: number; readonly requestedTime: number } | null = null;
  #isFetching = false;

  constructor(
    private readonly client: BackendClient,
    private readonly lab: string,
  ) {}

  /** The selected time by the backend's clock; null for live. */
  get cursor(): number | null {
    return this.#cursor;
  }

  /** The time that is shown. Null while live, and until the backend has responded. */
  get shownTime(): number | null {
    return this.#response?.shownTime ?? null;
  }

  /**
   * The time for which the view was requested, which is slightly later than `shownTime` if an event is selected. Null
   * whenever `shownTime` is null.
   */
  get requestedTime(): number | null {
    return this.#response?.requestedTime ?? null;
  }

  /**
   * The recorded view, or null if nothing was recorded (see `noViewReason`). Only valid while `shownTime` is not null.
   */
  get view(): LabView | null {
    return this.#response?.recorded.view ?? null;
  }

  /** Why there is no view; empty if there is one. */
  get noViewReason(): string {
    if (this.#response === null || this.#response.recorded.view !== null) return '';
    // Without a view, `from` and `until` bound the gap in the recording. `from` is null before the first recording.
    const { from, until } = this.#response.recorded;
    if (this.#response.hasFailed) return labWords.past.recordingUnavailable;
    return from === null ? labWords.past.beforeFirstRecording(until) : labWords.past.labWasClosed(from, until);
  }

  /**
   * Selects a time, and fetches its view unless the current view covers that time.
   * @param isEventTime whether an event happened at that time. The lab is then shown as it was just after the event.
   */
  seek(shownTime: number, isEventTime = false): void {
    this.#cursor = shownTime;
    // One change causes a burst of events, so the view is taken from after that burst.
    const requestedTime = isEventTime ? shownTime + eventBurstMs : shownTime;
    const previous = this.#response;
    if (previous !== null && hasViewFor(previous.recorded, requestedTime)) {
      this.#pendingRequest = null;
      this.#response = { ...previous, shownTime, requestedTime };
      return;
    }
    this.#pendingRequest = { shownTime, requestedTime };
    if (!this.#isFetching) void this.#fetchPending();
  }

  /** Returns to the live view. */
  returnToLive(): void {
    this.#cursor = null;
    this.#pendingRequest = null;
    this.#response = null;
  }

  /** Fetches views, one request at a time. Of the times selected during a request, only the last is fetched next. */
  async #fetchPending(): Promise<void> {
    this.#isFetching = true;
    for (let request = this.#pendingRequest; request !== null; request = this.#pendingRequest) {
      this.#pendingRequest = null;
      const { shownTime, requestedTime } = request;
      const response = await this.#fetchView(requestedTime).then(
        (recorded): PastViewResponse => ({
          shownTime,
          requestedTime: Math.max(requestedTime, recorded.from ?? requestedTime),
          recorded,
          hasFailed: false,
        }),
        (): PastViewResponse => ({
          shownTime,
          requestedTime,
          recorded: { view: null, from: null, until: 0 },
          hasFailed: true,
        }),
      );
      // The user may have returned to the live view meanwhile.
      if (this.#cursor !== null) this.#response = response;
    }
    this.#isFetching = false;
  }

  /** Fetches the view at a time. For a time just before a recording starts, returns that recording's first view. */
  async #fetchView(at: number): Promise<PastView> {
    const recorded = await this.client.call('lab.past', { lab: this.lab, at });
    if (recorded.view !== null || recorded.until - at > recordingStartToleranceMs) return recorded;
    return this.client.call('lab.past', { lab: this.lab, at: recorded.until });
  }
}
