import * as v from 'valibot';
import type { ValidationProblem } from '../walkthrough/walkthrough.ts';

/**
 * The limits of a recipe folder. `uploadBytes` is the lower limit in a browser. A browser reveals no paths, so it has
 * to send the files themselves, in one call of at most 1 MiB.
 */
export const folderLimits = { bytes: 128 * 1024 * 1024, files: 1000, uploadBytes: 600 * 1024 } as const;

/** Whether a file is ignored in a recipe folder: hidden files such as `.git` and `.env`, and editors' backups. */
export const isIgnoredRecipeFile = (name: string): boolean =>
  name.startsWith('.') || name.endsWith('~') || /^#.*#$/.test(name);

/** The SHA-256 of the files of a recipe's folder, which names this version of it. */
export const recipeHash = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'it must be 64 hexadecimal digits'));

/** Returns the prefix of a hash that is displayed. */
export const shortHash = (hash: string): string => hash.slice(0, 12);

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

/** Whether a recipe is the user's own, and does not ship with Quorate. */
export const isUserRecipe = ({ version }: { readonly version?: RecipeVersion }): boolean =>
  version !== undefined && version.origin !== 'shipped';

/** The stored result of a run of `quorate recipe test`. */
export interface RecipeTestResult {
  /** Whether no case has failed. */
  readonly passed: boolean;
  /**
   * Which cases have run. `quick` and `part` (`--only`) leave out cases, so their pass does not replace the result of a
   * run with more cases.
   */
  readonly scope: 'full' | 'quick' | 'part';
  /** Milliseconds since 1970. */
  readonly endedAt: number;
  /** How many cases have run. */
  readonly cases: number;
  /** Titles of the cases that have failed. */
  readonly failed: readonly string[];
  /** E.g. where the verdict promises too little. */
  readonly warnings: readonly string[];
}

const texts = v.pipe(v.array(v.string()), v.readonly());

export const recipeTestResult: v.GenericSchema<RecipeTestResult> = v.object({
  passed: v.boolean(),
  scope: v.picklist(['full', 'quick', 'part']),
  endedAt: v.number(),
  cases: v.number(),
  failed: texts,
  warnings: texts,
});

/** Identifies the recipe to review. */
export const recipeSource = v.union([
  /** A folder or its `recipe.yaml`, absolute. */
  v.strictObject({ path: v.string() }),
  /** The files of a folder. Their paths are relative to it, with `/`. */
  v.strictObject({
    files: v.pipe(v.array(v.strictObject({ path: v.string(), base64: v.string() })), v.maxLength(folderLimits.files)),
  }),
  /** The name of a shipped or added recipe. */
  v.strictObject({ name: v.string() }),
  /** The hash of a version, e.g. the `recipeVersion` of the error `input/unapproved`. */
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
  /** Whether it may run. Shipped recipes and new versions of a trusted folder may. */
  readonly approved: boolean;
  /** The Dockerfile, `recipe.yaml` with all scripts, then the others. */
  readonly files: readonly ReviewedFile[];
  /** Set if only `recipe.yaml` is known, from a lab. Its image may exist, but cannot be built. */
  readonly partial?: true;
  readonly privileges: readonly ReviewedPrivilege[];
  /** The version with this name that was approved last, to which `change`, `difference` and `isNew` refer. */
  readonly earlier?: { readonly hash: string; readonly removedFiles: readonly string[] };
  /**
   * The hash of the added recipe with this name, if that is another version. Adding this one replaces it for new labs.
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
  /** E.g. `net-admin`. */
  readonly need: string;
  /** What it allows, in Quorate's words. */
  readonly text: string;
  /** The author's reason. */
  readonly reason: string;
  /**
   * `network` is highlighted. `host` is only granted in virtual machines, or after `recipe.approve` has named it in
   * `allow`.
   */
  readonly level: 'usual' | 'network' | 'host';
  /** For `host`: set if it has already been allowed. */
  readonly allowed?: true;
  readonly isNew?: true;
}

/** The user's approval of a version, after seeing its review. */
export const recipeApproval = v.strictObject({
  hash: recipeHash,
  /** Also lists it under its name, in place of an earlier version. */
  add: v.optional(v.boolean()),
  /** Also approves later versions in its folder, as long as they need no more privileges. */
  trustFolder: v.optional(v.boolean()),
  /** The privileges of the level `host` that it gets in containers. */
  allow: v.optional(v.array(v.string())),
});
export type RecipeApproval = v.InferOutput<typeof recipeApproval>;
