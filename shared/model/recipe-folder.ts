import * as v from 'valibot';
import type { ValidationProblem } from '../walkthrough/walkthrough.ts';

/** The limits of a recipe folder. */
export const folderLimits = {
  bytes: 128 * 1024 * 1024,
  files: 1000,
  /**
   * Replaces `bytes` in a browser, which reveals no paths and so must upload the files in one call of at most 1 MiB.
   */
  uploadBytes: 600 * 1024,
} as const;

/** Whether a file is ignored in a recipe folder: hidden files such as `.git` and `.env`, and editors' backups. */
export const isIgnoredRecipeFile = (name: string): boolean =>
  name.startsWith('.') || name.endsWith('~') || /^#.*#$/.test(name);

/** The SHA-256 of the files of a recipe's folder, which names this version of it. */
export const recipeHash = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'it must be 64 hexadecimal digits'));

/** Returns the prefix of a hash that is displayed. */
export const shortenHash = (hash: string): string => hash.slice(0, 12);

/** One version of a recipe that is a folder. */
export interface RecipeVersion {
  /** The SHA-256 of its files. */
  readonly hash: string;
  /**
   * Where this version comes from:
   * - `shipped`: it is part of Quorate.
   * - `added`: the user has added it to the list of recipes.
   * - `folder`: it was read from a folder, without being added.
   * - `lab`: it is only known from a lab or a snapshot.
   */
  readonly origin: 'shipped' | 'added' | 'folder' | 'lab';
  /** The absolute path of its folder. Missing for a shipped or uploaded recipe, and if the path is unknown. */
  readonly folder?: string;
  /** The last `quorate recipe test` of this version on this machine. Missing if there was none. */
  readonly test?: RecipeTestResult;
}

/** Whether a recipe is the user's own, and does not ship with Quorate. */
export const isUserRecipe = ({ version }: { readonly version?: RecipeVersion }): boolean =>
  version !== undefined && version.origin !== 'shipped';

/** The stored result of `quorate recipe test`. */
export interface RecipeTestResult {
  /** Whether no case has failed. */
  readonly passed: boolean;
  /**
   * Which cases have run: all, those of `--quick`, or those selected by `--only` (`part`). A passed test with a smaller
   * scope does not replace the stored result of a test with a larger one.
   */
  readonly scope: 'full' | 'quick' | 'part';
  /** Milliseconds since 1970. */
  readonly endedAt: number;
  /** How many cases have run. */
  readonly cases: number;
  /** Titles of the cases that have failed. */
  readonly failed: readonly string[];
  /** Findings that fail no case, e.g. that the headline is more pessimistic than necessary. */
  readonly warnings: readonly string[];
}

const stringList = v.pipe(v.array(v.string()), v.readonly());

export const recipeTestResult: v.GenericSchema<RecipeTestResult> = v.object({
  passed: v.boolean(),
  scope: v.picklist(['full', 'quick', 'part']),
  endedAt: v.number(),
  cases: v.number(),
  failed: stringList,
  warnings: stringList,
});

/** Identifies the recipe to review. */
export const recipeSource = v.union([
  /** The absolute path of a folder or of its `recipe.yaml`. */
  v.strictObject({ path: v.string() }),
  /** The uploaded files of a folder, with relative paths that are separated by `/`. */
  v.strictObject({
    files: v.pipe(v.array(v.strictObject({ path: v.string(), base64: v.string() })), v.maxLength(folderLimits.files)),
  }),
  /** The name of a shipped or added recipe. */
  v.strictObject({ name: v.string() }),
  /** The hash of a version, e.g. from the field `recipeVersion` of an `input/unapproved` error. */
  v.strictObject({ hash: recipeHash }),
]);
export type RecipeSource = v.InferOutput<typeof recipeSource>;

/** A validation error in a recipe folder. */
export interface FolderProblem extends ValidationProblem {
  /** Relative to the folder, e.g. `recipe.yaml`. */
  readonly file: string;
}

/** The result of reading a recipe folder, without running any of it. */
export interface RecipeReadResult {
  /** Null if there are `problems`. */
  readonly review: RecipeReview | null;
  readonly problems: readonly FolderProblem[];
  readonly warnings: readonly FolderProblem[];
}

/** What a user sees before approving a recipe. All texts are free of control characters. */
export interface RecipeReview extends RecipeVersion {
  readonly name: string;
  readonly title: string;
  readonly summary: string;
  /**
   * Whether this version may run. Shipped recipes, and new versions in a trusted folder, need no approval by the user.
   */
  readonly approved: boolean;
  /** In this order: the Dockerfile, `recipe.yaml` (which contains the scripts), and the other files. */
  readonly files: readonly ReviewedFile[];
  /** Set if Quorate only has the `recipe.yaml` that a lab has stored. The recipe's image then cannot be built. */
  readonly partial?: true;
  readonly privileges: readonly ReviewedPrivilege[];
  /** The last approved version of the recipe with this name. Files and privileges are compared with that version. */
  readonly earlier?: { readonly hash: string; readonly removedFiles: readonly string[] };
  /**
   * The hash of the added recipe with this name, if that is another version. If the reviewed version is added, new labs
   * use it instead.
   */
  readonly replaces?: string;
}

export interface ReviewedFile {
  readonly path: string;
  readonly bytes: number;
  /** Null if it is not text, or too long to show. */
  readonly text: string | null;
  readonly change?: 'new' | 'changed' | 'same';
  /** The diff of a changed text file. Each line begins with `+`, `-` or a space; `@ line 12` begins a hunk. */
  readonly difference?: readonly string[];
}

export interface ReviewedPrivilege {
  /** The name of the privilege, e.g. `net-admin`. */
  readonly need: string;
  /** Quorate's description of what the privilege allows. */
  readonly text: string;
  /** Why the recipe needs the privilege, according to its author. */
  readonly reason: string;
  /**
   * How far the privilege reaches. The review highlights `network` privileges. A `host` privilege is only granted in
   * virtual machines, or if the user has listed it in {@link recipeApproval}.
   */
  readonly level: 'usual' | 'network' | 'host';
  /** Set if this is a `host` privilege that the user has already allowed. */
  readonly allowed?: true;
  readonly isNew?: true;
}

/** The user's approval of a version, after seeing its review. */
export const recipeApproval = v.strictObject({
  hash: recipeHash,
  /** Whether to add the version to the list of recipes as well, in place of an earlier version with its name. */
  add: v.optional(v.boolean()),
  /** Whether to approve later versions in the same folder as well, as long as they need no more privileges. */
  trustFolder: v.optional(v.boolean()),
  /** The `host` privileges that the recipe is granted in containers. */
  allow: v.optional(v.array(v.string())),
});
export type RecipeApproval = v.InferOutput<typeof recipeApproval>;
