import type { NewLogLine } from '../../../../shared/model/evidence.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Quote } from '../../../../shared/model/quote.ts';
import { listSubjects, type Warning } from '../../../../shared/model/warning.ts';
import { getLineKind, getLineTraits, minCauseWeight } from './line-kind.ts';
import { canExplainProblem } from './unrelated-quotes.ts';

const maxRetryGapMs = 20_000;

const weigh = (text: string, level: NewLogLine['level']): number =>
  getLineTraits({ text, level, at: 0, node: '', file: '' }).weight;

/** Gives each warning whose cause is unknown the most telling new line of its node, unless it has a better quote. */
export class SuppliedQuotes {
  /** The quotes of the last view, by node and kind. They are kept, so that a warning does not change with each line. */
  #quoteByKey: ReadonlyMap<string, Quote> = new Map();

  supply(view: LabView): LabView {
    const quoteByKey = new Map<string, Quote>();
    const warnings = view.warnings.map((warning) => {
      const line = findBetterLine(warning, view);
      if (line === undefined || warning.node === undefined) return warning;
      const key = `${warning.node} ${line.file} ${getLineKind(line.text)}`;
      const latest = { node: warning.node, text: line.text, log: { file: line.file, at: line.lastAt } };
      const quote = this.#quoteByKey.get(key) ?? latest;
      quoteByKey.set(key, quote);
      return { ...warning, quote };
    });
    this.#quoteByKey = quoteByKey;
    return quoteByKey.size === 0 ? view : { ...view, warnings };
  }
}

function findBetterLine(warning: Warning, { evidence = [], nodes, at }: LabView): NewLogLine | undefined {
  const { node, quote, isCauseUnknown, informational, peers } = warning;
  // What a client was told is what the warning is about.
  const isClientError = quote !== undefined && quote.log === undefined;
  if (node === undefined || isCauseUnknown !== true || informational === true || isClientError) return undefined;
  const mentions = (text: string, word: string) => text.split(/[^\w.-]+|\.(?!\d)/).includes(word);
  const isAboutOthers = ({ text }: NewLogLine) => {
    const named = nodes.filter(({ addresses }) => addresses.some(({ address }) => mentions(text, address)));
    return named.length > 0 && named.every(({ name }) => !listSubjects(warning).includes(name));
  };
  // A program that cannot connect keeps trying, so the line with its reason recurs.
  const isPast = ({ hasEnded, lastAt }: NewLogLine) =>
    hasEnded === true || (peers !== undefined && at - lastAt > maxRetryGapMs);
  const canExplain = ({ text, file, lastAt }: NewLogLine) =>
    canExplainProblem({ node, text, log: { file, at: lastAt } }, nodes);
  const line = evidence
    .find((one) => one.node === node)
    ?.newLogLines.find((one) => !isAboutOthers(one) && !isPast(one) && canExplain(one));
  if (line === undefined || weigh(line.text, line.level) < minCauseWeight) return undefined;
  return quote === undefined || weigh(line.text, line.level) > weigh(quote.text, 'error') ? line : undefined;
}
