import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';

const backend = join(packageRoot, 'electron');
const sources = readdirSync(backend, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
  .map((path) => ({ path: path.replaceAll(sep, '/'), text: readFileSync(join(backend, path), 'utf8') }));

const findUses = (pattern: RegExp) => sources.filter(({ text }) => pattern.test(text)).map(({ path }) => path);

/** Where a plain rename is right: paths that begin like this. */
const plainRenames = [
  // These two never rename anything on Windows.
  'engines/vm/',
  'desktop/profile-folder.ts',
  // Waiting would freeze the window at each entry, and the next entry tries again anyway.
  'desktop/log-file.ts',
];

it('renames files only with lib/file-in-use.ts, which waits while Windows refuses', () => {
  const uses = findUses(/\b(?:fs|promises)\.rename(?:Sync)?\(|import \{[^}]*\brename(?:Sync)?\b[^}]*\} from 'node:fs/);
  const isExempt = (path: string) => plainRenames.some((start) => path.startsWith(start));
  expect(uses.filter((path) => !isExempt(path))).toEqual(['lib/file-in-use.ts']);
});

it('asks for the account of the user only where a missing account is handled', () => {
  // The desktop window only opens for a user who has logged in.
  const uses = findUses(/\b(?:userInfo|homedir)\(/).filter((path) => !path.startsWith('desktop/'));
  expect(uses.toSorted()).toEqual(['engines/owner.ts', 'lib/host.ts']);
});
