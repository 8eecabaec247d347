/** One version of a recipe that is a folder. */
export interface RecipeVersion {
  /** The SHA-256 of the folder's files. */
  readonly hash: string;
  /**
   * Where the version comes from. `shipped`: it is part of Quorate. `added`: the user has added it to the list of
   * recipes. `folder`: it was read from a folder without being added. `lab`: it is only known from a lab or snapshot.
   */
  readonly origin: 'shipped' | 'added' | 'folder' | 'lab';
  /**
   * The absolute path that the version was read from. Missing if it is shipped, was uploaded, or the path is not known.
   */
  readonly folder?: string;
  /** The last `quorate recipe test` of this version on this machine. Missing if there was none. */
  readonly test?: RecipeTestResult;
}

/** The stored result of a run of `quorate recipe test`. */
export interface RecipeTestResult {
  /** Whether no case has failed. */
  readonly passed: boolean;
  /**
   * Which cases have run: all (`full`), those of `--quick` (`quick`), or those of `--only` (`part`). A passing test
   * does not replace the stored result of a test with more cases.
   */
  readonly scope: 'full' | 'quick' | 'part';
  /** Milliseconds since 1970. */
  readonly endedAt: number;
  /** How many cases have run. */
  readonly cases: number;
  /** Titles of the cases that have failed. */
  readonly failed: readonly string[];
  /** Findings that do not fail the test, e.g. where the headline promises too little. */
  readonly warnings: readonly string[];
}

/** What a user sees before approving a recipe. All texts are free of control characters. */
export interface RecipeReview extends RecipeVersion {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  /** Whether this version may run. Shipped recipes and new versions of a trusted folder need no approval. */
  readonly approved: boolean;
  /** The Dockerfile, then `recipe.yaml`, which contains all scripts, then the other files. */
  readonly files: readonly ReviewedFile[];
  /**
   * Set if only `recipe.yaml` is known, because it was read from a lab. The recipe's image may already exist, but
   * cannot be built.
   */
  readonly partial?: true;
  readonly privileges: readonly ReviewedPrivilege[];
  /**
   * The version of this recipe that was approved last. The files' `change` and `difference`, and the privileges'
   * `isNew`, compare with that version.
   */
  readonly earlier?: { readonly hash: string; readonly removedFiles: readonly string[] };
  /**
   * The hash of another version that was added under this name. Adding the reviewed version replaces that one for new
   * labs.
   */
  readonly replaces?: string;
}

/** A file of a recipe. */
export interface ReviewedFile {
  readonly path: string;
  readonly bytes: number;
  /** Null if it is not text, or too long to show. */
  readonly text: string | null;
  readonly change?: 'new' | 'changed' | 'same';
  /** The diff of a changed text file. Each line begins with `+`, `-` or a space; `@ line 12` begins a hunk. */
  readonly difference?: readonly string[];
}

/** A privilege that a recipe asks for. */
export interface ReviewedPrivilege {
  /** The privilege's name, e.g. `net-admin`. */
  readonly need: string;
  /** What the privilege allows, in Quorate's words. */
  readonly text: string;
  /** The author's reason. */
  readonly reason: string;
  /**
   * How far the privilege reaches. A `network` privilege is highlighted in the review. A `host` privilege is only
   * granted in virtual machines, or with `--allow`.
   */
  readonly level: 'usual' | 'network' | 'host';
  /** Set if the user has already allowed this `host` privilege. */
  readonly allowed?: true;
  readonly isNew?: true;
}

/** The result of `quorate recipe test`. */
export interface TestReport {
  readonly recipe: string;
  /** The SHA-256 of the recipe's files. */
  readonly hash: string;
  /** Which cases were chosen: all (`full`), those of `--quick` (`quick`), or those of `--only` (`part`). */
  readonly scope: 'full' | 'quick' | 'part';
  /** Whether every chosen case has ended, and none has failed. */
  readonly passed: boolean;
  readonly seconds: number;
  readonly cases: readonly CaseResult[];
  /** The labs that were kept after a failure, on request. */
  readonly kept: readonly string[];
}

/** A case of a recipe test. */
export interface CaseResult {
  /** `GROUP/NAME`, e.g. `verdict/leader-paused`. */
  readonly id: string;
  readonly title: string;
  /** The worst result of the case's checks, or `not-run` if the test ended before this case did. */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped' | 'not-run';
  readonly seconds: number;
  readonly checks: readonly Check[];
}

/** One claim that a case has tested, and the result. */
export interface Check {
  /** What was done, e.g. `kill node-1 (leader)`. */
  readonly what: string;
  /** What the recipe or the headline claimed, e.g. `writes go on`. */
  readonly claimed: string;
  readonly happened: string;
  /**
   * `warning`: e.g. the headline promised too little. `skipped`: another case tests the same claim, or a quick test
   * leaves it out.
   */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** Lines for the author: the headline, and what scripts have printed. */
  readonly details?: readonly string[];
}
