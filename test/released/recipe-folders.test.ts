import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { label } from '../../electron/engines/labels.ts';
import type { ApprovalStore } from '../../electron/recipe-folders/storage/approval-store.ts';
import { Versions } from '../../electron/recipe-folders/storage/versions.ts';
import { recorded, recordingPath } from './recordings.ts';
import { lab, labOf, useBackend, type StoredSnapshot } from './stored-lab.ts';

const root = join(import.meta.dirname, '..', '..');

it('gives a Valkey lab of 19e4a0b2 the scripts that keep its writes, under its own version', () => {
  const hash = 'e431e8278900df2e5876c4d91f84f6dc7333c6cb16af346fbedf3ed5980f82db';
  const carried = readFileSync(join(root, 'test', 'fixtures', 'released', '19e4a0b2', 'valkey-label.json'), 'utf8');
  const versions = new Versions([], join(root, 'resources', 'recipes'), {} as ApprovalStore, { of: () => undefined });
  const version = versions.ofLab('valkey', hash, [{ labels: { [label.recipeFile]: carried } }]);
  expect([version.hash, version.file]).toEqual([hash, versions.shipped('valkey')?.file]);
});

const backend = useBackend('recipe-folders');
const records = JSON.parse(readFileSync(recordingPath('19e4a0b2', 'state/recipes/recipes.json'), 'utf8')) as {
  approvals: { name: string; hash: string }[];
  tests: { hash: string; result: object }[];
};
const hashOf = (recipe: string) => records.approvals.find(({ name }) => name === recipe)?.hash ?? '';

it('lists a recipe that was added in 19e4a0b2 as approved, without its folder', async () => {
  await backend.restartWithState();
  const version = { hash: hashOf('mine'), origin: 'added', folder: '/home/user/mine' };
  expect(await backend.quorate('recipes')).toContainEqual(expect.objectContaining({ kind: 'mine', version }));
  expect(await backend.quorate('recipe', 'show', 'mine')).toMatchObject({
    ...version,
    approved: true,
    files: [{ path: 'Dockerfile' }, { path: 'recipe.yaml' }],
  });
});

it('knows the result of a recipe test of 19e4a0b2', async () => {
  await backend.restartWithState();
  const { review } = await backend.client.call('recipe.look', { hash: hashOf('wrong') });
  expect(records.tests).toEqual([{ hash: review?.hash, result: review?.test }]);
});

it.each(['mine', 'etcd', 'patroni', 'valkey'])(
  'reads the recipe that a lab of %s from 19e4a0b2 carries',
  async (recipe) => {
    const stored = labOf(recipe, '19e4a0b2');
    await backend.load(stored);
    const { recipeVersion } = JSON.parse(stored.networks[0]?.labels[label.spec] ?? '') as { recipeVersion: string };
    const { card, problem } = await backend.client.call('lab.recipe', { lab });
    expect([problem, card?.kind, card?.version?.hash]).toEqual([undefined, recipe, recipeVersion]);
  },
);

it('restores a snapshot of such a lab only with the approval that 19e4a0b2 has kept', async () => {
  const snapshot = recorded<StoredSnapshot>('19e4a0b2', 'snapshots').find(({ recipe }) => recipe === 'mine');
  await backend.save('saved', snapshot?.volumes.at(-1)?.labels[label.record] ?? '', await backend.load(labOf('mine')));
  const restore = () => backend.client.call('snapshot.restore', { lab, name: 'saved' });
  await expect(restore()).rejects.toMatchObject({ code: 'input/unapproved', recipeVersion: hashOf('mine') });
  await backend.restartWithState();
  await backend.cancel((await restore()).runId);
});
