import type { LabView } from '../../../shared/model/lab.ts';
import { commandOf, type Remedy } from '../../../shared/verdict/remedy.ts';
import { stripRepairs } from '../../../shared/verdict/strip-repairs.ts';
import { summaryOf, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import type { Verdict } from '../../../shared/verdict/judged.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';

/** What the strip of the app shows. `inspect --json` prints these keys. */
export interface Headline {
  /** Whether clients can write, and which nodes the lab can lose now. */
  readonly verdict: VerdictSummary;
  /** The words of `verdict`. */
  readonly headline: Pick<Verdict, 'text' | 'detail' | 'mark'>;
  /** Alternatives that repair the lab. The one that loses least is first. */
  readonly repairs: readonly {
    /** The command line that does it. */
    readonly command: string;
    readonly remedy: Remedy;
  }[];
}

/** Says how many nodes a lab can lose now, and what repairs it. */
export function headlineOf(view: LabView, recipe?: RecipeInfo): Headline {
  const verdict = verdictOf(view, Date.now());
  const { text, detail, mark } = verdict;
  const remedies = stripRepairs(view, verdict, recipe);
  const repairs = remedies.map((remedy) => ({ command: commandOf(view.name, remedy), remedy }));
  return { verdict: summaryOf(view), headline: { text, detail, mark }, repairs };
}

/** Both lines of the headline in one. */
export const headlineText = ({ text, detail }: Pick<Verdict, 'text' | 'detail'>): string =>
  detail === '' ? text : `${text} (${detail})`;

/** The headline, and a line for each repair. They are alternatives, not steps. */
export function headlineLines({ headline, repairs }: Headline): string[] {
  return [
    headlineText(headline),
    ...repairs.flatMap(({ command, remedy }, index) => [
      `  ${index === 0 ? 'fix' : ' or'}: ${remedy.do === 'type' && remedy.node === undefined ? 'on any member, ' : ''}${command}`,
      ...('caution' in remedy ? [`       ${remedy.caution}`] : []),
    ]),
  ];
}
