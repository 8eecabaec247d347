import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { DrillView } from '../../../shared/model/drill.ts';
import { maxResults, getRunResultRef } from '../../../shared/model/result.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { drillRun } from '../../../test/e2e/lab/drill-run.ts';
import { getResultsFilePath } from '../../lib/state/result-lines.ts';
import { Results } from './results.ts';
import { RunResults } from './run-results.ts';

let folder = '';
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'quorate-runs-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const beginning = drillRun(0, false, { at: null });
const done = drillRun(3400, true);
const drill = done.drill as DrillView;
const id = getRunResultRef(done)?.id ?? '';

/** Follows a run through these states, and returns the store as another process sees it. */
async function after(first: RunView, ...later: readonly RunView[]): Promise<Results> {
  const runs = new RunResults(new Results(folder));
  let view = first;
  runs.follow({ view: () => view, watch: () => () => undefined });
  await runs.flush();
  for (view of later) await runs.flush();
  return new Results(folder);
}

test('keeps the whole report of a drill, and a damaged one hides nothing else', async () => {
  await new Results(folder).storeDrill(drill);
  const results = await after(beginning, done);
  expect(results.list()).toEqual([expect.not.objectContaining({ stop: expect.anything() as unknown })]);
  expect(await results.readReport('drill', id)).toEqual({ drill, steps: [] });
  writeFileSync(join(folder, 'results', 'drill', `${id}.json`), '{"drill":7}');
  writeFileSync(getResultsFilePath(folder), '{"run":"torn', { flag: 'a' });
  expect(await results.readReport('drill', id)).toBeNull();
  expect(results.list()).toMatchObject([{ id, figures: { gap: 1360 } }]);
});

test.each([
  [{ error: { code: 'step/timeout', message: 'None leads.' } }, { how: 'failed', cause: 'None leads.' }],
  [{}, { how: 'cancelled', cause: null }],
] as const)('keeps a run that ended early with its cause', async (facts, stop) => {
  const results = await after(beginning, { ...beginning, state: 'undone', endedAt: 1, ...facts });
  expect(results.list()).toMatchObject([{ id: beginning.id, kind: 'drill', figures: null, stop }]);
});

test('lists a run that has not ended only when its process is gone', async () => {
  const results = await after(beginning);
  expect(results.list()).toEqual([]);
  for (const run of results.unfinishedRuns.list())
    await results.unfinishedRuns.add({ ...run, process: { ...run.process, pid: 2 ** 30 } });
  expect(results.list()).toMatchObject([{ stop: { how: 'interrupted' } }]);
});

test('does not give a new lab the results of an earlier one with its name', async () => {
  await new Results(folder).storeDrill(drill);
  const results = await after({ kind: 'deploy', lab: done.lab, startedAt: Date.now() } as RunView);
  expect(results.list()).toMatchObject([{ id, ofEarlierLab: true }]);
});

test('removes a report together with its line', async () => {
  const results = new Results(folder);
  for (let at = 0; at <= maxResults; at++) await results.storeDrill({ ...drill, at });
  const files = readdirSync(join(folder, 'results', 'drill'));
  expect(files.toSorted()).toEqual(
    results
      .list()
      .map((one) => `${one.id}.json`)
      .toSorted(),
  );
  expect(files).toHaveLength(maxResults);
});

test('tells the pages why a result was not stored', async () => {
  writeFileSync(join(folder, 'file'), '');
  const results = new Results(join(folder, 'file', 'state'));
  const causes: (string | null)[] = [];
  results.watchFailures((cause) => causes.push(cause));
  const runs = new RunResults(results);
  runs.follow({ view: () => beginning, watch: () => () => undefined });
  await runs.flush();
  expect(causes).toEqual([null, expect.stringContaining('ENOTDIR')]);
});
