/** The program that runs the blocks of SQL in walkthroughs. */
export interface SqlClient {
  /** The program's name in the nodes. */
  readonly program: string;
  /** The languages of Markdown code fences that this program runs, in addition to `sql`. */
  readonly languages: readonly string[];
  /**
   * Returns the shell command that runs a block, and fails if a statement fails. If the block was copied from a
   * terminal session, `sampleOutput` is the output between its prompts.
   * @param printsOnlyValues whether to leave out headings, so that the output can be saved in a variable
   */
  buildCommand(
    block: string,
    printsOnlyValues: boolean,
  ): { readonly shellCommand: string; readonly sampleOutput: string };
}
