import { hasErased } from '../../../shared/model/challenge.ts';
import { requireEngine, printResult, type CliContext } from '../cli.ts';
import { formatChallengeEnding, formatChallengeGoals, formatChallengeHint } from './lines.ts';

/**
 * Runs `quorate challenge check`: checks the goals of the lab's challenge.
 * @returns the exit code: 0 if all goals are met
 */
export async function checkChallenge(cli: CliContext, lab: string): Promise<number> {
  await requireEngine(cli);
  const view = await cli.client.call('challenge.check', { lab }, cli.signal);
  const isSolved = view.goals.every(({ isMet }) => isMet === true);
  const solvedMessage = view.state === 'given-up' ? 'The lab works again.' : 'Solved.';
  printResult(cli, 'challenge', view, () => [
    isSolved ? solvedMessage : 'Not solved yet.',
    ...formatChallengeGoals(view.goals).map((line) => `  ${line}`),
    ...(hasErased(view.goals) ? [`Restore it, or try again from the start: \`quorate challenge --again ${lab}\``] : []),
    ...(isSolved && view.state === 'solved' ? formatChallengeEnding(view) : []),
  ]);
  return isSolved ? 0 : 1;
}

/** Runs `quorate challenge hint`: reveals the next hint, and prints it after the earlier ones. */
export async function hintAtChallenge(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  const view = await cli.client.call('challenge.hint', { lab }, cli.signal);
  printResult(cli, 'challenge', view, () => view.hints.flatMap(formatChallengeHint));
}

/** Runs `quorate challenge give-up`: ends the challenge, and prints all hints and the cause. The lab stays broken. */
export async function giveUpChallenge(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  const view = await cli.client.call('challenge.giveUp', { lab }, cli.signal);
  const openingLines = view.state === 'solved' ? ['It is solved already.'] : view.hints.flatMap(formatChallengeHint);
  printResult(cli, 'challenge', view, () => [...openingLines, ...formatChallengeEnding(view)]);
}
