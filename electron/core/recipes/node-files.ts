/**
 * The files that "Changed since the deploy" compares in a node, beyond those that it compares for every recipe: `/etc`,
 * the scripts and units in `/usr/local`, and the folders of `Recipe.disk`. The key `files` of a recipe. All paths are
 * absolute, and need not exist.
 */
export interface NodeFiles {
  /** Files and folders whose lines, owners and modes are compared. */
  readonly configuration?: readonly string[];
  /**
   * Folders in which only owners and modes are compared, and the lines of files whose names mark them as configuration,
   * such as `*.conf`.
   */
  readonly data?: readonly string[];
  /** Files and folders that only hold the product's state, and whose changes are never shown. */
  readonly ignored?: readonly string[];
  /**
   * Files that the product rewrites by itself, and that do not say so in a comment. Their changes are listed last.
   * `stateLines` matches the lines in which it keeps its own state, which are not shown.
   */
  readonly rewritten?: readonly { readonly path: string; readonly stateLines?: RegExp }[];
}
