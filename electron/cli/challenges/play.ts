import { hasErasedData } from '../../../shared/model/challenge.ts';
import { challengeTexts } from '../../../shared/text/challenge-texts.ts';
import { printNote, requireEngine, printResult, type CliContext } from '../cli.ts';
import { formatChallengeEnding, formatChallengeGoals, formatChallengeHint } from './lines.ts';

/**
 * Runs `quorate challenge check`: checks the goals of the lab's challenge.
 * @returns the exit code: 0 if all goals are met
 */
export async function checkChallenge(cli: CliContext, lab: string): Promise<number> {
  await requireEngine(cli);
  let lastNote = '';
  const unsubscribe = cli.client.subscribe('challenge', { lab }, (view) => {
    const note = view === null || view.lostNodes.length === 0 ? lastNote : challengeTexts.testingLoss(view.lostNodes);
    if (note !== lastNote) printNote(cli, `${note}.`);
    lastNote = note;
  });
  const challenge = await cli.client.call('challenge.check', { lab }, cli.signal).finally(unsubscribe);
  const areAllGoalsMet = challenge.goals.every(({ isMet }) => isMet === true);
  const successMessage = challenge.state === 'given-up' ? 'The lab works again.' : 'Solved.';
  printResult(cli, 'challenge', challenge, () => [
    areAllGoalsMet ? successMessage : 'Not solved yet.',
    ...formatChallengeGoals(challenge.goals),
    ...(hasErasedData(challenge.goals)
      ? [`Restore it, or try again from the start: \`quorate challenge --again ${lab}\``]
      : []),
    ...(areAllGoalsMet && challenge.state === 'solved' ? formatChallengeEnding(challenge) : []),
  ]);
  return areAllGoalsMet ? 0 : 1;
}

/** Runs `quorate challenge hint`: reveals the next hint, and prints it after the earlier ones. */
export async function hintAtChallenge(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  const challenge = await cli.client.call('challenge.hint', { lab }, cli.signal);
  printResult(cli, 'challenge', challenge, () => challenge.hints.flatMap(formatChallengeHint));
}

/** Runs `quorate challenge give-up`: ends the challenge, and prints all hints and the cause. The lab stays broken. */
export async function giveUpChallenge(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  const challenge = await cli.client.call('challenge.giveUp', { lab }, cli.signal);
  const openingLines =
    challenge.state === 'solved' ? ['It is solved already.'] : challenge.hints.flatMap(formatChallengeHint);
  printResult(cli, 'challenge', challenge, () => [...openingLines, ...formatChallengeEnding(challenge)]);
}
