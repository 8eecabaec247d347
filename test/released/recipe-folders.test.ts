import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { label } from '../../electron/engines/labels.ts';
import type { ApprovalStore } from '../../electron/recipe-folders/storage/approval-store.ts';
import { Versions } from '../../electron/recipe-folders/storage/versions.ts';

const root = join(import.meta.dirname, '..', '..');

it('gives a Valkey lab of 19e4a0b2 the scripts that keep its writes, under its own version', () => {
  const hash = 'e431e8278900df2e5876c4d91f84f6dc7333c6cb16af346fbedf3ed5980f82db';
  const carried = readFileSync(join(root, 'test', 'fixtures', 'released', '19e4a0b2', 'valkey-label.json'), 'utf8');
  const versions = new Versions([], join(root, 'resources', 'recipes'), {} as ApprovalStore, { of: () => undefined });
  const version = versions.ofLab('valkey', hash, [{ labels: { [label.recipeFile]: carried } }]);
  expect([version.hash, version.file]).toEqual([hash, versions.shipped('valkey')?.file]);
});
