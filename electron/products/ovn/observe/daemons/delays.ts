import type { Millis } from '../../../../../shared/model/observed.ts';
import { ProblemDebouncer } from '../../../../core/observers/problem-debouncer.ts';
import type { ObservedLab } from '../../../../core/observers/observed-lab.ts';

/**
 * Two time windows. `start` is how long a node may take to start its daemons. `initialPoll` begins with the observer's
 * first responses; a problem that appears within it counts as preexisting.
 */
const windowsMs = { start: 15_000, initialPoll: 5000 };
/**
 * How long each kind of problem must persist before it is reported.
 * `found` applies to a preexisting problem: one that was already there at the initial poll. `quorate inspect` waits for
 * this delay, so it is short.
 * `begun` applies to a problem that was seen to begin, e.g. during a run.
 */
const debounceMs = {
  /** A state that only a person causes, e.g. a paused daemon. */
  certain: { found: 0, begun: 0 },
  /** A state that only a person causes, unless an action is restarting the daemon. */
  ended: { found: 0, begun: 2000 },
  /** Something is missing that may be about to appear, e.g. a daemon that has not started. */
  absent: { found: 3000, begun: 15_000 },
  /** A daemon that has already missed a response. */
  busy: { found: 4000, begun: 25_000 },
  /**
   * A problem that also clears by itself after a change of leader: a client tries one of three servers only every 8 s.
   */
  slow: { found: 6000, begun: 25_000 },
  /** No progress. A server takes 10 s to drop a dead client, and with it that client's lock. */
  stalled: { found: 6000, begun: 15_000 },
  /** A tunnel that passes no packets. */
  down: { found: 0, begun: 5000 },
  /** A tunnel that exists at one end only. */
  half: { found: 5000, begun: 25_000 },
};

/**
 * How long a backlog (work that a daemon has not processed) is remembered while it is not seen, as during an election.
 * After that, a backlog with the same key counts as new.
 */
const maxHiddenBacklogMs = 60_000;

/** The facts about a node on which the delay of its warnings depends. */
export interface TimedNode {
  /** When the node started. */
  readonly since: Millis | null;
  readonly timeoutFactor: number;
}

/**
 * Reports that a problem of these nodes exists at present.
 * @param key identifies the problem from one evaluation (round) to the next
 * @param isBacklog whether the key names unprocessed work. If the same work is seen again, e.g. after an election has
 *   hidden it, the problem counts as having persisted throughout
 * @returns whether the problem has persisted long enough for a warning
 */
export type IsDue = (
  key: string,
  kind: keyof typeof debounceMs,
  nodes: readonly TimedNode[],
  isBacklog?: boolean,
) => boolean;

/**
 * Debounces the problems of daemons and tunnels, so that transient ones cause no warning. How long a problem must
 * persist depends on its kind, on whether it existed at the initial poll, and on how recently its nodes started.
 */
export class FaultDelays {
  readonly #openedAt: Millis;
  readonly #debouncer: ProblemDebouncer;
  /** The problems of the last round, and whether each already existed at the initial poll. */
  #problems = new Map<string, boolean>();
  /**
   * The backlogs that have persisted long enough, with the time at which each was last seen. The key includes the start
   * times of their nodes.
   */
  readonly #backlogs = new Map<string, Millis>();
  #lastRoundAt = 0;
  #waiting = false;

  constructor(private readonly lab: Pick<ObservedLab, 'now' | 'settledFor' | 'reportChange'>) {
    this.#openedAt = lab.now();
    this.#debouncer = new ProblemDebouncer(lab.reportChange);
  }

  /** Whether a problem that existed at the initial poll will get its warning within seconds. */
  get waiting(): boolean {
    return this.#waiting;
  }

  close(): void {
    this.#debouncer.close();
  }

  /**
   * Runs one evaluation, in which `check` reports each present problem through `isDue`. Problems that it does not
   * report again are forgotten. A problem is due in these cases:
   * - It is a remembered backlog, which was due before.
   * - It is preexisting, and has persisted for its `found` delay.
   * - It is new, and has persisted for its `begun` delay, or for the startup window if that is longer and a node is
   *   still starting.
   */
  round<T>(check: (isDue: IsDue) => T): T {
    const now = this.lab.now();
    const previousProblems = this.#problems;
    this.#problems = new Map();
    this.#waiting = false;
    for (const [backlogKey, lastSeenAt] of this.#backlogs) {
      const wasHiddenInLastRound = lastSeenAt < this.#lastRoundAt;
      if (wasHiddenInLastRound && now - lastSeenAt > maxHiddenBacklogMs) this.#backlogs.delete(backlogKey);
    }
    this.#lastRoundAt = now;
    return this.#debouncer.round(now, (hasPersisted) =>
      check((key, kind, nodes, isBacklog = false) => {
        const backlogKey = `${key} ${nodes.map(({ since }) => since).join()}`;
        if (this.#backlogs.has(backlogKey)) {
          this.#backlogs.set(backlogKey, now);
          return true;
        }
        const timeoutFactor = Math.max(...nodes.map((node) => node.timeoutFactor));
        // A starting node does not cause the kinds `certain` and `ended`, so they get no grace period.
        const isPastStartup = (at: Millis) =>
          kind === 'certain' ||
          kind === 'ended' ||
          nodes.every(({ since }) => at - (since ?? 0) >= windowsMs.start * timeoutFactor);
        // This is decided when a problem first appears, and then carried from round to round.
        const isPreexisting =
          previousProblems.get(key) ??
          (isPastStartup(this.#openedAt) && this.lab.settledFor() < windowsMs.initialPoll * timeoutFactor);
        this.#problems.set(key, isPreexisting);
        const startupGraceMs = isPastStartup(now) ? 0 : windowsMs.start;
        const delayMs = isPreexisting ? debounceMs[kind].found : Math.max(debounceMs[kind].begun, startupGraceMs);
        const due = hasPersisted(key, delayMs * timeoutFactor);
        if (!due && isPreexisting) this.#waiting = true;
        if (due && isBacklog) this.#backlogs.set(backlogKey, now);
        return due;
      }),
    );
  }
}
