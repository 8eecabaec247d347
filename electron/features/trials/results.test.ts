import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type DrillView, type StoredDrill } from '../../../shared/model/drill.ts';
import { listDamagedFiles } from '../../lib/state/damaged-files.ts';
import { Results } from './results.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { getResultsFilePath } from '../../lib/state/result-lines.ts';
import { toStoredExperiment } from '../../../shared/model/experiment.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import { maxResults } from '../../../shared/model/result.ts';
import { sampleExperimentReport } from '../../../test/fakes/experiments/report.ts';
import { spawnSync } from 'node:child_process';
import { thisProcess } from '../../lib/process-liveness.ts';

let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'quorate-kept-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const drill = (lab: string, at: number) =>
  ({
    lab,
    recipe: 'ovn-raft',
    fault: 'kill',
    at,
    outcome: 'recovered',
    writes: { lost: [] },
    target: { asked: 'leader', node: 'node-1', led: true },
    laps: [
      { id: 'leader', title: '', ms: 1300 },
      { id: 'first-write', title: '', ms: 1340 },
    ],
  }) as unknown as DrillView;

test('shows a drill that another process saved', async () => {
  const file = join(folder, 'state', 'drills.jsonl');
  const [app, commandLine] = [new Results(dirname(file)), new Results(dirname(file))];
  let received: readonly StoredDrill[] | null = null;
  const undo = app.figuresByKind.drill.watch((drills) => (received = drills));
  await vi.waitFor(() => expect(received).toEqual([]));
  await commandLine.storeDrill(drill('pair', 1));
  await commandLine.storeDrill(drill('raft', 2));
  const kept = { recipe: 'ovn-raft', fault: 'kill', node: 'node-1', led: true, outcome: 'recovered', lost: 0 };
  const both = ['raft', 'pair'].map((lab, index) => ({ ...kept, lab, at: 2 - index, leader: 1300, write: 1340 }));
  await vi.waitFor(() => expect(received).toEqual(both));
  undo();
  expect(new Results(dirname(file)).figuresByKind.drill.list()).toEqual(both);
});

test('does not save unfinished drills, skips unreadable lines, and limits the size of the file', async () => {
  const file = join(folder, 'drills.jsonl');
  const kept = new Results(dirname(file));
  await kept.storeDrill({ ...drill('a', 1), outcome: null });
  expect(kept.figuresByKind.drill.list()).toEqual([]);
  await kept.storeDrill({ ...drill('a', 1), way: 'vip' });
  expect(kept.figuresByKind.drill.list()).toMatchObject([{ lab: 'a', way: 'vip' }]);
  const known = JSON.stringify({ ...(await one()), at: 5 });
  writeFileSync(file, ['{"lab":', '{}', known, known].map((line) => `${line}\n`).join(''));
  expect(kept.figuresByKind.drill.list().map(({ at }) => at)).toEqual([5]);
  for (let at = 10; at < 20 + maxResults; at++) await kept.storeDrill(drill('a', at));
  const list = kept.figuresByKind.drill.list();
  expect(list).toHaveLength(maxResults);
  expect(list[0]?.at).toBe(19 + maxResults);
  expect(readFileSync(file, 'utf8').split('\n').length).toBe(maxResults + 2);
});

test('keeps the next result after a torn line, and never deletes lines of a later version', async () => {
  const file = join(folder, 'drills.jsonl');
  const later = [JSON.stringify({ ...(await one()), sides: 2 }), '{"experiment":"partition"}'];
  writeFileSync(file, `${later.join('\n')}\n{"lab":"torn`);
  const kept = new Results(dirname(file));
  await kept.storeDrill(drill('next', 2));
  expect(kept.figuresByKind.drill.list()[0]?.lab).toBe('next');
  expect(readFileSync((await listDamagedFiles(folder))[0] ?? '', 'utf8')).toContain('torn');
  for (let at = 10; at < 10 + maxResults; at++) await kept.storeDrill(drill('a', at));
  expect(readFileSync(file, 'utf8').split('\n').slice(0, 2)).toEqual(later);
});

/** A saved drill. */
async function one(): Promise<StoredDrill> {
  const other = new Results(join(folder, 'one'));
  await other.storeDrill(drill('a', 1));
  return other.figuresByKind.drill.list()[0] ?? expect.fail('nothing kept');
}

test('uses the state folder of each operating system', () => {
  const host = (platform: NodeJS.Platform, env: Readonly<Record<string, string>> = {}) => ({
    platform,
    env,
    home: '/u',
  });
  expect(getResultsFilePath(getStateFolder(host('linux')))).toBe('/u/.local/state/quorate/drills.jsonl');
  expect(getResultsFilePath(getStateFolder(host('linux', { XDG_STATE_HOME: '/s' })))).toBe('/s/quorate/drills.jsonl');
  expect(getResultsFilePath(getStateFolder(host('darwin')))).toBe(
    '/u/Library/Application Support/Quorate/drills.jsonl',
  );
  expect(getResultsFilePath(getStateFolder(host('win32', { LOCALAPPDATA: '/l' })))).toBe('/l/Quorate/drills.jsonl');
});

