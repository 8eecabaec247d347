/** The program that runs the blocks of SQL in walkthroughs. */
export interface SqlClient {
  /** Its name in the nodes. */
  readonly program: string;
  /** The languages of fences that are meant for it, in addition to `sql`. */
  readonly languages: readonly string[];
  /**
   * The command that runs a block, and fails if a statement does. `printed` is what stood between the prompts of a
   * block that was copied from a terminal.
   * @param isSaved its output becomes a variable, so it prints only the values
   */
  command(block: string, isSaved: boolean): { readonly line: string; readonly printed: string };
}
