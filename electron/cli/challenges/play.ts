import { hasErased } from '../../../shared/model/challenge.ts';
import { needEngine, print, type Cli } from '../cli.ts';
import { endingLines, goalLines, hintLines } from './lines.ts';

/** Tries the goals of a challenge. @returns the exit code: 0 if all are met now */
export async function checkChallenge(cli: Cli, lab: string): Promise<number> {
  await needEngine(cli);
  const view = await cli.client.call('challenge.check', { lab }, cli.signal);
  const isSolved = view.goals.every(({ isMet }) => isMet === true);
  const solved = view.state === 'given-up' ? 'The lab works again.' : 'Solved.';
  print(cli, 'challenge', view, () => [
    isSolved ? solved : 'Not solved yet.',
    ...goalLines(view.goals).map((line) => `  ${line}`),
    ...(hasErased(view.goals) ? [`Restore it, or try again from the start: \`quorate challenge --again ${lab}\``] : []),
    ...(isSolved && view.state === 'solved' ? endingLines(view) : []),
  ]);
  return isSolved ? 0 : 1;
}

/** Prints the hints so far, with the next one. */
export async function hintAtChallenge(cli: Cli, lab: string): Promise<void> {
  await needEngine(cli);
  const view = await cli.client.call('challenge.hint', { lab }, cli.signal);
  print(cli, 'challenge', view, () => view.hints.flatMap(hintLines));
}

/** Ends a challenge, and prints all hints and the cause. The lab stays broken. */
export async function giveUpChallenge(cli: Cli, lab: string): Promise<void> {
  await needEngine(cli);
  const view = await cli.client.call('challenge.giveUp', { lab }, cli.signal);
  const first = view.state === 'solved' ? ['It is solved already.'] : view.hints.flatMap(hintLines);
  print(cli, 'challenge', view, () => [...first, ...endingLines(view)]);
}
