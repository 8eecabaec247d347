import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { packageRoot } from '../../../lib/package-root.ts';
import { readRecipeFile } from '../format/read-recipe-file.ts';
import { readRecipeCached } from './read-cached.ts';

test.for(['etcd', 'patroni', 'valkey'])('%s is read again only if its text or the build has changed', (name) => {
  const cache = mkdtempSync(join(tmpdir(), 'quorate-cache-'));
  vi.stubEnv('XDG_CACHE_HOME', cache);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(cache, { recursive: true });
  });
  const text = readFileSync(join(packageRoot, 'resources', 'recipes', name, 'recipe.yaml'), 'utf8');
  readRecipeCached(text, 'one');
  const folder = join(cache, 'quorate', 'code');
  const file = join(folder, ...readdirSync(folder));
  const isReadAgain = (given: string, build: string) => {
    utimesSync(file, 0, 0);
    expect(readRecipeCached(given, build).recipe).toStrictEqual(readRecipeFile(given).recipe);
    return statSync(file).mtimeMs > 0;
  };
  expect(isReadAgain(text, 'one')).toBe(false);
  expect(isReadAgain(text, 'two')).toBe(true);
  expect(isReadAgain(text.replace(/^title: ./m, 'title: X'), 'two')).toBe(true);
});
