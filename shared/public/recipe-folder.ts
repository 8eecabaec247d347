/** One version of a recipe that is a folder. */
export interface RecipeVersion {
  /** The SHA-256 of its files. */
  readonly hash: string;
  /**
   * `shipped` with Quorate, `added` to the list, read from a `folder` without being added, or only known from a `lab`
   * or snapshot.
   */
  readonly origin: 'shipped' | 'added' | 'folder' | 'lab';
  /** The absolute path that it was read from. Missing if it is shipped, was uploaded, or that is not known. */
  readonly folder?: string;
  /** The last `quorate recipe test` of this version on this machine. Missing if there was none. */
  readonly test?: RecipeTestResult;
}

/** The stored result of a run of `quorate recipe test`. */
export interface RecipeTestResult {
  /** Whether no case has failed. */
  readonly passed: boolean;
  /**
   * `quick` and `part` (`--only`) have left out cases. If such a run passes, it does not replace the stored result of a
   * run with more cases.
   */
  readonly scope: 'full' | 'quick' | 'part';
  /** Milliseconds since 1970. */
  readonly endedAt: number;
  /** How many cases have run. */
  readonly cases: number;
  /** Titles of the cases that have failed. */
  readonly failed: readonly string[];
  /** Findings that do not fail the test, e.g. where the verdict promises too little. */
  readonly warnings: readonly string[];
}

/** What a user sees before approving a recipe. All texts are free of control characters. */
export interface RecipeReview extends RecipeVersion {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  /** Whether this version may run. Shipped recipes and new versions of a trusted folder need no approval. */
  readonly approved: boolean;
  /** The Dockerfile, `recipe.yaml` with all scripts, then the others. */
  readonly files: readonly ReviewedFile[];
  /** Set if only `recipe.yaml` is known, from a lab. Its image may exist, but cannot be built. */
  readonly partial?: true;
  readonly privileges: readonly ReviewedPrivilege[];
  /** The version with this name that was approved last, to which `change`, `difference` and `isNew` refer. */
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
  /** E.g. `net-admin`. */
  readonly need: string;
  /** What it allows, in Quorate's words. */
  readonly text: string;
  /** The author's reason. */
  readonly reason: string;
  /** `network` is highlighted. `host` is only granted in virtual machines, or with `--allow`. */
  readonly level: 'usual' | 'network' | 'host';
  /** For `host`: set if it has already been allowed. */
  readonly allowed?: true;
  readonly isNew?: true;
}

/** The result of `quorate recipe test`. */
export interface TestReport {
  readonly recipe: string;
  /** The SHA-256 of its files. */
  readonly hash: string;
  /** `quick` and `part` (`--only`) have left out cases. */
  readonly scope: 'full' | 'quick' | 'part';
  /** Every chosen case has ended, and none has failed. */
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
  /** The worst of its checks. `not-run`: the test ended before this case did. */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped' | 'not-run';
  readonly seconds: number;
  readonly checks: readonly Check[];
}

/** One claim that a case has tested, and the result. */
export interface Check {
  /** What was done, e.g. `kill node-1 (leader)`. */
  readonly what: string;
  /** What the recipe or the verdict claimed, e.g. `writes go on`. */
  readonly claimed: string;
  readonly happened: string;
  /**
   * `warning`: e.g. the verdict promised too little. `skipped`: another case tries the same, or a quick run leaves it
   * out.
   */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** Lines for the author: the headline, and what scripts have printed. */
  readonly details?: readonly string[];
}
