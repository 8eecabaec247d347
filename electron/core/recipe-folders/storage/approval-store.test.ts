import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { createFolderWithFiles, buildMinimalRecipeFiles, writeFiles } from '../../../../test/fakes/own-recipes.ts';
import { readRecipeFolder } from './folder-files.ts';
import { ApprovalStore, type StoredApproval, type ApprovalRecords } from './approval-store.ts';
import { addApprovalRecord, removeRecipeRecords } from './records.ts';
import { buildRecipeManifest, computeVersionHash } from './version.ts';

const none: ApprovalRecords = { approvals: [], trusted: [], tests: [] };

function version(build: string) {
  const { files } = readRecipeFolder(createFolderWithFiles(buildMinimalRecipeFiles('', build)));
  const carried = buildRecipeManifest(files);
  const hash = computeVersionHash(carried);
  const approval: StoredApproval = { hash, name: 'mine', build: carried.build, other: carried.other, allowed: [] };
  const keepIn = (folder: string) =>
    new ApprovalStore(folder).update((all) => addApprovalRecord(all, approval), { hash, files });
  return { hash, files, approval, keepIn };
}

it('loses nothing if several write at once, and removes what a killed writer has left', async () => {
  const folder = createFolderWithFiles({ 'next/Dockerfile': 'half', [`${'0'.repeat(64)}/recipe.yaml`]: 'no record' });
  const all = ['a', 'b', 'c'].map(version);
  await Promise.all(all.map(({ keepIn }) => keepIn(folder)));
  expect(readdirSync(folder).toSorted()).toEqual([...all.map(({ hash }) => hash), 'recipes.json'].toSorted());
  const kept = new ApprovalStore(folder);
  expect(all.map(({ hash }) => kept.readFiles(hash))).toEqual(all.map(({ files }) => files));
  await kept.update((records) => removeRecipeRecords(records, 'mine'));
  expect(readdirSync(folder)).toEqual(['recipes.json']);
});

it('does not take a changed copy for the approved one, and replaces it at the next approval', async () => {
  const [folder, { hash, files, approval, keepIn }] = [createFolderWithFiles(), version('a')];
  const kept = new ApprovalStore(folder);
  await keepIn(folder);
  writeFiles(join(folder, hash), { Dockerfile: 'FROM quorate/node\nRUN other\n' });
  expect([kept.readFiles(hash), kept.readManifest(approval)?.text]).toEqual([
    null,
    buildMinimalRecipeFiles()['recipe.yaml'],
  ]);
  writeFiles(join(folder, hash), { 'recipe.yaml': 'other' });
  expect(kept.readManifest(approval)).toBeNull();
  await keepIn(folder);
  expect(kept.readFiles(hash)).toEqual(files);
});

it('keeps a damaged file aside with what can be read of it, and leaves that of a newer Quorate alone', async () => {
  vi.spyOn(process.stderr, 'write').mockReturnValueOnce(true);
  const [a, b] = [version('a'), version('b')];
  const damaged = createFolderWithFiles({
    'recipes.json': JSON.stringify({ ...none, format: 1, approvals: [a.approval, 7] }),
  });
  await b.keepIn(damaged);
  expect(new ApprovalStore(damaged).readRecords().approvals).toEqual([a.approval, b.approval]);
  expect(readdirSync(damaged)).toContainEqual(expect.stringMatching(/^recipes.json.damaged-/));
  const newer = createFolderWithFiles({
    'recipes.json': JSON.stringify({ ...none, format: 2, approvals: [a.approval] }),
  });
  expect(new ApprovalStore(newer).readRecords()).toEqual(none);
  await expect(b.keepIn(newer)).rejects.toThrow('a newer version of Quorate');
});

it('keeps the added version and the last 20 others', () => {
  const { approval } = version('a');
  let records = addApprovalRecord(none, { ...approval, added: true });
  for (let index = 0; index < 30; index++) records = addApprovalRecord(records, { ...approval, hash: String(index) });
  const last = Array.from({ length: 20 }, (_, index) => String(index + 10));
  expect(records.approvals.map(({ hash }) => hash)).toEqual([approval.hash, ...last]);
});
