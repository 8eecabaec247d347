import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';
import { LabShell } from '../../features/walkthroughs/session/lab-shell.ts';
import { printNote, type CliContext } from '../cli.ts';
import type { CommandGoal, WaitControl } from './wait-goal.ts';

const retryDelayMs = 1000;
const attemptTimeoutMs = 15_000;

/**
 * Implements `quorate wait` for a command condition: runs the command on a node repeatedly until it succeeds. It also
 * retries while the node is not running, since somebody may start it.
 * @returns true once the command has succeeded, or false if only one attempt was requested and it failed
 * @throws LabError 'input/unknown' if the lab or the node is gone, 'engine/*', or the reason of the signal
 */
export async function retryCommandUntilSuccess(
  cli: CliContext,
  lab: string,
  { node, command }: CommandGoal,
  control: WaitControl,
): Promise<boolean> {
  const { signal, checksOnlyOnce: isSingleAttempt, onUnmet } = control;
  // If the node is named by a role such as `leader`, each attempt reports which node has the role. Print only changes.
  let lastRoleSentence = '';
  const onRoleResolved = (sentence: string) => {
    if (sentence === lastRoleSentence) return;
    lastRoleSentence = sentence;
    printNote(cli, sentence);
  };
  const shell = new LabShell(lab, { ...cli, onRoleResolved });
  onUnmet('The command has not finished.');
  for (;;) {
    try {
      const result = await shell.execCheckCommand(node, shell.substituteVariables({ text: command }), {
        timeoutMs: attemptTimeoutMs,
        signal,
      });
      signal.throwIfAborted();
      if (result.exitCode === 0) return true;
      const lastLine = maskPasswords(`${result.stdout}\n${result.stderr}`.trim().split('\n').at(-1) ?? '');
      const outcome = result.timedOut
        ? `did not end within ${attemptTimeoutMs / 1000} s`
        : `ended with ${result.exitCode}`;
      onUnmet(`The command ${outcome}${lastLine === '' ? '.' : `: ${lastLine}`}`);
    } catch (thrown) {
      const { code, message } = toWireError(thrown);
      // If the node is named by a role, 'input/invalid' can mean that no node has that role yet, so it is retried too.
      if (code !== 'node/not-running' && code !== 'input/invalid') throw thrown;
      onUnmet(message);
    }
    if (isSingleAttempt) return false;
    await sleep(retryDelayMs, undefined, { signal });
  }
}
