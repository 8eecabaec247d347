import * as v from 'valibot';
import type { Problem } from '../walkthrough/walkthrough.ts';

/**
 * What a folder may contain. `uploadBytes`: a browser tells no paths, so it sends the files, and a call has at most 1
 * MiB.
 */
export const folderLimits = { bytes: 128 * 1024 * 1024, files: 1000, uploadBytes: 600 * 1024 } as const;

/** `.git`, `.env` and what editors leave behind are not part of a recipe. */
export const isLeftOut = (name: string): boolean => name.startsWith('.') || name.endsWith('~') || /^#.*#$/.test(name);

/** The SHA-256 of the files of a recipe's folder, which names this version of it. */
export const recipeHash = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'it must be 64 hexadecimal digits'));

/** The part of a hash that is shown. */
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

/** Whether a recipe is not part of Quorate. */
export const isOwn = ({ version }: { readonly version?: RecipeVersion }): boolean =>
  version !== undefined && version.origin !== 'shipped';

/** What is kept of a run of `quorate recipe test`. */
export interface RecipeTestResult {
  /** Whether no case has failed. */
  readonly passed: boolean;
  /**
   * `quick` and `part` (`--only`) have left out cases. A pass of those does not replace the result of a run with more
   * cases.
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

/** Which recipe to look at. */
export const recipeSource = v.union([
  /** A folder or its `recipe.yaml`, absolute. */
  v.strictObject({ path: v.string() }),
  /** The files of a folder. Their paths are relative to it, with `/`. */
  v.strictObject({
    files: v.pipe(v.array(v.strictObject({ path: v.string(), base64: v.string() })), v.maxLength(folderLimits.files)),
  }),
  /** A shipped or added one. */
  v.strictObject({ name: v.string() }),
  /** E.g. the `recipeVersion` of the error `input/unapproved`. */
  v.strictObject({ hash: recipeHash }),
]);
export type RecipeSource = v.InferOutput<typeof recipeSource>;

/** A mistake in a folder. */
export interface FolderProblem extends Problem {
  /** Relative to the folder, e.g. `recipe.yaml`. */
  readonly file: string;
}

/** A folder that was read. Nothing of it has run. */
export interface LookedAtRecipe {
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
  /** Only `recipe.yaml` is known, from a lab. Its image exists or not, but cannot be built. */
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
  /**
   * Of a changed text: its changed lines with some around them. Each begins with `+`, `-` or a space; `@ line 12`
   * begins a part.
   */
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
  /** For `host`: it was named already. */
  readonly allowed?: true;
  readonly isNew?: true;
}

/** The user has seen the review of this version. */
export const recipeApproval = v.strictObject({
  hash: recipeHash,
  /** Also lists it under its name, in place of an earlier version. */
  add: v.optional(v.boolean()),
  /** Also approves later versions in its folder, as long as they need no more privileges. */
  trustFolder: v.optional(v.boolean()),
  /** The needs of the level `host` that it gets in containers. */
  allow: v.optional(v.array(v.string())),
});
export type RecipeApproval = v.InferOutput<typeof recipeApproval>;
