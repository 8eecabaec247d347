import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../shared/omit-keys.ts';
import { isAboutTestData } from '../../recipes/causes.ts';

/** Some logs round their times down to seconds. */
const logTimeResolutionMs = 1000;

/**
 * Whether a quote may be shown for a problem whose cause is not known. A log line may not if it is about Quorate's own
 * test data, or if it is older than the latest start of its node.
 */
export function canExplainProblem({ node, text, log }: Quote, nodes: readonly NodeView[]): boolean {
  if (log === undefined) return true;
  const startedAt = nodes.find(({ name, state }) => name === node && state === 'running')?.since ?? -Infinity;
  return log.at + logTimeResolutionMs > startedAt && !isAboutTestData(text);
}

/** Removes the quoted log lines that cannot show the cause of their warning. */
export function withoutUnrelatedQuotes(view: LabView): LabView {
  const warnings = view.warnings.map((warning) =>
    hasUnrelatedQuote(warning, view.nodes) ? omitKeys(warning, 'quote') : warning,
  );
  return { ...view, warnings };
}

function hasUnrelatedQuote({ code, quote, isCauseUnknown, waitsFor }: Warning, nodes: readonly NodeView[]): boolean {
  if (quote?.log === undefined) return false;
  // The line by which a cause was recognised stays, since the advice rests on it.
  const isGuess = isCauseUnknown === true || code === 'replica/stopped' || waitsFor !== undefined;
  if (isGuess && !canExplainProblem(quote, nodes)) return true;
  const lossTimes = nodes.flatMap(({ name, state, since }) =>
    state !== 'running' && waitsFor?.includes(name) === true ? (since ?? []) : [],
  );
  return quote.log.at + logTimeResolutionMs <= Math.max(...lossTimes);
}
