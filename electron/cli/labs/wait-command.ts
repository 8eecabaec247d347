import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError } from '../../../shared/errors.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';
import { LabShell } from '../../features/walkthroughs/session/lab-shell.ts';
import { note, type Cli } from '../cli.ts';
import type { CommandGoal, Waiting } from './wait-goal.ts';

/** Milliseconds between two runs of the command, and for each. */
const times = { pause: 1000, run: 15_000 } as const;

/**
 * Runs a command on a node again and again, until it succeeds. A node that does not run may still be started.
 * @returns false if only one run was wanted, and it failed
 * @throws LabError 'input/unknown' if the lab or the node is gone, 'engine/*', or the reason of the signal
 */
export async function askUntilDone(
  cli: Cli,
  lab: string,
  { node, command }: CommandGoal,
  waiting: Waiting,
): Promise<boolean> {
  const { signal, once, onUnmet } = waiting;
  let lastRole = '';
  const onRole = (sentence: string) => {
    if (sentence !== lastRole) note(cli, (lastRole = sentence));
  };
  const shell = new LabShell(lab, { ...cli, onRole });
  onUnmet('The command has not ended.');
  for (;;) {
    try {
      const result = await shell.exec(node, shell.fill({ text: command }), { timeout: times.run, signal });
      signal.throwIfAborted();
      if (result.exitCode === 0) return true;
      const last = maskPasswords(`${result.stdout}\n${result.stderr}`.trim().split('\n').at(-1) ?? '');
      const how = result.timedOut ? `did not end within ${times.run / 1000} s` : `ended with ${result.exitCode}`;
      onUnmet(`The command ${how}${last === '' ? '.' : `: ${last}`}`);
    } catch (thrown) {
      const { code, message } = toWireError(thrown);
      // No node may have the role yet.
      if (code !== 'node/not-running' && code !== 'input/invalid') throw thrown;
      onUnmet(message);
    }
    if (once) return false;
    await sleep(times.pause, undefined, { signal });
  }
}
