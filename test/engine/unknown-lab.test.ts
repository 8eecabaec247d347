import type { Command } from 'commander';
import { beforeAll, expect, test } from 'vitest';
import { createNoopProgram } from '../fakes/cli/command-line.ts';
import { buildCli, quorate } from './quorate.ts';

beforeAll(buildCli, 300_000);

const lab = `unknown-${process.pid}`;

/** What follows the name of the lab, where `node-1` for each required argument is not a valid command line. */
const otherWords: Readonly<Record<string, readonly string[]>> = {
  cp: [import.meta.filename, 'node-1:/tmp/'],
  'data load': [import.meta.filename],
  disk: ['node-1', '--full'],
  experiment: ['kill-leader'],
  forward: ['node-1', '5432'],
  link: ['node-1', 'node-2'],
  partition: ['node-1'],
  run: ['--image', 'debian'],
};

/** A command line for each verb whose first argument is a lab, so that a new verb is tested too. */
function linesOf(parent: Command, path: readonly string[] = []): { verb: string; words: string[] }[] {
  return parent.commands.flatMap((command) => {
    const names = [...path, command.name()];
    const [first, ...others] = command.registeredArguments;
    if (first?.name() !== 'lab') return linesOf(command, names);
    const verb = names.join(' ');
    const flags = ['--json', '--yes'].filter((flag) => command.options.some(({ long }) => long === flag));
    const rest = otherWords[verb] ?? others.filter(({ required }) => required).map(() => 'node-1');
    return { verb, words: [...names, lab, ...rest, ...flags] };
  });
}

// Snapshots outlive their lab, so its name is only a filter there.
const lines = linesOf(createNoopProgram()).filter(({ verb }) => verb !== 'snapshot list');

test('snapshot list has no snapshots for a lab that does not exist', async () => {
  expect(await quorate('snapshot', 'list', lab, '--json')).toMatchObject({ exitCode: 0, stdout: '[]\n' });
});

test.for(lines)('$verb refuses a lab that does not exist', async ({ words }) => {
  const { exitCode, stdout, stderr } = await quorate(...words);
  expect([exitCode, stdout + stderr]).toEqual([2, expect.stringContaining(lab)]);
  if (words.includes('--json')) expect(JSON.parse(stdout)).toMatchObject({ error: { code: 'input/unknown' } });
});
