import type { Millis } from '../../../../../shared/model/observed.ts';
import { ProblemDebouncer, suspicionMs } from '../../../../core/observers/problem-debouncer.ts';
import type { ObservedLab } from '../../../../core/observers/observed-lab.ts';

/** How long a node may take to start its daemons. */
const nodeStartupMs = 15_000;

/**
 * A problem is *preexisting* if it was probably there before the observer started. The observer must then find it
 * within this time after all its sources have first responded.
 */
const initialPollMs = 5000;
/**
 * How long each kind of problem must persist before it is reported. The delay for a preexisting problem is short,
 * because `quorate inspect` waits for it.
 */
const debounceMs = {
  /** A state that is never transient, e.g. a paused daemon. */
  certain: { preexisting: 0, newlyAppeared: 0 },
  /** A daemon that has stopped or is misconfigured. This is transient only while an action restarts the daemon. */
  ended: { preexisting: 0, newlyAppeared: 2000 },
  /** Something is missing that may be about to appear, e.g. a daemon that has not started. */
  absent: { preexisting: 3000, newlyAppeared: 15_000 },
  /** A setting that is incomplete. No startup explains that, but settings follow a change of members a moment later. */
  setting: { preexisting: 3000, newlyAppeared: 15_000 },
  /** A daemon that has failed to respond in time. */
  busy: { preexisting: 4000, newlyAppeared: 25_000 },
  /**
   * A problem that may be the passing effect of a change of leader. A client reconnects to the next server only every 8
   * s.
   */
  slow: { preexisting: 6000, newlyAppeared: 25_000 },
  /**
   * A daemon that makes no progress. It may be waiting for the lock of a dead client, which a server releases after 10
   * s.
   */
  stalled: { preexisting: 6000, newlyAppeared: 15_000 },
  /** A tunnel that passes no packets. */
  down: { preexisting: 0, newlyAppeared: 5000 },
  /** A tunnel that only passes small packets, which no startup explains. */
  narrow: { preexisting: 0, newlyAppeared: 5000 },
  /** A tunnel that exists at one end only. */
  half: { preexisting: 5000, newlyAppeared: 25_000 },
};

type ProblemKind = keyof typeof debounceMs;

/**
 * When a problem appeared. `startup` is a problem that the observer found at its start, while a node was starting. It
 * has the delay of a new problem, for which `quorate inspect` does not wait, so it is suspected at once.
 */
type Origin = 'preexisting' | 'startup' | 'new';

/**
 * How long a backlog (work that a daemon has not processed) is remembered while it cannot be observed, as during an
 * election. After that, the same backlog counts as new.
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
 * @param key identifies the problem from one round to the next
 * @param isBacklog whether the problem is a backlog. If a backlog was due before an election hid it, it is due again at
 *   once when it reappears
 * @returns whether the problem is *due*: it has persisted long enough for a warning
 */
export type IsDue = (key: string, kind: ProblemKind, nodes: readonly TimedNode[], isBacklog?: boolean) => boolean;

/**
 * Debounces the problems of daemons and tunnels, so that transient ones cause no warning. How long a problem must
 * persist depends on its kind, on whether it is preexisting, and on how recently its nodes started.
 */
export class FaultDelays {
  readonly #observerStartedAt: Millis;
  readonly #debouncer: ProblemDebouncer;
  #originByKey = new Map<string, Origin>();
  /**
   * When each due backlog was last seen. The key includes the start times of its nodes, so a restart makes it a new
   * backlog.
   */
  readonly #dueBacklogSeenAt = new Map<string, Millis>();
  #dueKeys = new Set<string>();
  #lastRoundAt = 0;
  #isWarningImminent = false;

  constructor(
    private readonly lab: Pick<ObservedLab, 'now' | 'getSettledMs' | 'reportChange'> &
      Partial<Pick<ObservedLab, 'pace'>>,
  ) {
    this.#observerStartedAt = lab.now();
    this.#debouncer = new ProblemDebouncer(lab.reportChange, lab.pace);
  }

  /** Whether a preexisting problem is not due yet, and so will get its warning within seconds. */
  get waiting(): boolean {
    return this.#isWarningImminent;
  }

  close(): void {
    this.#debouncer.close();
  }

