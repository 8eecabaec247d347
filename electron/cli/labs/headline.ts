import type { LabView } from '../../../shared/model/lab.ts';
import { commandOf, type Remedy } from '../../../shared/verdict/remedy.ts';
import { stripRepairs } from '../../../shared/verdict/strip-repairs.ts';
import { summaryOf, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import type { Verdict } from '../../../shared/verdict/judged.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';

/**
 * A lab's headline and its repairs, as the app shows them in the strip above a lab. `inspect --json` prints these keys.
 */
export interface Headline {
  /** Whether clients can write, and which nodes the lab can lose now. */
  readonly verdict: VerdictSummary;
  /** The text of `verdict`, as shown to the user. */
  readonly headline: Pick<Verdict, 'text' | 'detail' | 'mark'>;
  /** Alternative ways to repair the lab. The one that loses the least data is first. */
  readonly repairs: readonly {
    /** The command line that applies the remedy. */
    readonly command: string;
    readonly remedy: Remedy;
  }[];
}

/** Computes a lab's headline, which says how many nodes it can lose now, and the commands that repair the lab. */
export function headlineOf(view: LabView, recipe?: RecipeInfo): Headline {
  const verdict = verdictOf(view, Date.now());
  const { text, detail, mark } = verdict;
  const remedies = stripRepairs(view, verdict, recipe);
  const repairs = remedies.map((remedy) => ({ command: commandOf(view.name, remedy), remedy }));
  return { verdict: summaryOf(view), headline: { text, detail, mark }, repairs };
}

/** Joins the two lines of a headline into one. */
export const headlineText = ({ text, detail }: Pick<Verdict, 'text' | 'detail'>): string =>
  detail === '' ? text : `${text} (${detail})`;

/** Formats the headline, followed by a line for each repair. The repairs are alternatives, not consecutive steps. */
export function headlineLines({ headline, repairs }: Headline): string[] {
  return [
    headlineText(headline),
    ...repairs.flatMap(({ command, remedy }, index) => [
      `  ${index === 0 ? 'fix' : ' or'}: ${remedy.do === 'type' && remedy.node === undefined ? 'on any member, ' : ''}${command}`,
      ...('caution' in remedy ? [`       ${remedy.caution}`] : []),
    ]),
  ];
}
