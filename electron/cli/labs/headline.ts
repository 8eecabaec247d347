import type { LabView } from '../../../shared/model/lab.ts';
import { formatRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { listHeadlineRepairs } from '../../../shared/verdict/strip-repairs.ts';
import { summariseVerdict, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';

/**
 * A lab's headline and its repairs, as the app shows them in the strip above a lab. `inspect --json` prints these keys.
 */
export interface HeadlineWithRepairs {
  /** Whether clients can write, and which nodes the lab can lose now. */
  readonly verdict: VerdictSummary;
  /** The same facts in the words that the user sees. */
  readonly headline: Pick<Verdict, 'text' | 'detail' | 'mark'>;
  /** Alternative ways to repair the lab, each by one remedy. The one that loses the least data is first. */
  readonly repairs: readonly {
    /** The command line that applies the remedy. */
    readonly command: string;
    readonly remedy: Remedy;
  }[];
}

/** Computes a lab's headline, which says how many nodes it can lose now, and the commands that repair the lab. */
export function buildHeadlineWithRepairs(view: LabView, recipe?: RecipeInfo): HeadlineWithRepairs {
  const verdict = computeVerdict(view, Date.now());
  const { text, detail, mark } = verdict;
  const remedies = listHeadlineRepairs(view, verdict, recipe);
  const repairs = remedies.map((remedy) => ({ command: formatRemedyCommand(view.name, remedy), remedy }));
  return { verdict: summariseVerdict(view), headline: { text, detail, mark }, repairs };
}

/** Joins the two lines of a headline into one. */
export const formatHeadlineText = ({ text, detail }: Pick<Verdict, 'text' | 'detail'>): string =>
  detail === '' ? text : `${text} (${detail})`;

/** Formats the headline, followed by a line for each repair. The repairs are alternatives, not consecutive steps. */
export function formatHeadlineWithRepairs({ headline, repairs }: HeadlineWithRepairs): string[] {
  return [
    formatHeadlineText(headline),
    ...repairs.flatMap(({ command, remedy }, index) => {
      const label = index === 0 ? 'fix' : ' or';
      // A remedy of the kind `type` is a command that the user types in a node's shell.
      const runsOnAnyMember = remedy.do === 'type' && remedy.node === undefined;
      const location = runsOnAnyMember ? 'on any member, ' : '';
      return [`  ${label}: ${location}${command}`, ...('caution' in remedy ? [`       ${remedy.caution}`] : [])];
    }),
  ];
}
