import { expect, it } from 'vitest';
import { createNoopProgram } from '../../../test/fakes/cli/command-line.ts';
import { commandGuides } from './guides.ts';
import { listCommandTree } from './program.ts';

it('has guides only for commands that exist', () => {
  const known = listCommandTree(createNoopProgram()).map(({ commandPath }) => commandPath);
  expect(Object.keys(commandGuides).filter((words) => !known.includes(words))).toEqual([]);
});

it.each(Object.values(commandGuides).flatMap(({ examples = {} }) => Object.keys(examples)))(
  'accepts `%s`',
  async (line) => {
    const program = createNoopProgram();
    const words = line
      .replaceAll(/'[^']*'/g, 'quoted')
      .replace(/ [|>].*/, '')
      .split(' ');
    await expect(program.parseAsync(words, { from: 'user' })).resolves.toBe(program);
  },
);
