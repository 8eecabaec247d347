import { readdirSync, readFileSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { expect, it } from 'vitest';
import { openChallengeRecords } from '../../electron/features/challenges/record.ts';
import { RecipeTestResults } from '../../electron/core/recipe-folders/storage/test-results.ts';
import { Results } from '../../electron/features/trials/results.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import { readReleaseRecording, recordingPath } from './recordings.ts';
import { releasedLabName, getReleasedLab, useCompatibilityBackend } from './stored-lab.ts';

const release = 'ea21df4a';
const backend = useCompatibilityBackend('results');
const state = recordingPath(release, 'state');
const files = readdirSync(state, { recursive: true, encoding: 'utf8' });
const readJson = (file: string): unknown => JSON.parse(readFileSync(join(state, file), 'utf8'));
const listed = readReleaseRecording<ResultEntry>(release, 'results');
const resultOf = (file: string) =>
  listed.find(({ id }) => id === parse(file).name) ?? expect.fail(`${file} has no result.`);

it('lists the results of every kind as ea21df4a did', () => {
  const kinds = ['capture', 'challenge', 'drill', 'experiment', 'incident', 'proof', 'writing'];
  expect(new Set(listed.map(({ kind }) => kind))).toEqual(new Set(kinds));
  expect(new Results(state).list()).toMatchObject(listed);
});

it.each(files.filter((file) => /^results.*\.json$/.test(file)))('reads the whole report %s', async (file) => {
  const { kind, id } = resultOf(file);
  expect(await new Results(state).readReport(kind, id)).toEqual(readJson(file));
});

it('reads the whole report of an experiment with a fault of a disk', async () => {
  const file = files.find((one) => /^experiments.*\.json$/.test(one)) ?? '';
  expect(await new Results(state).readExperimentReport(resultOf(file).id)).toEqual(readJson(file));
});

it('returns the packets of a capture', async () => {
  await backend.restartWithState(undefined, release);
  const file = files.find((one) => one.endsWith('.pcap')) ?? '';
  const part = await backend.client.call('result.file', { id: resultOf(file).id, from: 0 });
  expect(part).toMatchObject({ base64: readFileSync(join(state, file), 'base64') });
});

it('knows the result of a recipe test', () => {
  const lines = readReleaseRecording<{ hash?: string; result?: object }>(release, 'state/drills');
  const { hash = '', result } = lines.find((line) => 'hash' in line) ?? expect.fail('There is no recording.');
  const results = new RecipeTestResults(join(state, 'drills.jsonl'), { readRecords: () => ({ tests: [] }) as never });
  expect(results.find(hash)).toEqual(result);
});

it('shows the command history, with the repair that has failed', async () => {
  await backend.load(getReleasedLab('etcd', release));
  await backend.restartWithState(undefined, release);
  const stored = readReleaseRecording<{ title: string; state: string; failedRepair?: string }>(
    release,
    'state/history/demo',
  );
  let history: unknown;
  backend.client.subscribe('history', { lab: releasedLabName }, (value) => (history = value));
  const entries = stored.map(({ title, state, failedRepair }) => ({
    title,
    state,
    ...(failedRepair && { failedRepair }),
  }));
  expect(entries.at(-1)).toHaveProperty('failedRepair');
  await expect.poll(() => history, { timeout: 10_000 }).toMatchObject({ entries });
});

it('continues a challenge, with its answer and the commands that were typed', async () => {
  await backend.load(getReleasedLab('etcd', release));
  const file = 'challenges.jsonl';
  await backend.restartWithState((folder) => copyFile(recordingPath(release, file), join(folder, file)), release);
  expect(openChallengeRecords(backend.stateFolder).list()).toEqual(readReleaseRecording(release, 'challenges'));
  expect(await backend.quorate('inspect', releasedLabName)).toMatchObject({ concealed: true });
  expect([await backend.quorate('challenge', 'give-up', releasedLabName)]).toMatchObject(
    readReleaseRecording(release, 'given-up'),
  );
});
