import { expect, it } from 'vitest';
import { buildCommandError } from '../steps/command-failure.ts';
import type { CommandRecord } from '../steps/execution-record.ts';
import { SecretMasker } from '../steps/secrets.ts';
import { explainRefusedConfig } from './config.ts';

function explain(password: string, output: string): string {
  const command = { node: 'node-1', words: ['set'], explainFailure: explainRefusedConfig('node-1') };
  const record = { on: 'node-1', line: 'set', output } as CommandRecord;
  const secrets = new SecretMasker().addUserSecrets([password]);
  return buildCommandError({ timeout: 1000 }, command, record, { exitCode: 1, timedOut: false }, secrets).message;
}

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
