import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ChainOutputParser, buildChainArgv } from './chain-script.ts';

/** Runs these commands in a real shell, and parses its output in pieces of this size. Command `reads` gets `input`. */
function run(
  commands: readonly (readonly string[])[],
  size: number,
  { reads, input = '' }: { readonly reads?: number; readonly input?: string } = {},
): readonly string[] {
  const [program = '', ...args] = buildChainArgv(commands, reads);
  let printed: string;
  try {
    printed = execFileSync(program, args, { encoding: 'utf8', input });
  } catch (error) {
    printed = (error as { stdout: string }).stdout;
  }
  const events: string[] = [];
  const output = new ChainOutputParser({
    onStart: (index) => events.push(`begin ${index}`),
    onOutput: (index, text) => {
      const last = events.at(-1) ?? '';
      if (last.startsWith(`${index}: `)) events[events.length - 1] = last + text;
      else events.push(`${index}: ${text}`);
    },
    onExit: (index, code) => events.push(`end ${index} ${code}`),
  });
  for (let at = 0; at < printed.length; at += size) output.feed(printed.slice(at, at + size));
  return events;
}

it.each([1, 3, 1000])('assigns output to the right command, in pieces of %i characters', (size) => {
  const commands = [
    ['printf', '%s\\n', 'a b', '$(id)', "it's; `x`", '"', ''],
    ['true'],
    ['sh', '-c', 'echo out; echo err >&2'],
  ];
  expect(run(commands, size)).toEqual([
    'begin 0',
    '0: a b\n$(id)\nit\'s; `x`\n"\n\n',
    'end 0 0',
    'begin 1',
    'end 1 0',
    'begin 2',
    '2: out\nerr\n',
    'end 2 0',
  ]);
});

it('stops at the first command that fails', () => {
  expect(run([['true'], ['sh', '-c', 'echo no; exit 7'], ['echo', 'never']], 5)).toEqual([
    'begin 0',
    'end 0 0',
    'begin 1',
    '1: no\n',
    'end 1 7',
  ]);
});

it.each([0, 1, 2])('passes the whole input to command %i only', (reads) => {
  const read = ['sh', '-c', 'echo "[$(cat)]"'];
  const events = run([read, read, read], 1000, { reads, input: 'a "b"\n$(id)\n' });
  expect(events.filter((line) => /^\d: /.test(line))).toEqual(
    [0, 1, 2].map((index) => (index === reads ? `${index}: [a "b"\n$(id)]\n` : `${index}: []\n`)),
  );
});
