import { expect, it } from 'vitest';
import { explainRefusedConfig } from './config.ts';

const explain = (requirepass: string, output: string) =>
  explainRefusedConfig('node-1', { requirepass })(output).message;

it("quotes the product's refusal without the password", () => {
  expect(explain('correct-horse', 'Reading the file\nBad directive: requirepass correct-horse\n')).toMatch(
    /^Your `config` was refused on node-1: Bad directive: requirepass \W+$/,
  );
});

it.each([
  ['is cut by the shortening', 'correct-horse-battery-staple', 'x'.repeat(280)],
  ['has spaces that a message collapses', 'correct  horse', 'Bad directive:'],
  ['has a backtick, which a message replaces', 'correct`horse', 'Bad directive:'],
])('shows no part of a password that %s', (_title, password, start) => {
  const message = explain(password, `${start} ${password}`);
  expect(message).toContain(start);
  expect(message).not.toContain('correct');
});
