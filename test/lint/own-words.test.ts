import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { ownWords } from './own-words.js';

const config = { plugins: { words: { rules: { own: ownWords } } }, rules: { 'words/own': 'error' } } as Linter.Config;
const isRefused = (code: string) => new Linter().verify(code, config).some(({ ruleId }) => ruleId === 'words/own');

it.each([
  "error.message.endsWith('nobody listens')",
  "fix?.includes('--on vm')",
  "/^Use (\\d+)/.exec(error?.fix ?? '')",
  "facts.find(({ label }) => label === 'Address')",
])('refuses %s', (code) => expect(isRefused(code)).toBe(true));

it.each(["error.reason === 'no-listener'", "title.endsWith('?')", "note === 'take'", "stderr.includes('No such')"])(
  'accepts %s',
  (code) => expect(isRefused(code)).toBe(false),
);
