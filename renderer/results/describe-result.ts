import type { ResultWithFigures, ResultFigures, ResultEntry, ResultKind } from '../../shared/model/result.ts';
import { captureText } from './capture/text.ts';
import { challengeText } from './challenge/text.ts';
import { drillText } from './drill/text.ts';
import { experimentText } from './experiment/text.ts';
import { incidentText } from './incident/text.ts';
import type { ResultOutcome, ResultFigure, ResultKindFormatter } from './kind.ts';
import { proofText } from './proof/text.ts';
import { resultWords as words } from './words.ts';
import { writingText } from './writing/text.ts';

const formatters: { readonly [K in ResultKind]: ResultKindFormatter<ResultFigures<K>> } = {
  drill: drillText,
  proof: proofText,
  experiment: experimentText,
  writing: writingText,
  incident: incidentText,
  capture: captureText,
  challenge: challengeText,
};

/** The texts that the Results page shows for a stored result: its mark and title, its subject and its figures. */
export interface ResultDescription extends ResultOutcome {
  /** What was tested, e.g. `Split brain`. May be empty. */
  readonly subject: string;
  readonly lead?: string | undefined;
  readonly figures: readonly ResultFigure[];
  /**
   * Results with the same `key` are runs of the same test, and `traits` can tell them apart. Null if not comparable.
   */
  readonly test: { readonly key: string; readonly traits: readonly string[] } | null;
}

function describeFigures<K extends ResultKind>({ kind, figures, stop }: ResultWithFigures<K>): ResultDescription {
  const formatter: ResultKindFormatter<ResultFigures<K>> = formatters[kind];
  const test = formatter.identifyTest?.(figures) ?? null;
  return {
    ...formatter.getOutcome(figures, stop !== undefined),
    subject: formatter.getSubject(figures),
    lead: formatter.getLead?.(figures, stop !== undefined),
    figures: formatter.listFigures(figures),
    test,
  };
}

/**
 * Describes a stored result for display. Its title is its outcome or, if it has no figures, how its run ended. A run
 * that ended early never gets a check mark.
 */
export function describeResult(result: ResultEntry): ResultDescription {
  if (result.figures === null) {
    // `stop` says how the run ended early.
    const { how, title } = result.stop;
    const mark = how === 'cancelled' ? 'stopped' : 'warn';
    const subject = result.kind === 'proof' ? '' : title;
    const [singularKindName] = words.kinds[result.kind];
    return { mark, title: words.stop.title(singularKindName, how), subject, figures: [], test: null };
  }
  const description = describeFigures(result);
  if (result.stop === undefined) return description;
  const title = `${description.title}, ${words.stop.short[result.stop.how]}`;
  return { ...description, title, mark: description.mark === 'danger' ? 'danger' : 'warn' };
}

/** Lists the most recent runs of the same test before a result. @param allResults newest first */
export function listEarlierRuns(
  result: ResultEntry,
  allResults: readonly ResultEntry[],
  maxCount: number,
): readonly ResultEntry[] {
  const key = describeResult(result).test?.key;
  if (key === undefined) return [];
  return allResults
    .filter(
      (candidate) =>
        candidate.kind === result.kind && candidate.at < result.at && describeResult(candidate).test?.key === key,
    )
    .slice(0, maxCount);
}

/** Lists what distinguishes each of these results: its lab and its traits, except those that all of them share. */
export function listDistinguishingTraits(results: readonly ResultEntry[]): readonly (readonly string[])[] {
  const traitLists = results.map((result) => [
    ...new Set([result.lab, ...(describeResult(result).test?.traits ?? [])]),
  ]);
  return traitLists.map((traits) => traits.filter((trait) => !traitLists.every((other) => other.includes(trait))));
}
