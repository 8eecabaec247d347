import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const run = (script: string, words: readonly string[], env = {}) =>
  spawnSync(process.execPath, [join(import.meta.dirname, `${script}.mjs`), ...words], {
    encoding: 'utf8',
    env: { ...process.env, ...env },
    timeout: 30_000,
  });

it('takes a flag that npm has kept for itself, instead of starting all tests', () => {
  const { status, stdout } = run('test-long', [], { npm_config_list: 'true' });
  expect({ status, stdout }).toEqual({
    status: 0,
    stdout:
      '["cases","operations","guard","interruptions","slow-engine","layers","data","engines","procedures","story","platforms","learning"]\n',
  });
});

it('prints the usage for --help', () => {
  const { status, stdout } = run('test-all', ['--help']);
  expect(stdout).toMatch(/^Usage: npm run test:all/);
  expect(status).toBe(0);
});

it.each([
  [[], 'Say what to record.'],
  [['--mising'], 'Unknown option "--mising".'],
  [['valkey', 'memory-full'], 'Unknown recipe "memory-full".'],
])('records nothing for %j', (words, mistake) => {
  const { status, stderr } = run('record', words);
  expect(stderr).toContain(`${mistake}\n\nUsage: npm run record`);
  expect(status).toBe(2);
});
