import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LabError } from '../../../../shared/errors.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { Step } from '../../steps/step.ts';
import { DataBackup, removeDataBackups } from './data-backup.ts';
import { buildLoadRun } from './load.ts';

const steps = (...ids: string[]) => ids.map((id) => ({ id }) as Step);

function stateWith(files: Record<string, string>) {
  const state = mkdtempSync(join(tmpdir(), 'quorate-load-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  const folder = join(state, 'earlier-data');
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return { state, kept: () => readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8')) };
}

it.for([
  [/^$/, 'replace', ['replaced'], null],
  [/^keep/, '', ['previous'], null],
  [/^refuse/, '', ['previous'], null],
  [/^replace/, 'replace', ['previous', 'replaced'], 'The switch had begun'],
  [/^settled/, 'replace', ['previous', 'replaced'], 'has the new data'],
] as const)('never rolls back if the steps %s fail', async ([failing, uninterrupted, files, advice]) => {
  const { state, kept } = stateWith({ 'a-1.db': 'previous' });
  const backup = new DataBackup(state, 'a');
  const load = { prepare: steps('keep', 'refuse'), replace: steps('replace'), verify: [] };
  const finished: string[] = [];
  const run = async (all: readonly Step[]) => {
    for (const { id } of all) {
      if (failing.test(id)) throw new LabError('command/failed', `${id} failed.`);
      if (id === 'keep') await backup.write([Buffer.from('replaced')]);
    }
  };
  const finish = (all: readonly Step[]) => {
    finished.push(...all.map(({ id }) => id));
    return run(all);
  };
  const progress = { hasBegun: () => finished.length > 0, onReplaced: async () => {} };
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
  const conducted = buildLoadRun(load, 'nb', view, { backup, progress });
  const error = await conducted.conduct({ run, runUncancellable: finish }).then(
    () => '',
    ({ message }: Error) => message,
  );
  expect(error).toMatch(failing);
  expect([finished.join(' '), conducted.isRolledBack(), kept()]).toEqual([uninterrupted, uninterrupted === '', files]);
  if (advice !== null)
    expect(conducted.recoveryAdvice).toMatch(new RegExp(`${advice}.*quorate data load .*a-\\d+\\.db`));
});

it('keeps nothing of a file whose stream breaks', async () => {
  const { state, kept } = stateWith({});
  const earlier = new DataBackup(state, 'a');
  function* broken() {
    yield Buffer.from('half');
    throw new LabError('node/not-running', 'node-1 has stopped.');
  }
  await expect(earlier.write(broken())).rejects.toThrow('node-1 has stopped.');
  expect([earlier.isWritten, kept()]).toEqual([false, []]);
});

it('does not remove the files of a lab whose name begins alike', async () => {
  const { state, kept } = stateWith({ 'pg-1700000000000.db': 'pg', 'pg-1-1700000000000.db': 'pg-1' });
  await removeDataBackups(state, 'pg');
  expect(kept()).toEqual(['pg-1']);
});

it('does not take an observation from before the switch as proof that the lab works', async () => {
  const database = cluster(['up', 'up', 'up']);
  const seenAt = (observedAt: number) =>
    buildViewWithLinkFaults([{ ...database, replicas: database.replicas.map((one) => ({ ...one, observedAt })) }], []);
  const before = seenAt(Date.now());
  const missing: (string | null)[] = [];
  const run = async (all: readonly Step[]) => {
    for (const step of all)
      if (step.kind === 'wait') missing.push(step.unmet(before), step.unmet(seenAt(Date.now() + 1)));
  };
  const load = { prepare: [], replace: [], verify: [] };
  const backup = new DataBackup(stateWith({}).state, 'a');
  const progress = { hasBegun: () => true, onReplaced: async () => {} };
  await buildLoadRun(load, database.id, before, { backup, progress }).conduct({ run, runUncancellable: run });
  expect(missing).toEqual(['node-1 has not responded since the load', null]);
});
