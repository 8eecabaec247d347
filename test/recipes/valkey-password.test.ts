import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const script = readFileSync(new URL('../../resources/recipes/valkey/password.bash', import.meta.url), 'utf8');

it.each([
  ['requirepass plain\r', 'plain'],
  ['requirepass old\n  requirepass\t"two words" ', 'two words'],
  [String.raw`requirepass 'a "b" \n'`, String.raw`a "b" \n`],
  [String.raw`requirepass "a\"b\\c%s gr\xc3\xbcn"`, String.raw`a"b\c%s grün`],
  // CONFIG REWRITE of Valkey 8.1.1 writes this quote without a backslash.
  ['requirepass "a"b"', 'a"b'],
  ['requirepass old\nrequirepass ""', 'none'],
  ['# requirepass foobared', 'none'],
])("gives Valkey's scripts the password of %j", (lines, password) => {
  const cwd = mkdtempSync(join(tmpdir(), 'valkey-password-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, 'valkey.conf'), `${lines}\nsave ""\n`);
  const run = `${script.replaceAll('/etc/valkey/', '')}\nprintenv REDISCLI_AUTH || echo none`;
  expect(execFileSync('bash', ['-euc', run], { cwd, encoding: 'utf8' })).toBe(`${password}\n`);
});
