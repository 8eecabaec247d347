import { readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RecipeTestResults } from '../../electron/core/recipe-folders/storage/test-results.ts';
import { Results } from '../../electron/features/trials/results.ts';
import type { ResultEntry } from '../../shared/model/result.ts';
import { readReleaseRecording, recordingPath, type Release } from './recordings.ts';
import { releasedLabName, getReleasedLab, useCompatibilityBackend } from './stored-lab.ts';

const backend = useCompatibilityBackend('results');

function openResults(release: Release) {
  const state = recordingPath(release, 'state');
  const listed = readReleaseRecording<ResultEntry>(release, 'results');
  return {
    state,
    listed,
    files: readdirSync(state, { recursive: true, encoding: 'utf8' }),
    resultOf: (file: string) =>
      listed.find(({ id }) => id === parse(file).name) ?? expect.fail(`${file} has no result.`),
  };
}

describe.each([
  ['ea21df4a', ['capture', 'challenge', 'drill', 'experiment', 'incident', 'proof', 'writing'], undefined],
  ['68284824', ['challenge', 'experiment', 'incident', 'proof', 'writing'], undefined],
  ['7ede9b109', ['drill', 'experiment', 'incident', 'proof', 'writing'], 'layer'],
] as const)('the state folder of %s', (release, kinds, after) => {
  const { state, listed, files, resultOf } = openResults(release);
  const readJson = (file: string): unknown => JSON.parse(readFileSync(join(state, file), 'utf8'));

  it('lists the results of every kind as the release did', () => {
    expect(new Set(listed.map(({ kind }) => kind))).toEqual(new Set(kinds));
    expect(new Results(state).list()).toMatchObject(listed);
  });

  it.each(files.filter((file) => /^results.*\.json$/.test(file)))('has the whole report %s', async (file) => {
    const { kind, id } = resultOf(file);
    const stored = readJson(file) as { proof?: { zones?: unknown } };
    // Only a running proof uses this list, and no release reads it back. Each trial has the nodes of its zone.
    delete stored.proof?.zones;
    expect(await new Results(state).readReport(kind, id)).toEqual(stored);
  });

  it.each(files.filter((file) => /^experiments.*\.json$/.test(file)))('has the whole report %s', async (file) => {
    expect(await new Results(state).readExperimentReport(resultOf(file).id)).toEqual(readJson(file));
  });

  it('has the whole command history', async () => {
    await backend.load(getReleasedLab('etcd', release, after));
    await backend.restartWithState(undefined, release);
    const stored = readReleaseRecording<object>(release, 'state/history/demo');
    let history: unknown;
    backend.client.subscribe('history', { lab: releasedLabName }, (value) => (history = value));
    const isShown = ([key]: [string, unknown]) => key !== 'version' && key !== 'pid';
    const entries = stored.map((line) => Object.fromEntries(Object.entries(line).filter(isShown)));
    await expect.poll(() => history, { timeout: 10_000 }).toMatchObject({ entries });
  });
});

it('returns the packets of a capture of ea21df4a', async () => {
  const { state, files, resultOf } = openResults('ea21df4a');
  await backend.restartWithState(undefined, 'ea21df4a');
  const file = files.find((one) => one.endsWith('.pcap')) ?? '';
  const part = await backend.client.call('result.file', { id: resultOf(file).id, from: 0 });
  expect(part).toMatchObject({ base64: readFileSync(join(state, file), 'base64') });
});

it('knows the result of a recipe test of ea21df4a', () => {
  const lines = readReleaseRecording<{ hash?: string; result?: object }>('ea21df4a', 'state/drills');
  const { hash = '', result } = lines.find((line) => 'hash' in line) ?? expect.fail('There is no recording.');
  const results = new RecipeTestResults(recordingPath('ea21df4a', 'state/drills.jsonl'), {
    readRecords: () => ({ tests: [] }) as never,
  });
  expect(results.find(hash)).toEqual(result);
});
