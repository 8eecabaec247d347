/** The `printWidth` of `.oxfmtrc.json`. The formatter wraps code to it, but leaves comments as they are. */
const maxColumns = 120;

/**
 * Matches lines that may be longer because wrapping cannot help: those with a very long word, and directives for tools.
 */
const unwrappable = /\S{80}|^\s*(\/\/|\/\*|<!--) *(eslint-|oxlint-|@ts-|svelte-ignore)/;

/** A lint rule that reports lines of comments that are wider than the code. */
export const commentWidth = {
  create: (context) => ({
    Program() {
      const { lines } = context.sourceCode;
      for (const { loc } of context.sourceCode.getAllComments()) {
        const commentLines = lines.slice(loc.start.line - 1, loc.end.line);
        if (commentLines.some((line) => line.length > maxColumns && !unwrappable.test(line)))
          context.report({ loc, message: `Wrap this comment at ${maxColumns} columns.` });
      }
    },
  }),
};