test('has one line for a drill that is saved twice, with the later result', async () => {
  const file = join(folder, 'drills.jsonl');
  const history = new Results(dirname(file));
  await history.storeDrill(drill('a', 1));
  await history.storeDrill({ ...drill('a', 1), outcome: 'limit' });
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ lab: 'a', outcome: 'limit' });
});

test('has the results of all kinds in one file, and each kind only lists its own', async () => {
  const results = new Results(folder);
  const trial = { node: 'node-2', happened: 'writes', judgement: 'right', secondsWithoutWrites: 0, from: 'node-3' };
  const proof = {
    lab: 'a',
    headline: 'Can lose any 1 node',
    judgement: 'right',
    trials: [trial],
  } as unknown as ProofView;
  await results.storeDrill(drill('a', 1));
  await results.storeExperiment(sampleExperimentReport());
  await results.storeProof(proof, { recipe: 'ovn-raft', at: 1 });
  expect(readFileSync(getResultsFilePath(folder), 'utf8').trim().split('\n')).toHaveLength(3);
  expect(results.figuresByKind.drill.list()).toMatchObject([{ fault: 'kill' }]);
  expect(results.figuresByKind.proof.list()).toMatchObject([{ judgement: 'right', trials: [{ node: 'node-2' }] }]);
  expect(results.figuresByKind.experiment.list()).toMatchObject([
    { id: 'e1', lost: 1, withoutWrites: 9999, maxAge: 2500 },
  ]);
  expect(await results.readExperimentReport('e1')).toEqual(sampleExperimentReport());
  await expect(results.readExperimentReport('../drills')).rejects.toMatchObject({ code: 'input/unknown' });
});

test('removes the report of an experiment together with its line', async () => {
  const results = new Results(folder);
  await results.storeExperiment(sampleExperimentReport({ id: 'old', at: 0 }));
  const others = Array.from({ length: maxResults - 1 }, (_, at) =>
    sampleExperimentReport({ id: `n${at}`, at: at + 1 }),
  );
  const lines = others.map((one) => `${JSON.stringify(toStoredExperiment(one))}\n`);
  writeFileSync(getResultsFilePath(folder), lines.join(''), { flag: 'a' });
  await results.storeExperiment(sampleExperimentReport());
  expect(readdirSync(join(folder, 'experiments'))).toEqual(['e1.json']);
});

test('a damaged report hides no result, and a new lab does not inherit those of its name', async () => {
  const results = new Results(folder);
  await results.storeDrill(drill('a', 1));
  await results.storeDrill(drill('b', 2));
  writeFileSync(join(folder, 'results', 'drill', 'drill-a-1.json'), '{"drill":');
  await results.recordDeploy('a', 5);
  expect(await results.readReport('drill', 'drill-a-1')).toBeNull();
  expect(results.list().map(({ id, ofEarlierLab }) => [id, ofEarlierLab])).toEqual([
    ['drill-b-2', undefined],
    ['drill-a-1', true],
  ]);
});

test('a run without an answer is listed with its cause once it has failed, or its process is gone', async () => {
  const results = new Results(folder);
  const run = { of: 'drill', lab: 'a', at: 1, title: 'Drill', cause: null, process: thisProcess() } as const;
  const gone = { ...run.process, pid: spawnSync('true').pid };
  await results.unfinishedRuns.add({ ...run, run: 'r1', result: 'r1', state: 'running' });
  await results.unfinishedRuns.add({ ...run, run: 'r2', result: 'r2', at: 2, state: 'running', process: gone });
  await results.unfinishedRuns.add({ ...run, run: 'r3', result: 'r3', at: 3, state: 'failed', cause: 'No leader.' });
  expect(results.list().map(({ id, stop }) => [id, stop?.how, stop?.cause])).toEqual([
    ['r3', 'failed', 'No leader.'],
    ['r2', 'interrupted', null],
  ]);
});

test('Keep writing is interrupted if the process that has stored its counts is gone', async () => {
  const results = new Results(folder);
  const counts = { acknowledged: 9, failed: 0, atRisk: 0, lost: 0, unchecked: 0, longestPause: null, problem: null };
  const running = { lab: 'a', at: 3, until: 4, hasEnded: false, ...counts };
  const gone = { ...thisProcess(), pid: spawnSync('true').pid };
  await results.storeWriting(running);
  await results.figuresByKind.writing.add({ ...running, at: 2, process: gone });
  await results.storeWriting({ ...running, at: 1, hasEnded: true });
  expect(results.list().map(({ stop }) => stop?.how)).toEqual([undefined, 'interrupted', undefined]);
});