  /**
   * Runs one round: a pass over all present problems, in which `check` reports each through `isDue`. Problems that it
   * does not report are forgotten, except for backlogs that were due.
   */
  runRound<T>(check: (isDue: IsDue) => T): T {
    const now = this.lab.now();
    const formerOriginByKey = this.#originByKey;
    this.#originByKey = new Map();
    this.#dueKeys = new Set();
    this.#isWarningImminent = false;
    this.#forgetLongHiddenBacklogs(now);
    this.#lastRoundAt = now;
    return this.#debouncer.runRound(now, (hasPersisted) =>
      check((key, kind, nodes, isBacklog = false) => {
        const backlogKey = `${key} ${nodes.map(({ since }) => since).join()}`;
        if (this.#dueBacklogSeenAt.has(backlogKey)) {
          this.#dueBacklogSeenAt.set(backlogKey, now);
          this.#dueKeys.add(key);
          return true;
        }
        // This is decided when a problem first appears, and then carried over to later rounds.
        const origin = formerOriginByKey.get(key) ?? this.#findOrigin(kind, nodes);
        this.#originByKey.set(key, origin);
        const isPreexisting = origin === 'preexisting';
        const delayMs = isPreexisting ? debounceMs[kind].preexisting : getNewProblemDelayMs(kind, nodes, now);
        const isProblemDue = hasPersisted(key, delayMs * getTimeoutFactor(nodes));
        if (!isProblemDue && isPreexisting) this.#isWarningImminent = true;
        if (isProblemDue && isBacklog) this.#dueBacklogSeenAt.set(backlogKey, now);
        if (isProblemDue) this.#dueKeys.add(key);
        return isProblemDue;
      }),
    );
  }

  /**
   * Returns what `check` would have found in the last round if the problems that are still being timed had been due, or
   * nothing if there were none. It records nothing.
   */
  suppose<T>(check: (isDue: IsDue) => readonly T[]): readonly T[] {
    const isFromStartup = (key: string) => this.#originByKey.get(key) === 'startup';
    const isPending = (key: string) => isFromStartup(key) && !this.#dueKeys.has(key);
    if (!this.#debouncer.hasSuspects && ![...this.#originByKey.keys()].some(isPending)) return [];
    return check(
      (key) => this.#dueKeys.has(key) || isFromStartup(key) || this.#debouncer.isSuspected(key, suspicionMs),
    );
  }

  #forgetLongHiddenBacklogs(now: Millis): void {
    for (const [backlogKey, lastSeenAt] of this.#dueBacklogSeenAt) {
      const wasHiddenInLastRound = lastSeenAt < this.#lastRoundAt;
      if (wasHiddenInLastRound && now - lastSeenAt > maxHiddenBacklogMs) this.#dueBacklogSeenAt.delete(backlogKey);
    }
  }

  #findOrigin(kind: ProblemKind, nodes: readonly TimedNode[]): Origin {
    const msSinceAllSourcesResponded = this.lab.getSettledMs();
    if (msSinceAllSourcesResponded >= initialPollMs * getTimeoutFactor(nodes)) return 'new';
    return mayBeCausedByStartup(kind, nodes, this.#observerStartedAt) ? 'startup' : 'preexisting';
  }
}

/** Returns the delay for a newly appeared problem. While one of its nodes starts, that is at least `nodeStartupMs`. */
function getNewProblemDelayMs(kind: ProblemKind, nodes: readonly TimedNode[], now: Millis): number {
  const startupGraceMs = mayBeCausedByStartup(kind, nodes, now) ? nodeStartupMs : 0;
  return Math.max(debounceMs[kind].newlyAppeared, startupGraceMs);
}

/** Whether one of the nodes was still starting at this time, and the problem is of a kind that a startup can cause. */
function mayBeCausedByStartup(kind: ProblemKind, nodes: readonly TimedNode[], at: Millis): boolean {
  if (kind === 'certain' || kind === 'ended' || kind === 'narrow' || kind === 'setting') return false;
  const startupMs = nodeStartupMs * getTimeoutFactor(nodes);
  return !nodes.every(({ since }) => at - (since ?? 0) >= startupMs);
}

/** Returns the timeout factor of the slowest node. */
function getTimeoutFactor(nodes: readonly TimedNode[]): number {
  return Math.max(...nodes.map((node) => node.timeoutFactor));
}
