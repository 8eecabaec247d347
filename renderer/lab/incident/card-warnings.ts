import type { FaultAnalysis } from '../../../shared/incident/faults.ts';
import type { StoryFault } from '../../../shared/incident/story-faults.ts';
import { omitButtonAdvice, omitTitle } from '../../../shared/incident/warning-text.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { hasTrait, type Warning } from '../../../shared/model/warning.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import type { RepairOption } from '../actions/repair.ts';
import { getQuoteKind } from './quote-text.ts';
import type { TimelineRow } from './timeline.ts';

/** The warnings of an incident by their place in the card, each without what the card says further up. */
export interface CardWarnings {
  readonly rows: readonly TimelineRow[];
  /** What explains the present state, below the timeline. */
  readonly reasons: readonly Warning[];
  /** The consequences of the faults, which are folded. */
  readonly effects: readonly Warning[];
  readonly notes: readonly Warning[];
  /** The quotes of all these warnings. */
  readonly quotes: readonly Quote[];
}

interface CardContent extends Pick<FaultAnalysis, 'explainedWarnings' | 'notes'> {
  readonly faults: readonly StoryFault[];
  readonly title: string;
  readonly subtitle: string | null;
  readonly rows: readonly TimelineRow[];
  readonly safeRepairs: readonly RepairOption[];
  readonly riskyRepairs: readonly RepairOption[];
}

/** Distributes the warnings over the card, so that no message, advice or quote appears twice. */
export function placeWarnings({
  faults: allFaults,
  explainedWarnings,
  notes,
  title,
  subtitle,
  rows,
  safeRepairs,
  riskyRepairs,
}: CardContent): CardWarnings {
  const faults = allFaults.filter(({ endedAt }) => endedAt === undefined);
  const said = new Set<string>();
  const quotes: Quote[] = [];
  const sayOnce = (text: string) => {
    if (said.has(text)) return '';
    said.add(text);
    return text;
  };
  const trim = (warning: Warning): readonly Warning[] => {
    const { fix: advice = '', quote } = warning;
    const message = sayOnce(omitTitle(warning, subtitle ?? title));
    const fix = sayOnce(
      [...safeRepairs, ...riskyRepairs].reduce(
        (text, repair) => omitButtonAdvice(text, repair.id, repair.title),
        advice,
      ),
    );
    const hasNewQuote = quote !== undefined && sayOnce(getQuoteKind(quote.text)) !== '';
    if (hasNewQuote) quotes.push(quote);
    if (message + fix === '' && !hasNewQuote) return [];
    return [{ ...omitKeys(warning, 'quote'), message, fix, ...(hasNewQuote && { quote }) }];
  };
  const causes = faults.filter(({ kind, act }) => kind === 'node' || (kind === 'warning' && act !== undefined));
  // The timeline says which links are faulty, so only the product's words about them are left.
  const linkQuotes = faults
    .flatMap(({ kind, warnings }) => (kind === 'links' ? warnings : []))
    .map((warning) => ({ ...warning, message: '', fix: '' }));
  // The timeline also has each fencing.
  const absences = explainedWarnings.filter((one) => hasTrait(one, 'absence') && one.code !== 'node/fenced');
  // A database that waits for a lost node can be why an outage outlasts the failover.
  const waits = explainedWarnings.filter(
    ({ code, waitsFor, recoversFrom }) =>
      code.startsWith('database/') && waitsFor !== undefined && recoversFrom === undefined,
  );
  return {
    rows: rows.map((row) => {
      if (row.warnings === undefined) return row;
      const warnings = row.warnings.flatMap(trim);
      return { ...row, warnings, text: warnings.length === 0 ? row.text : '' };
    }),
    reasons: [...causes.flatMap(({ warnings }) => warnings), ...absences, ...waits].flatMap(trim),
    effects: [...explainedWarnings, ...linkQuotes].flatMap(trim),
    notes: notes.flatMap(trim),
    quotes,
  };
}
