/** The challenge in a lab, as far as the learner may know it. */
export interface Challenge {
  /** The name of its lab. */
  readonly lab: string;
  /** The name of its recipe. */
  readonly recipe: string;
  /** As in `--level`. */
  readonly level: 'easy' | 'medium' | 'hard';
  /** The same recipe, level and seed give the same challenge again. */
  readonly seed: number;
  /** The stage that the challenge has reached. */
  readonly state: 'starting' | 'failed' | 'running' | 'solved' | 'given-up';
  /** The symptom, as a user of the lab would report it. */
  readonly report: string;
  /** The conditions that solve the challenge, with the results of the last check. */
  readonly goals: readonly ChallengeGoal[];
  /** The hints that were requested, in their order. */
  readonly hints: readonly ChallengeHint[];
  /** The explanation of the challenge. Null until it is solved or given up. */
  readonly ending: ChallengeEnding | null;
}

/** One of the three conditions that solve a challenge. */
export interface ChallengeGoal {
  /**
   * `client`: a client on each node succeeds. `margin`: the lab can lose as many nodes as before. `data`: the data from
   * before is still there.
   */
  readonly id: 'client' | 'margin' | 'data';
  /** The condition as text. */
  readonly text: string;
  /** Null before the first check, and if the check was inconclusive. */
  readonly isMet: boolean | null;
  /** Why the condition is not met. Can be empty. */
  readonly seen: string;
  /** The request that has failed, if `seen` is about a client. Secrets are masked. */
  readonly failure?: {
    /** The node on which the client ran. */
    readonly node: string;
    /** Its script, for Bash on that node. */
    readonly command: string;
    /** The last lines that it printed, or else how it ended. */
    readonly error: string;
  };
}

/** A hint of a challenge. */
export interface ChallengeHint {
  /** Where to look, the log line that shows the cause, or the repair. */
  readonly kind: 'where' | 'line' | 'repair';
  /** The text of the hint. For `repair`, each line is a command for a POSIX shell. */
  readonly lines: readonly string[];
  /** For `repair`: the commands of `lines`, with their reasons. */
  readonly steps?: readonly ChallengeRepairStep[];
}

/** A step of the repair of a challenge. */
export interface ChallengeRepairStep {
  /** The reason for the step. Can be empty. */
  readonly why: string;
  /** Commands for a POSIX shell. */
  readonly commands: readonly string[];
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
    /** The model repair, as commands for a POSIX shell. */
    readonly repair: readonly string[];
    /** The commands of `repair`, with their reasons. Missing if an earlier release started the challenge. */
    readonly steps?: readonly ChallengeRepairStep[];
  }[];
  /** The learner's commands, oldest first. */
  readonly typed: readonly {
    /** In milliseconds since 1970. */
    readonly at: number;
    /** The node on which it was typed. Null for a change through Quorate. */
    readonly node: string | null;
    /** The command, with masked secrets. */
    readonly text: string;
  }[];
  /** An unsolved challenge to go on with. Null if there is none. */
  readonly next: {
    /** The name of its recipe. */
    readonly recipe: string;
    /** As in `--level`. */
    readonly level: 'easy' | 'medium' | 'hard';
    /** As in `--seed`. */
    readonly seed: number;
  } | null;
}
