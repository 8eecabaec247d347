import {
  formatRepairCommand,
  listAdvisedRepairs,
  listWarningsWithEarlierSteps,
} from '../../../shared/incident/advised-repairs.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { translateCommandLine } from '../../../shared/shell/translate-line.ts';
import { getRemedyKey, type Remedy } from '../../../shared/verdict/remedy.ts';
import { summariseVerdict, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { getUserShell } from '../process/user-shell.ts';

/** An advised repair, as the command line presents it. */
export interface NumberedRepair {
  /** The argument of `quorate repair` that selects it, counted from 1. */
  readonly number: number;
  /** The POSIX command line that applies the remedy. */
  readonly command: string;
  readonly remedy: Remedy;
  /** The data loss or split brain that it can cause, in whole sentences. Missing if it is safe. */
  readonly risk?: string;
}

/** A lab's headline and its repairs, as the app shows them. `inspect --json` prints these keys. */
export interface HeadlineWithRepairs {
  /** Whether clients can write, and which nodes the lab can lose now. */
  readonly verdict: VerdictSummary;
  /** The same facts in the words that the user sees. */
  readonly headline: Pick<Verdict, 'text' | 'detail' | 'mark'>;
  /** Alternative ways to repair the lab, each by one remedy. The one that loses the least data is first. */
  readonly repairs: readonly NumberedRepair[];
}

/** Computes a lab's headline, which says how many nodes it can lose now, and the commands that repair the lab. */
export function buildHeadlineWithRepairs(view: LabView, recipe?: RecipeInfo): HeadlineWithRepairs {
  const verdict = computeVerdict(view, Date.now());
  const { text, detail, mark } = verdict;
  const repairs = listAdvisedRepairs(view, verdict, recipe).map(({ remedy, riskWarning }, index) => ({
    number: index + 1,
    command: formatRepairCommand(view, remedy),
    remedy,
    ...(riskWarning === null ? {} : { risk: riskWarning }),
  }));
  return { verdict: summariseVerdict(view), headline: { text, detail, mark }, repairs };
}

/** Joins the two lines of a headline into one. */
export const formatHeadlineText = ({ text, detail }: Pick<Verdict, 'text' | 'detail'>): string =>
  detail === '' ? text : `${text} (${detail})`;

type LabWithRepairs = Pick<LabView, 'name' | 'warnings'> & HeadlineWithRepairs;

/**
 * Formats the headline, followed by the numbered repairs and the command that runs one. Those after `or` are
 * alternatives, not consecutive steps.
 * If a repair only works after another step, such as an edit, its line has the whole advice.
 * @param causes the lines between the headline and the repairs
 */
export function formatHeadlineWithRepairs(lab: LabWithRepairs, causes: readonly string[] = []): string[] {
  const { name, headline, repairs } = lab;
  const hint =
    repairs.length === 1 ? `To run it: quorate repair ${name} 1` : `To run one of them: quorate repair ${name} NUMBER`;
  return [
    formatHeadlineText(headline),
    ...causes,
    ...repairs.flatMap((repair) => formatRepair(lab, repair)),
    ...(repairs.length === 0 ? [] : [`  ${hint}`]),
  ];
}

/** Whether a repair is the first one, or is advised for a root cause for which no earlier one is. */
function isForFurtherFault({ warnings, repairs }: LabWithRepairs, { number, remedy }: NumberedRepair): boolean {
  const isAdvisedBy = (warning: Warning, one: Remedy) =>
    warning.remedies?.some((own) => getRemedyKey(own) === getRemedyKey(one)) === true;
  const earlier = repairs.slice(0, number - 1);
  const causes = warnings.filter(
    (one) => one.followsFrom === undefined && one.node !== undefined && isAdvisedBy(one, remedy),
  );
  const concerns = (one: Remedy, node?: string) =>
    ('node' in one && one.node === node) || ('nodes' in one && one.nodes.includes(node ?? ''));
  return (
    number === 1 ||
    causes.some((cause) => !earlier.some((one) => isAdvisedBy(cause, one.remedy) || concerns(one.remedy, cause.node)))
  );
}

function formatRepair(lab: LabWithRepairs, repair: NumberedRepair): string[] {
  const label = `  ${isForFurtherFault(lab, repair) ? 'fix' : ' or'} ${repair.number}: `;
  const risks = repair.risk === undefined ? [] : [`${' '.repeat(label.length)}${repair.risk}`];
  const advice = listWarningsWithEarlierSteps(lab, repair.remedy)[0]?.fix;
  const steps = advice === undefined ? describeRepair(repair) : withRepairNumbers(lab, advice);
  return [`${label}${steps}`, ...risks];
}

/** Returns a repair's command for the user's shell. If that shell cannot quote it, returns what runs on which node. */
export function describeRepair({ command, remedy }: NumberedRepair): string {
  // A remedy of the kind `type` is a command that the user types in a node's shell.
  if (remedy.do === 'type' && remedy.node === undefined) return `on any member, ${remedy.command}`;
  const shellCommand = translateCommandLine(command, getUserShell());
  if (shellCommand !== null) return shellCommand;
  return remedy.do === 'type' ? `on ${remedy.node}, ${remedy.command}` : command;
}

/** Replaces each repair in a text whose command the user's shell cannot quote by `quorate repair LAB NUMBER`. */
export const withRepairNumbers = ({ name, repairs }: LabWithRepairs, text: string): string =>
  repairs
    .filter(({ command }) => translateCommandLine(command, getUserShell()) === null)
    .reduce(
      (result, { command, number }) => result.replaceAll(`\`${command}\``, `\`quorate repair ${name} ${number}\``),
      text,
    );
