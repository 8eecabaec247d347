import type { Quote } from '../../../shared/model/quote.ts';
import { foldWarnings, type FoldedWarning, type Warning } from '../../../shared/model/warning.ts';
import { countEvidence, listUnchecked, openPointTitles } from '../../../shared/text/open-points.ts';
import { describeQuoteSource } from '../../../shared/text/quote-source.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { isInformationalWarning } from '../../../shared/verdict/health.ts';
import { withRepairNumbers } from './headline.ts';
import type { LabInspection } from './inspection.ts';

/** The lines about a lab's warnings. Each warning is in full in exactly one of the two parts. */
export interface WarningLines {
  /** The root causes of a trouble, which follow the headline. */
  readonly causes: readonly string[];
  /** Their effects, the causes without room, and all other warnings, which follow the tables. */
  readonly details: readonly string[];
}

/** @param fits whether these lines have room below the headline */
export function formatWarnings(lab: LabInspection, fits: (lines: readonly string[]) => boolean): WarningLines {
  const folded = foldWarnings(lab.warnings);
  const causes = lab.verdict.healthy ? [] : chooseCauses(folded).map(({ warning }) => warning);
  const format = (warning: Warning) => formatWarning(lab, warning);
  const summarise = (count: number) => {
    const omitted = causes.length - count;
    const note = `${omitted} more ${plural(omitted, 'warning follows', 'warnings follow')} the tables.`;
    return [...causes.slice(0, count).flatMap(format), ...(omitted > 0 ? [note] : [])];
  };
  const count = causes.findLastIndex((_, index) => fits(summarise(index + 1))) + 1;
  const shown = causes.slice(0, count);
  const details = folded.flatMap(({ warning, consequences }) => {
    const effects = consequences.flatMap(format);
    if (shown.includes(warning))
      return effects.length === 0 ? [] : [`What follows from "${warning.message}"`, ...indent(effects, 2)];
    return [...format(warning), ...(effects.length === 0 ? [] : ['  What follows from it:', ...indent(effects, 4)])];
  });
  const [first] = causes;
  return { causes: count > 0 || first === undefined ? summarise(count) : [`cause: ${first.message}`], details };
}

/** Formats what the headline leaves open: what is being timed, not explained, or not checked. */
export function formatOpenPoints(lab: LabInspection): string[] {
  const [count, unchecked] = [lab.verdict.healthy ? countEvidence(lab) : null, listUnchecked(lab)];
  return [
    ...(lab.unconfirmed ?? []).map(({ message, code }) => `${openPointTitles.unconfirmed}: ${message} [${code}]`),
    ...(count === null ? [] : [`${openPointTitles.unexplained}: ${count}, listed at the end.`]),
    ...(unchecked === null ? [] : [`${openPointTitles.unchecked}: ${unchecked}, for the reasons at the end.`]),
  ];
}

/** Chooses the warnings that say why a lab is not healthy. Informational ones are a last resort. */
function chooseCauses(folded: readonly FoldedWarning[]): readonly FoldedWarning[] {
  const faults = folded.filter(
    ({ warning, consequences }) =>
      !isInformationalWarning(warning) || warning.code === 'node/away' || consequences.length > 0,
  );
  return faults.length > 0 ? faults : folded;
}

const indent = (lines: readonly string[], width: number) => lines.map((line) => `${' '.repeat(width)}${line}`);

/**
 * Formats a warning together with its quoted error on one line, so that `grep` finds all of it. A second line has the
 * command that shows the error in its log.
 */
function formatWarning(lab: LabInspection, { message, fix, code, quote }: Warning): string[] {
  const quoteText = quote === undefined ? '' : ` ${describeQuoteSource(quote)}: "${quote.text}"`;
  return [
    withRepairNumbers(lab, `warning: ${message}${quoteText}${fix ? ` (${fix})` : ''} [${code}]`),
    ...(quote === undefined ? [] : formatLogCommand(lab.name, quote)),
  ];
}

const formatLogCommand = (lab: string, { node, log }: Quote): string[] =>
  log === undefined
    ? []
    : [`  log: quorate logs ${lab} ${node} --file ${log.file} --since ${new Date(log.at).toISOString()}`];
