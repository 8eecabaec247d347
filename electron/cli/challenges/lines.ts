import { hintKinds, type ChallengeView, type Goal, type Hint } from '../../../shared/model/challenge.ts';
import { challengeWords as words } from '../../../shared/text/challenge-words.ts';
import { table } from '../cli.ts';

const indented = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => line.split('\n')).map((line) => `  ${line}`);

/** The task, and what solves it. */
export const taskLines = ({ lab, recipe, level, seed, report, goals }: ChallengeView): string[] => [
  `Challenge in ${lab} (${recipe}, ${level}, seed ${seed})`,
  '',
  ...indented([report]),
  '',
  `${words.goals}:`,
  ...indented(goals.map(({ text }) => `- ${text}`)),
];

/** What a check has found. */
export const goalLines = (goals: readonly Goal[]): string[] =>
  table(goals.map(({ isMet, text, seen }) => [isMet === null ? 'unknown' : isMet ? 'yes' : 'no', `${text}. ${seen}`]));

export const hintLines = ({ kind, lines }: Hint): string[] => [
  `Hint ${hintKinds.indexOf(kind) + 1} of ${hintKinds.length}. ${words.hints[kind]}:`,
  ...indented(lines),
];

/** Empty while the challenge runs. */
export function endingLines({ ending, state }: ChallengeView): string[] {
  if (ending === null) return [];
  const typed = table(ending.typed.map(({ node, text }) => [node ?? 'quorate', text]));
  const commands = ending.causes.flatMap((one) => one.repair);
  // The last hint has the repair then.
  const repair =
    state === 'given-up'
      ? []
      : ['', `${words.repair}:`, ...indented(commands.length === 0 ? [words.noRepair] : commands)];
  return [
    '',
    `${words.cause}:`,
    ...indented(
      ending.causes.flatMap(({ title, warning }) => [`${title}.`, ...(warning === '' ? [] : [`  ${warning}`])]),
    ),
    ...repair,
    '',
    `${words.typed}:`,
    ...indented(typed.length === 0 ? [words.nothingTyped] : typed),
  ];
}
