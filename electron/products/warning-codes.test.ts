import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folderWarnings, genericWarnings } from '../../shared/model/warning-codes.ts';
import { packageRoot } from '../lib/package-root.ts';
import { recipes } from './index.ts';

/** The codes that the source files of a folder give to warnings. */
function codesIn(folder: string): readonly string[] {
  const root = join(packageRoot, 'electron', folder);
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test|warning-codes)\.ts$/.test(file) && !file.includes('troubles'))
    .flatMap((file) => readFileSync(join(root, file), 'utf8').match(/\bcode(?::| =) .*/g) ?? [])
    .flatMap((line) => line.match(/(?<=')[a-z]+\/[a-z-]+(?=')/g) ?? []);
}

it('every warning of a product has a meaning, and every meaning of a product has a warning', () => {
  const used = new Set(codesIn('products').filter((code) => !(code in genericWarnings)));
  const listed = [...recipes.values()].flatMap(({ info }) => Object.keys(info.warnings ?? {}));
  expect(new Set(listed)).toEqual(used);
});

it('the code that all products share only gives generic warnings', () => {
  const used = [
    'core/labs',
    'core/observers',
    'core/evidence',
    'core/forming',
    '../shared/verdict',
    '../shared/model',
  ].flatMap(codesIn);
  expect(used).toContain('host/away');
  expect(used.filter((code) => !(code in genericWarnings))).toEqual([]);
});

it('the observer of recipe folders only gives declared warnings', () => {
  const used = codesIn('core/recipe-folders/observe');
  expect(used).toContain('status/failed');
  expect(used.filter((code) => !(code in { ...genericWarnings, ...folderWarnings }))).toEqual([]);
});

it('a recipe gives no generic code other traits', () => {
  const listed = [...recipes.values()].flatMap(({ info }) => Object.keys(info.warnings ?? {}));
  expect(listed.filter((code) => code in genericWarnings)).toEqual([]);
});

it('keeps the released codes that scripts and walkthroughs can contain', () => {
  const all = [...recipes.values()].flatMap(({ info }) => Object.keys({ ...genericWarnings, ...info.warnings }));
  expect(all).toEqual(expect.arrayContaining(released));
});

const released =
  `address/nowhere address/twice balancer/away balancer/differs balancer/no-server balancer/several-servers
chassis/not-working cluster/silent database/active-silent database/api-silent database/disagreement
database/even-voters database/leftover database/no-active database/no-quorum database/one-domain
database/split host/away host/no-database member/no-container member/pending mirror/alone
node/api-silent node/not-a-member node/out-of-memory node/removed northd/absent port/unbound
replica/backup-of-backup replica/behind replica/blocked replica/cannot-write replica/damaged
replica/half-connected replica/kicked replica/leftover replica/lost-entries replica/not-in-sync
replica/offline replica/unreachable resource/disabled resource/failed resource/moved
resource/role-differs resource/silent-notify resource/two-promoted resource/unmanaged tunnel/down`.split(/\s+/);
