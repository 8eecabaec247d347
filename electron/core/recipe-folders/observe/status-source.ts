import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { PolledSource } from '../../observers/polled-source.ts';
import type { StatusResponse, StatusFailure } from './query-status.ts';
import type { StatusLine } from './status-line.ts';
import type { Pace } from '../../../lib/pace.ts';

/**
 * The polling intervals: `quick` right after a change, `usual` for a while afterwards, and `calm` when nothing is
 * happening.
 */
const pollIntervalsMs = { quick: 200, usual: 1000, calm: 2000 } as const;

/** How long polling stays quick after a change. */
const quickPeriodMs = 3000;
/** The same for a server that does not work. This period also begins when the source is created. */
const quickPeriodIfNotWorkingMs = 20_000;
/** How long after a change the polling of a working server becomes calm. */
const calmAfterMs = 15_000;

/** The clock, the query and the callbacks of a `StatusSource`. */
export interface StatusSourceOptions {
  readonly now: () => Millis;
  readonly pace: Pace;
  /** Runs the status script once. @throws LabError if the node cannot be reached */
  readonly query: () => Promise<StatusResponse>;
  readonly onClose: () => void;
  /**
   * Returns this node's offset within each calm polling round, from 0 to below 1, so that the nodes are polled at
   * different times.
   */
  readonly getPollOffset: () => number;
  /**
   * Called after each poll with what has changed: `roles` (then the other nodes' reports have probably changed too),
   * only `details`, or nothing (null).
   */
  readonly onResponse: (change: 'roles' | 'details' | null) => void;
}

/** A server *works* if it leads, or if it follows and does not report that it has lost its connection. */
const isWorking = (status: StatusLine | null): boolean =>
  status?.role === 'leader' || (status?.role === 'follower' && status.connected !== false);

/**
 * Polls the status script of one database in one node, more often after a change, and holds the latest result. The base
 * class runs the loop: `pollOnce`, then `afterPoll`, and then a pause of `getPollIntervalMs`.
 */
export class StatusSource extends PolledSource {
  /** The last valid status. It is current only while `answers` is true. */
  status: StatusLine | null = null;
  /** Why the script has failed in the last poll. Null if it has succeeded, or could not be run at all. */
  failure: StatusFailure | null = null;
  /** Whether the node has the marker file that shows that it was set up as a member. Null while that is unknown. */
  hasMemberMarker: boolean | null = null;
  /** Whether the server has ever been seen as a leader or a connected follower. */
  hasWorked = false;
  /** When the server was last seen working without a warning or outage. */
  lastHealthyAt: Millis | null = null;
  /** The parts of the last result that describe roles, as JSON. Null before the first poll. */
  #rolesJson: string | null = null;
  /** When the roles last changed or `wake` was called. Until `#hasSeenChange`, it is when the source was created. */
  #changedAt: Millis;
  #hasSeenChange = false;
  #hasPolledOnceMore = false;
  #lastDurationMs = 0;

  constructor(private readonly options: StatusSourceOptions) {
    super(options.now, options.pace);
    this.#changedAt = options.now();
    void this.poll();
  }

  /**
   * Whether a caller who wants a complete view need not wait for this source any longer. That is so after the first
   * poll, unless the script has timed out and has only been unresponsive for a few seconds (`mayBeSlow`): on a busy
   * machine, the next response may arrive in time.
   */
  override get settled(): boolean {
    if (this.asking) return false;
    const isEarlyTimeout = this.failure?.hasTimedOut === true && this.mayBeSlow;
    return !isEarlyTimeout;
  }

  get isBusy(): boolean {
    return this.isPollInProgress;
  }

  /** Polls at once, and more often for a while, because something has changed elsewhere in the lab. */
  wake(): void {
    this.#recordChange();
    void this.poll();
  }

  /**
   * Polls a second time at once, for a one-off inspection that needs two responses and should not wait for the next
   * round. Only the first call has an effect.
   */
  pollOnceMore(): void {
    if (this.#hasPolledOnceMore) return;
    this.#hasPolledOnceMore = true;
    void this.poll();
  }

  override close(): void {
    super.close();
    this.options.onClose();
  }

  protected async pollOnce(): Promise<void> {
    const { now, query } = this.options;
    const startedAt = now();
    try {
      const response = await query();
      // Ignore the result if the source was closed: a script that was killed or frozen together with its node has not
      // failed.
      if (!this.isActive) return;
      this.hasMemberMarker = response.hasMemberMarker ?? this.hasMemberMarker;
      this.failure = 'failure' in response ? response.failure : null;
      if ('status' in response) this.#recordStatus(response.status, startedAt);
      else this.recordNoResponse();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // The node cannot be reached, which is not a failure of the script.
      this.failure = null;
      this.recordNoResponse();
    } finally {
      this.#lastDurationMs = now() - startedAt;
    }
  }

  /**
   * Compares the result with that of the last poll, and reports whether roles, only details, or nothing has changed.
   */
  protected afterPoll(): void {
    const { answers, status, hasMemberMarker } = this;
    const rolesJson = JSON.stringify([
      answers,
      hasMemberMarker,
      status?.role,
      status?.leader,
      status?.connected,
      status?.members,
    ]);
    const haveRolesChanged = this.#rolesJson !== null && this.#rolesJson !== rolesJson;
    this.#rolesJson = rolesJson;
    if (haveRolesChanged) this.#recordChange();
    const hasAnythingChanged = this.hasResultChanged(rolesJson, status, this.failure);
    if (haveRolesChanged) this.options.onResponse('roles');
    else this.options.onResponse(hasAnythingChanged ? 'details' : null);
  }

  protected getPollIntervalMs(): number {
    const { now, getPollOffset } = this.options;
    const sinceChangeMs = now() - this.#changedAt;
    const isNotWorking = !this.answers || !isWorking(this.status);
    const hasJustChanged = this.#hasSeenChange && sinceChangeMs < quickPeriodMs;
    const mayWorkSoon = isNotWorking && sinceChangeMs < quickPeriodIfNotWorkingMs;
    const isQuick = hasJustChanged || mayWorkSoon;
    // Scale with the script's duration: on a busy machine, quick polls would slow down the server that they observe.
    if (isQuick) return Math.min(pollIntervalsMs.usual, Math.max(pollIntervalsMs.quick, 4 * this.#lastDurationMs));
    const hasChangedRecently = this.#hasSeenChange && sinceChangeMs < calmAfterMs;
    if (isNotWorking || hasChangedRecently) return pollIntervalsMs.usual;
    // Poll when this node's turn in the calm round comes, but no sooner than usual. As the nodes take turns, one of
    // them soon sees a new leader, and wakes the others.
    const offsetMs = Math.round(getPollOffset() * pollIntervalsMs.calm);
    const untilNextTurnMs = pollIntervalsMs.calm - ((now() + offsetMs) % pollIntervalsMs.calm);
    return Math.max(pollIntervalsMs.usual, untilNextTurnMs);
  }

  #recordStatus(status: StatusLine, polledAt: Millis): void {
    this.status = status;
    this.hasWorked ||= isWorking(status);
    const isHealthy = isWorking(status) && status.warning === undefined && status.outage === undefined;
    if (isHealthy) this.lastHealthyAt = polledAt;
    this.recordResponse();
  }

  #recordChange(): void {
    this.#hasSeenChange = true;
    this.#changedAt = this.options.now();
  }
}
