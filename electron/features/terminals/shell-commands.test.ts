import { expect, it } from 'vitest';
import { ShellCommands, type CommandEnd } from './shell-commands.ts';

const prompt = (status: string) => `\x1b]7770;prompt;${status};\x07root@node-1:~# `;
const start = (text: string) => `\x1b]7770;start;0;0;   12  ${text}\x07`;

function shell() {
  const ended: ({ text: string } & CommandEnd)[] = [];
  const commands = new ShellCommands(
    (text) => (end) => ended.push({ text, ...end }),
    () => undefined,
  );
  return { commands, ended };
}

it('finds the same commands wherever the output is split', () => {
  const bytes = Buffer.from(`${prompt('0;0')}${start('a; b | c')}10%\r\x1b[1mgrün\x1b[0m\r\n${prompt('0;2 0')}`);
  for (let size = 1; size <= bytes.length; size += 1) {
    const { commands, ended } = shell();
    for (let at = 0; at < bytes.length; at += size) commands.handleOutput(bytes.subarray(at, at + size));
    expect(ended).toEqual([{ text: 'a; b | c', exitCode: 2, output: 'grün' }]);
    expect(commands.isIdle).toBe(true);
  }
});

it('is not idle after Enter, and has no exit code for a command whose shell ended', () => {
  const { commands, ended } = shell();
  commands.handleOutput(Buffer.from(prompt('0;0')));
  commands.handleInput(Buffer.from('\x1b[200~sleep 9\ntrue\x1b[201~'));
  expect(commands.isIdle).toBe(true);
  commands.handleInput(Buffer.from('\r'));
  expect(commands.isIdle).toBe(false);
  commands.handleOutput(Buffer.from(start('sleep 9')));
  commands.handleShellExit();
  expect(ended).toEqual([{ text: 'sleep 9', exitCode: null, output: '' }]);
});

it('is occupied by a program only if nobody waits for its end', () => {
  const commands = new ShellCommands(
    (text) => (text === 'psql' ? null : () => undefined),
    () => undefined,
  );
  const occupied = [prompt('0;0'), start('psql'), prompt('0;0'), start('of the step')].map((text) => {
    commands.handleOutput(Buffer.from(text));
    return commands.isUnwatchedCommandRunning;
  });
  expect(occupied).toEqual([false, true, false, false]);
});
