/** The challenge in a lab, as far as the learner may know it. */
export interface Challenge {
  /** The name of its lab. */
  readonly lab: string;
  /** The name of its recipe. */
  readonly recipe: string;
  /** As in `--level`. */
  readonly level: 'easy' | 'medium' | 'hard';
  /** With its recipe and level, it gives the same challenge again. */
  readonly seed: number;
  /** The stage that the challenge has reached. */
  readonly state: 'starting' | 'failed' | 'running' | 'solved' | 'given-up';
  /** What a user would report. */
  readonly report: string;
  /** What solves it, with the results of the last check. */
  readonly goals: readonly ChallengeGoal[];
  /** The hints that were requested, in their order. */
  readonly hints: readonly ChallengeHint[];
  /** Null until it is solved or given up. */
  readonly ending: ChallengeEnding | null;
}

/** One of the three conditions that solve a challenge. */
export interface ChallengeGoal {
  /** A client succeeds, the lab can lose what it could before, or the data from before is there. */
  readonly id: 'client' | 'margin' | 'data';
  /** The condition as text. */
  readonly text: string;
  /** Null before the first check, and if the check was inconclusive. */
  readonly isMet: boolean | null;
  /** Why it is not met. Can be empty. */
  readonly seen: string;
}

/** A hint of a challenge. */
export interface ChallengeHint {
  /** Where to look, the log line that shows the cause, or the repair. */
  readonly kind: 'where' | 'line' | 'repair';
  /** For `repair`, each is a command for a POSIX shell. */
  readonly lines: readonly string[];
}

/** What the learner sees afterwards. */
export interface ChallengeEnding {
  /** One for each trouble, in the order of their repairs. */
  readonly causes: readonly {
    /** The trouble's name, as in `quorate recipe test`. */
    readonly name: string;
    /** What was done to the lab. */
    readonly title: string;
    /** The warning that was hidden. */
    readonly warning: string;
    /** The shortest repair, as commands for a POSIX shell. */
    readonly repair: readonly string[];
  }[];
  /** The learner's commands, oldest first. */
  readonly typed: readonly {
    /** In milliseconds since 1970. */
    readonly at: number;
    /** Null for a change through Quorate. */
    readonly node: string | null;
    /** With masked secrets. */
    readonly text: string;
  }[];
}
