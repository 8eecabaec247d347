import { expect, it } from 'vitest';
import { idleProgram } from '../../../test/fakes/cli/command-line.ts';
import { guides } from './guides.ts';
import { commandsOf } from './program.ts';

it('has guides only for commands that exist', () => {
  const known = commandsOf(idleProgram()).map(({ words }) => words);
  expect(Object.keys(guides).filter((words) => !known.includes(words))).toEqual([]);
});

it.each(Object.values(guides).flatMap(({ examples = {} }) => Object.keys(examples)))('accepts `%s`', async (line) => {
  const program = idleProgram();
  const words = line
    .replaceAll(/'[^']*'/g, 'quoted')
    .replace(/ [|>].*/, '')
    .split(' ');
  await expect(program.parseAsync(words, { from: 'user' })).resolves.toBe(program);
});
