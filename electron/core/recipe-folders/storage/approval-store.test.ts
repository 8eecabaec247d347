import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { folderWith, mine, writeFiles } from '../../../../test/fakes/own-recipes.ts';
import { readFolder } from './folder-files.ts';
import { ApprovalStore, type Approval, type Records } from './approval-store.ts';
import { withApproval, withoutRecipe } from './records.ts';
import { carriedOf, hashOf } from './version.ts';

const none: Records = { approvals: [], trusted: [], tests: [] };

function version(build: string) {
  const { files } = readFolder(folderWith(mine('', build)));
  const carried = carriedOf(files);
  const hash = hashOf(carried);
  const approval: Approval = { hash, name: 'mine', build: carried.build, other: carried.other, allowed: [] };
  const keepIn = (folder: string) =>
    new ApprovalStore(folder).change((all) => withApproval(all, approval), { hash, files });
  return { hash, files, approval, keepIn };
}

it('loses nothing if several write at once, and removes what a killed writer has left', async () => {
  const folder = folderWith({ 'next/Dockerfile': 'half', [`${'0'.repeat(64)}/recipe.yaml`]: 'no record' });
  const all = ['a', 'b', 'c'].map(version);
  await Promise.all(all.map(({ keepIn }) => keepIn(folder)));
  expect(readdirSync(folder).toSorted()).toEqual([...all.map(({ hash }) => hash), 'recipes.json'].toSorted());
  const kept = new ApprovalStore(folder);
  expect(all.map(({ hash }) => kept.files(hash))).toEqual(all.map(({ files }) => files));
  await kept.change((records) => withoutRecipe(records, 'mine'));
  expect(readdirSync(folder)).toEqual(['recipes.json']);
});

it('does not take a changed copy for the approved one, and replaces it at the next approval', async () => {
  const [folder, { hash, files, approval, keepIn }] = [folderWith(), version('a')];
  const kept = new ApprovalStore(folder);
  await keepIn(folder);
  writeFiles(join(folder, hash), { Dockerfile: 'FROM quorate/node\nRUN other\n' });
  expect([kept.files(hash), kept.carried(approval)?.text]).toEqual([null, mine()['recipe.yaml']]);
  writeFiles(join(folder, hash), { 'recipe.yaml': 'other' });
  expect(kept.carried(approval)).toBeNull();
  await keepIn(folder);
  expect(kept.files(hash)).toEqual(files);
});

it('keeps a damaged file aside with what can be read of it, and leaves that of a newer Quorate alone', async () => {
  vi.spyOn(process.stderr, 'write').mockReturnValueOnce(true);
  const [a, b] = [version('a'), version('b')];
  const damaged = folderWith({ 'recipes.json': JSON.stringify({ ...none, format: 1, approvals: [a.approval, 7] }) });
  await b.keepIn(damaged);
  expect(new ApprovalStore(damaged).records().approvals).toEqual([a.approval, b.approval]);
  expect(readdirSync(damaged)).toContainEqual(expect.stringMatching(/^recipes.json.damaged-/));
  const newer = folderWith({ 'recipes.json': JSON.stringify({ ...none, format: 2, approvals: [a.approval] }) });
  expect(new ApprovalStore(newer).records()).toEqual(none);
  await expect(b.keepIn(newer)).rejects.toThrow('a newer version of Quorate');
});

it('keeps the added version and the last 20 others', () => {
  const { approval } = version('a');
  let records = withApproval(none, { ...approval, added: true });
  for (let index = 0; index < 30; index++) records = withApproval(records, { ...approval, hash: String(index) });
  const last = Array.from({ length: 20 }, (_, index) => String(index + 10));
  expect(records.approvals.map(({ hash }) => hash)).toEqual([approval.hash, ...last]);
});
