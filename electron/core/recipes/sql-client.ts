/** The program that runs the blocks of SQL in walkthroughs. */
export interface SqlClient {
  /** The program's name in the nodes. */
  readonly program: string;
  /** The languages of Markdown code fences that this program runs, in addition to `sql`. */
  readonly languages: readonly string[];
  /**
   * Returns the shell `line` that runs a block, and fails if a statement does. For a block that was copied from a
   * terminal, `printed` is the output that stood between its prompts.
   * @param isSaved the output is saved in a variable, so the command prints only the values
   */
  command(block: string, isSaved: boolean): { readonly line: string; readonly printed: string };
}
