import { createInterface } from 'node:readline/promises';
import { openTerminal } from '../lib/open-terminal.mjs';
import { interruptedExitCode, SetupError } from './say.mjs';

/**
 * The flags that skip confirmation. Before a `--`, npm turns them into `npm_config_yes`. After it, they arrive as
 * arguments.
 */
export const yesFlags = ['--yes', '-y'];

/** Whether the user has agreed to every change beforehand: `--yes` or `-y`, before or after `--`, or `CI=true`. */
export const isPreapproved = () =>
  process.env.npm_config_yes === 'true' ||
  process.argv.slice(2).some((arg) => yesFlags.includes(arg)) ||
  /^(true|1)$/.test(process.env.CI ?? '');

/** Whether there is a terminal in which the user can answer a prompt. */
export const hasTerminal = () => process.stdin.isTTY === true;

/**
 * Asks whether the set-up may change this machine outside its folder, e.g. install a package.
 * @param {string} question e.g. `Install docker.io?`
 * @param {string} command what the user can run instead
 * @throws SetupError with that command if the user says no, or if there is no terminal to ask in
 */
export async function askPermission(question, command) {
  if (isPreapproved()) return;
  const { stdin, stderr } = process;
  const output = hasTerminal() ? (stderr.isTTY ? stderr : openTerminal()) : null;
  if (output === null) {
    const message = `${question} There is no terminal to ask in, so nothing was changed.`;
    throw new SetupError(
      message,
      `${command}, or agree beforehand: npm start --yes, npm test --yes`,
      /* exit code */ 3,
    );
  }
  // Start a new line, since the prompt clears the line that it is on.
  output.write('\n');
  const readline = createInterface({ input: stdin, output });
  let wasInterrupted = false;
  readline.once('SIGINT', () => {
    wasInterrupted = true;
    readline.close();
  });
  // Ctrl+D closes the prompt without an answer, which counts as no.
  const closeController = new AbortController();
  readline.once('close', () => closeController.abort());
  const pendingAnswer = readline.question(`    ${question} [Y/n] `, { signal: closeController.signal });
  const answer = await pendingAnswer.catch(() => 'no');
  readline.close();
  if (output !== stderr) output.destroy();
  if (wasInterrupted) throw new SetupError('Nothing was changed.', command, interruptedExitCode);
  // `y`, `yes` and an empty answer mean yes.
  if (!/^(y(es)?)?$/i.test(answer.trim())) throw new SetupError('Nothing was changed.', command, /* exit code */ 3);
}
