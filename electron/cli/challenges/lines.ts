import {
  hintKinds,
  listRepairSteps,
  type NextChallenge,
  type RepairStep,
  type ChallengeView,
  type ChallengeGoalView,
  type ChallengeHintView,
} from '../../../shared/model/challenge.ts';
import { formatCommandForShell, isForUserShell } from '../../../shared/shell/printed-commands.ts';
import { challengeTexts as words } from '../../../shared/text/challenge-texts.ts';
import { formatTable } from '../cli.ts';
import { getUserShell } from '../process/user-shell.ts';

const indent = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => line.split('\n')).map((line) => `  ${line}`);

const adaptRepair = (command: string): string =>
  isForUserShell(command) ? formatCommandForShell(command, getUserShell()) : command;

/** Formats the task of a challenge: its problem report, and the goals that solve it. */
export const formatChallengeTask = ({
  lab,
  recipe,
  level,
  seed,
  report: problemReport,
  goals,
}: ChallengeView): string[] => [
  `Challenge in ${lab} (${recipe}, ${level}, seed ${seed})`,
  '',
  ...indent([problemReport]),
  '',
  `${words.goalsHeading}:`,
  ...indent(goals.map(({ text }) => `- ${text}`)),
];

/**
 * Formats the result of a check: one row per goal, with whether it is met and, if not, why. The failed requests of
 * clients follow.
 */
export const formatChallengeGoals = (goals: readonly ChallengeGoalView[]): string[] => [
  ...indent(
    formatTable(
      goals.map(({ isMet, text, seen: whyNotMet }) => {
        const description = `${text}. ${whyNotMet}`;
        if (isMet === null) return ['unknown', description];
        return [isMet ? 'yes' : 'no', description];
      }),
    ),
  ),
  ...goals.flatMap(({ failure }) =>
    failure === undefined
      ? []
      : [
          '',
          `${words.clientCommand(failure.node)}:`,
          ...indent([failure.command]),
          `${words.clientError}:`,
          ...indent([failure.error]),
        ],
  ),
];

/** Formats a repair so that it can be pasted into a shell: the reason for each step is a comment above it. */
const formatRepair = (steps: readonly RepairStep[]): string[] =>
  steps.flatMap(({ why, commands }) => [...(why === '' ? [] : [`# ${why}`]), ...commands.map(adaptRepair)]);

const formatNextChallenge = ({ recipe, title, level, seed }: NextChallenge): string =>
  `${words.nextChallenge(title, level)}: \`quorate challenge ${recipe} --level ${level} --seed ${seed}\``;

/** Formats one hint under a numbered heading. */
export const formatChallengeHint = ({ kind, lines, steps }: ChallengeHintView): string[] => [
  `Hint ${hintKinds.indexOf(kind) + 1} of ${hintKinds.length}. ${words.hintTitles[kind]}:`,
  ...indent(steps === undefined ? lines : formatRepair(steps)),
];

/**
 * Formats the summary of a finished challenge: the cause, the repair, the commands that the user typed, and the next
 * challenge. Returns no lines while the challenge is running.
 */
export function formatChallengeEnding({ ending, state }: ChallengeView): string[] {
  if (ending === null) return [];
  // A command without a node is one of Quorate's own.
  const typedCommands = formatTable(ending.typed.map(({ node, text }) => [node ?? 'quorate', text]));
  const repairCommands = formatRepair(ending.causes.flatMap(listRepairSteps));
  // After giving up, the repair is left out here, because the last hint already shows it.
  const repairSection =
    state === 'given-up'
      ? []
      : [
          '',
          `${words.repairHeading}:`,
          ...indent(repairCommands.length === 0 ? [words.repairUnknown] : repairCommands),
        ];
  return [
    '',
    `${words.causeHeading}:`,
    ...indent(
      ending.causes.flatMap(({ title, warning }) => [`${title}.`, ...(warning === '' ? [] : [`  ${warning}`])]),
    ),
    ...repairSection,
    '',
    `${words.typedCommandsHeading}:`,
    ...indent(typedCommands.length === 0 ? [words.noTypedCommands] : typedCommands),
    '',
    ending.next === null ? words.allSolved : formatNextChallenge(ending.next),
  ];
}
