import type { ResultWithFigures, ResultFigures, ResultEntry, ResultKind } from '../../shared/model/result.ts';
import { captureText } from './capture/text.ts';
import { challengeText } from './challenge/text.ts';
import { drillText } from './drill/text.ts';
import { experimentFormatter } from './experiment/text.ts';
import { incidentText } from './incident/text.ts';
import type { ResultOutcome, ResultFigure, ResultKindFormatter } from './kind.ts';
import { proofText } from './proof/text.ts';
import { resultWords as words } from './words.ts';
import { writingText } from './writing/text.ts';

const formatters: { readonly [K in ResultKind]: ResultKindFormatter<ResultFigures<K>> } = {
  drill: drillText,
  proof: proofText,
  experiment: experimentFormatter,
  writing: writingText,
  incident: incidentText,
  capture: captureText,
  challenge: challengeText,
};

/** The texts that the Results page shows for a stored result: its mark and title, its subject and its figures. */
export interface ResultDescription extends ResultOutcome {
  /** What was tested, e.g. `Split brain`. May be empty. */
  readonly subject: string;
  readonly summary?: string | undefined;
  readonly figures: readonly ResultFigure[];
  /**
   * Results with the same `key` are runs of the same test. `variations` are the details in which such runs can differ.
   * Null if the result is not comparable with others.
   */
  readonly testIdentity: { readonly key: string; readonly variations: readonly string[] } | null;
}

function describeFigures<K extends ResultKind>({ kind, figures, stop }: ResultWithFigures<K>): ResultDescription {
  const formatter: ResultKindFormatter<ResultFigures<K>> = formatters[kind];
  const hasEndedEarly = stop !== undefined;
  const testIdentity = formatter.identifyTest?.(figures) ?? null;
  return {
    ...formatter.getOutcome(figures, hasEndedEarly),
    subject: formatter.getSubject(figures),
    summary: formatter.getSummary?.(figures, hasEndedEarly),
    figures: formatter.listFigures(figures),
    testIdentity,
  };
}

/**
 * Describes a stored result for display. Its title is its outcome or, if it has no figures, how its run ended. A run
 * that ended early never gets a check mark.
 */
export function describeResult(result: ResultEntry): ResultDescription {
  if (result.figures === null) {
    const { how: earlyEnd, title: runTitle } = result.stop;
    const mark = earlyEnd === 'cancelled' ? 'stopped' : 'warn';
    const [singularKindName] = words.kinds[result.kind];
    // The kind is shown beside the subject.
    const subject = result.kind === 'proof' ? '' : runTitle.replace(`${singularKindName}: `, '');
    return {
      mark,
      title: words.endedEarly.title(singularKindName, earlyEnd),
      subject,
      figures: [],
      testIdentity: null,
    };
  }
  const description = describeFigures(result);
  const hasEndedEarly = result.stop !== undefined;
  if (!hasEndedEarly) return description;
  const title = `${description.title}, ${words.endedEarly.titleSuffixes[result.stop.how]}`;
  return { ...description, title, mark: description.mark === 'danger' ? 'danger' : 'warn' };
}

/** Lists the most recent runs of the same test before a result. @param allResults newest first */
export function listEarlierRuns(
  result: ResultEntry,
  allResults: readonly ResultEntry[],
  maxCount: number,
): readonly ResultEntry[] {
  const key = describeResult(result).testIdentity?.key;
  if (key === undefined) return [];
  return allResults
    .filter(
      (candidate) =>
        candidate.kind === result.kind &&
        candidate.at < result.at &&
        describeResult(candidate).testIdentity?.key === key,
    )
    .slice(0, maxCount);
}

/** Lists what distinguishes each of these results: its lab and its variations, except those that all results share. */
export function listDistinguishingDetails(results: readonly ResultEntry[]): readonly (readonly string[])[] {
  const detailsPerResult = results.map((result) => [
    ...new Set([result.lab, ...(describeResult(result).testIdentity?.variations ?? [])]),
  ]);
  const isSharedByAll = (detail: string) => detailsPerResult.every((details) => details.includes(detail));
  return detailsPerResult.map((details) => details.filter((detail) => !isSharedByAll(detail)));
}
