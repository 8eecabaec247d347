import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { FoundResources } from '../../engines/found-resources.ts';
import { createTrialRecord, OpenTrials, createTrialRecordFiles } from './open-trials.ts';

let folder: string;
let open: OpenTrials;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-trials-'));
  open = new OpenTrials(createTrialRecordFiles(folder));
});
afterEach(() => rm(folder, { recursive: true }));

const labWith = (id: string) => ({ nodes: [{ id }] }) as unknown as FoundResources;
const trialIn = (id: string) => open.find('a', async () => labWith(id));
const files = async () => (await readdir(folder, { recursive: true })).filter((path) => path.endsWith('.json'));

test('tells a running trial from an interrupted one, and ignores that of an earlier lab with the name', async () => {
  const process = { host: hostname(), pid: globalThis.process.ppid, at: Date.now() };
  const running = { ...createTrialRecord('experiment', labWith('c1')), process };
  await open.begin('a', labWith('c1'), running);
  const drill = createTrialRecord('drill', labWith('c1'));
  await expect(open.begin('a', labWith('c1'), drill)).rejects.toThrow('An experiment is running in a.');
  await open.write('a', { ...running, process: { ...process, at: 0 } });
  expect(await trialIn('c1')).toMatchObject({ isRunning: false });
  expect(await trialIn('c2')).toBeNull();
});

test('does not forget the trial that has replaced one', async () => {
  await open.write('a', createTrialRecord('drill', labWith('c1')));
  await open.removeRecord('a', 'another');
  expect(await trialIn('c1')).toMatchObject({ isRunning: true });
  await open.removeRecord('a');
  expect(await files()).toEqual([]);
});

test('takes over the record of an experiment from a released version', async () => {
  const released = { ...createTrialRecord('experiment', labWith('c1')), kind: undefined, process: null };
  await mkdir(join(folder, 'experiments', 'open'), { recursive: true });
  await writeFile(join(folder, 'experiments', 'open', 'a.json'), JSON.stringify(released));
  const { record } = (await trialIn('c1')) ?? expect.fail('not read');
  expect(record).toEqual({ ...released, kind: 'experiment' });
  await open.begin('a', labWith('c1'), record);
  expect(await files()).toEqual([join('trials', 'open', 'a.json')]);
});
