import type { Millis } from '../../../../../shared/model/observed.ts';
import { Lasting } from '../../../../core/observers/lasting.ts';
import type { ObservedLab } from '../../../../core/observers/observed-lab.ts';

/**
 * Milliseconds. `start`: a node gets this long to start its daemons. `firstLook`: a problem that shows this soon after
 * the first answers is probably older.
 */
const times = { start: 15_000, firstLook: 5000 };
/**
 * Milliseconds that a problem must last. `found`: it was there at the first look, and `inspect` waits for it. `begun`:
 * it was seen to begin, e.g. in a run.
 */
const delays = {
  /** Only a person causes it. */
  certain: { found: 0, begun: 0 },
  /** The same, but an action may be restarting the daemon. */
  ended: { found: 0, begun: 2000 },
  absent: { found: 3000, begun: 15_000 },
  /** It has missed an answer already. */
  busy: { found: 4000, begun: 25_000 },
  /** It also ends by itself after a change of leader: a client tries one of three servers only every 8 s. */
  slow: { found: 6000, begun: 25_000 },
  /** A server takes 10 s to drop a client that is dead, and its lock with it. */
  stalled: { found: 6000, begun: 15_000 },
  down: { found: 0, begun: 5000 },
  half: { found: 5000, begun: 25_000 },
};

/** Milliseconds for which an election can hide a backlog. Later, one with the same key is a new one. */
const longestHidden = 60_000;

export interface TimedNode {
  /** When the node started. */
  readonly since: Millis | null;
  readonly timeoutFactor: number;
}

/**
 * Reports that a problem of these nodes exists now.
 * @param isBacklog the key names work that is not done. If it is seen again, e.g. after an election has hidden it, it
 *   has lasted all the time
 * @returns whether it has lasted long enough for a warning
 */
export type IsDue = (
  key: string,
  kind: keyof typeof delays,
  nodes: readonly TimedNode[],
  isBacklog?: boolean,
) => boolean;

/**
 * How long problems of daemons and tunnels have lasted. The time that they need depends on when they began, and on the
 * age of their nodes.
 */
export class FaultDelays {
  readonly #openedAt: Millis;
  readonly #lasting: Lasting;
  /** The problems of the last round, and whether each was there at the first look. */
  #problems = new Map<string, boolean>();
  /** The backlogs that have lasted long enough, each with the start of its nodes, and when they were last seen. */
  readonly #backlogs = new Map<string, Millis>();
  #roundAt = 0;
  #waiting = false;

  constructor(private readonly lab: Pick<ObservedLab, 'now' | 'settledFor' | 'changed'>) {
    this.#openedAt = lab.now();
    this.#lasting = new Lasting(lab.changed);
  }

  /** A problem that was there at the first look gets its warning within seconds. */
  get waiting(): boolean {
    return this.#waiting;
  }

  close(): void {
    this.#lasting.close();
  }

  /** See `Lasting.round`. */
  round<T>(check: (isDue: IsDue) => T): T {
    const now = this.lab.now();
    const before = this.#problems;
    this.#problems = new Map();
    this.#waiting = false;
    for (const [backlog, at] of this.#backlogs)
      if (at < this.#roundAt && now - at > longestHidden) this.#backlogs.delete(backlog);
    this.#roundAt = now;
    return this.#lasting.round(now, (lasts) =>
      check((key, kind, nodes, isBacklog = false) => {
        const backlog = `${key} ${nodes.map(({ since }) => since).join()}`;
        if (this.#backlogs.has(backlog)) {
          this.#backlogs.set(backlog, now);
          return true;
        }
        const timeoutFactor = Math.max(...nodes.map((node) => node.timeoutFactor));
        const isOld = (at: Millis) =>
          kind === 'certain' ||
          kind === 'ended' ||
          nodes.every(({ since }) => at - (since ?? 0) >= times.start * timeoutFactor);
        const found =
          before.get(key) ?? (isOld(this.#openedAt) && this.lab.settledFor() < times.firstLook * timeoutFactor);
        this.#problems.set(key, found);
        const ms = found ? delays[kind].found : Math.max(delays[kind].begun, isOld(now) ? 0 : times.start);
        const due = lasts(key, ms * timeoutFactor);
        if (!due && found) this.#waiting = true;
        if (due && isBacklog) this.#backlogs.set(backlog, now);
        return due;
      }),
    );
  }
}
