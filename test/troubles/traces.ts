import { basename } from 'node:path/posix';
import { getLineKind } from '../../electron/core/evidence/logs/line-kind.ts';
import { formatLineText } from '../../electron/core/evidence/logs/telling-lines.ts';
import type { Trouble } from '../../electron/core/recipes/troubles/trouble.ts';
import type { FileChange, NodeEvidence } from '../../shared/model/evidence.ts';
import type { Warning } from '../../shared/model/warning.ts';
import { containsPattern } from '../../shared/text/matches.ts';

// A trouble's *trace* is the log line by which a table of causes recognises it, or the edit of a file that stages it.
// The evidence knows neither, so they are the key by which it is graded.

/** Matches the commands that edit a configuration file, or change an owner or a mode. */
const fileEditPattern = /\bsed -i|ALTER SYSTEM|CONFIG REWRITE|\bch(?:mod|own)\b|>>? ?\/etc\//i;

/** Returns the scripts of a trouble that edit files. */
const listFileEdits = ({ stage }: Trouble): readonly string[] =>
  stage.flatMap((step) => ('run' in step && fileEditPattern.test(step.run) ? [step.run] : []));

/** Lists the log lines that warnings quote for a cause that they know, or that the trouble expects them to quote. */
const listCauseLines = ({ says }: Trouble, warnings: readonly Warning[]): readonly string[] =>
  warnings.flatMap(({ quote, isCauseUnknown }) => {
    if (quote?.log === undefined) return [];
    const isCause = says?.quote === undefined ? isCauseUnknown !== true : containsPattern(quote.text, says.quote);
    return isCause ? [quote.text] : [];
  });

/** Whether a trouble that causes these warnings leaves a trace. */
export const leavesTrace = (trouble: Trouble, warnings: readonly Warning[]): boolean =>
  trouble.says !== null && listFileEdits(trouble).length + listCauseLines(trouble, warnings).length > 0;

/** Whether a script names the changed file, or a word that only one side of the change has. */
function isMadeBy({ path, before, after }: FileChange, script: string): boolean {
  const [oldWords, newWords] = [before, after].map((text): readonly string[] => text?.match(/\w{4,}/g) ?? []);
  const changedWords = [...(oldWords ?? []), ...(newWords ?? [])].filter(
    (word) => oldWords?.includes(word) !== newWords?.includes(word),
  );
  return [basename(path), ...changedWords].some((word) => script.includes(word));
}

/** Returns the pieces of a view's evidence that show the trace of a trouble, which has caused these warnings. */
export function findShownTraces(
  trouble: Trouble,
  warnings: readonly Warning[],
  evidence: readonly NodeEvidence[],
): readonly string[] {
  const causeKinds = listCauseLines(trouble, warnings).map((text) => getLineKind(formatLineText({ text })));
  const isCauseLine = (text: string) =>
    causeKinds.includes(getLineKind(text)) ||
    (causeKinds.length > 0 && trouble.says?.quote !== undefined && containsPattern(text, trouble.says.quote));
  return evidence.flatMap(({ node, newLogLines, changes }) => [
    ...newLogLines.flatMap(({ text }, index) => (isCauseLine(text) ? [`line ${index + 1} of ${node}: ${text}`] : [])),
    ...changes
      .filter((change) => listFileEdits(trouble).some((script) => isMadeBy(change, script)))
      .map(({ path, what }) => `${what} of ${path} on ${node}`),
  ]);
}
