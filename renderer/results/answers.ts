import type { Answered, Figures, Result, ResultKind } from '../../shared/model/result.ts';
import { captureText } from './capture/text.ts';
import { challengeText } from './challenge/text.ts';
import { drillText } from './drill/text.ts';
import { experimentText } from './experiment/text.ts';
import { incidentText } from './incident/text.ts';
import type { Answer, Figure, KindText } from './kind.ts';
import { proofText } from './proof/text.ts';
import { resultWords as words } from './words.ts';
import { writingText } from './writing/text.ts';

const texts: { readonly [K in ResultKind]: KindText<Figures<K>> } = {
  drill: drillText,
  proof: proofText,
  experiment: experimentText,
  writing: writingText,
  incident: incidentText,
  capture: captureText,
  challenge: challengeText,
};

/** A result in words. */
export interface Described extends Answer {
  /** What was tried, e.g. `Split brain`. Can be empty. */
  readonly subject: string;
  readonly lead?: string | undefined;
  readonly figures: readonly Figure[];
  readonly test: { readonly key: string; readonly traits: readonly string[] } | null;
}

function answered<K extends ResultKind>({ kind, figures, stop }: Answered<K>): Described {
  const text: KindText<Figures<K>> = texts[kind];
  const test = text.test?.(figures) ?? null;
  return {
    ...text.answer(figures, stop !== undefined),
    subject: text.subject(figures),
    lead: text.lead?.(figures, stop !== undefined),
    figures: text.figures(figures),
    test,
  };
}

/** Its title is its answer, or else how its run has ended. A run that ended early never has a check mark. */
export function describe(result: Result): Described {
  if (result.figures === null) {
    const { how, title } = result.stop;
    const mark = how === 'cancelled' ? 'stopped' : 'warn';
    const subject = result.kind === 'proof' ? '' : title;
    return { mark, title: words.stop.title(words.kinds[result.kind][0], how), subject, figures: [], test: null };
  }
  const whole = answered(result);
  if (result.stop === undefined) return whole;
  const title = `${whole.title}, ${words.stop.short[result.stop.how]}`;
  return { ...whole, title, mark: whole.mark === 'danger' ? 'danger' : 'warn' };
}

/** The most recent runs of the same test before a result. @param all newest first */
export function runsBefore(result: Result, all: readonly Result[], most: number): readonly Result[] {
  const key = describe(result).test?.key;
  if (key === undefined) return [];
  return all
    .filter((one) => one.kind === result.kind && one.at < result.at && describe(one).test?.key === key)
    .slice(0, most);
}

/** For each result, its lab and its traits, unless all have them. */
export function differences(results: readonly Result[]): readonly (readonly string[])[] {
  const all = results.map((result) => [...new Set([result.lab, ...(describe(result).test?.traits ?? [])])]);
  return all.map((own) => own.filter((trait) => !all.every((other) => other.includes(trait))));
}
