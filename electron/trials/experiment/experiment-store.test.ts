import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { experimentFigures, maxStoredExperiments } from '../../../shared/model/experiment.ts';
import { report } from '../../../test/fakes/experiments/report.ts';
import { DrillHistory } from '../drill/drill-history.ts';
import type { Found } from '../../engines/found.ts';
import { ExperimentStore } from './experiment-store.ts';

let folder: string;
let file: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-experiments-'));
  file = join(folder, 'drills.jsonl');
});
afterEach(() => rm(folder, { recursive: true }));

test('shares the file of the drills, and each kind only lists its own', async () => {
  const drill = { lab: 'a', recipe: 'r', fault: 'kill', node: 'node-1', led: true, at: 1, outcome: 'limit' };
  const line = JSON.stringify({ ...drill, leader: null, write: null, lost: 0 });
  await writeFile(file, `${line}\n`);
  const kept = new ExperimentStore(file);
  await kept.keep(report());
  expect(await readFile(file, 'utf8')).toContain(`${line}\n`);
  expect(await new DrillHistory(file).list()).toMatchObject([drill]);
  expect(await kept.list()).toMatchObject([{ id: 'e1', lost: 1, withoutWrites: 9999, maxAge: 2500 }]);
  expect(await kept.report('e1')).toEqual(report());
  await expect(kept.report('../drills')).rejects.toMatchObject({ code: 'input/unknown' });
});

test('removes the report of an experiment together with its line', async () => {
  const kept = new ExperimentStore(file);
  await kept.keep(report({ id: 'old', at: 0 }));
  const others = Array.from({ length: maxStoredExperiments - 1 }, (_, at) => report({ id: `n${at}`, at: at + 1 }));
  await writeFile(file, others.map((one) => `${JSON.stringify(experimentFigures(one))}\n`).join(''), { flag: 'a' });
  await kept.keep(report());
  expect(await readdir(join(folder, 'experiments'))).toEqual(['e1.json']);
});

test('tells a running experiment from an interrupted one, and ignores that of an earlier lab with the name', async () => {
  const { open } = new ExperimentStore(file);
  const labWith = (id: string) => ({ nodes: [{ id }] }) as unknown as Found;
  const record = {
    id: 'e1',
    containers: ['c1'],
    clients: [],
    hasBegun: true,
    links: null,
    broken: [],
    leaders: [],
    digest: null,
  };
  const running = { ...record, process: { host: hostname(), pid: process.ppid, at: Date.now() } };
  await open.begin('a', labWith('c1'), running);
  await expect(open.begin('a', labWith('c1'), running)).rejects.toThrow('An experiment is running in a.');
  await open.write('a', { ...running, process: { ...running.process, at: 0 } });
  expect(await open.of('a', labWith('c1'))).toMatchObject({ runs: false });
  expect(await open.of('a', labWith('c2'))).toBeNull();
});
