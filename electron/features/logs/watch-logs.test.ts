import { expect, it } from 'vitest';
import { LabError, type WireError } from '../../../shared/errors.ts';
import type { LogBatch } from '../../../shared/model/logs.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { recipes } from '../../products/index.ts';
import { watchLogs } from './watch-logs.ts';

/** Watches a lab of one node without logs until it ends. @param looks what each look meets; then the lab is gone */
async function watched(looks: readonly ('well' | 'silent')[], node?: string) {
  const left = [...looks];
  const nodes = [
    { id: '1', node: 'node-1', state: 'running', labels: { [labelKeys.request]: '{"recipe":"postgres"}' } },
  ];
  const find = () => {
    const next = left.shift();
    if (next === 'well')
      return Promise.resolve({ nodes, networks: [], listingErrors: [] } as unknown as FoundResources);
    return Promise.reject(new LabError(next === 'silent' ? 'engine/unreachable' : 'input/unknown', next ?? 'gone'));
  };
  const exec = () => Promise.resolve({ exitCode: 1, stdout: '', stderr: '', timedOut: false });
  const deps = {
    engine: { exec, copyTailFrom: () => Promise.resolve(null) },
    labs: { requireResources: find },
    recipes,
  };
  const batches: LogBatch[] = [];
  const error = await new Promise<WireError | null>((end) =>
    watchLogs(deps, { lab: 'a', ...(node === undefined ? {} : { node }) }, (batch) => batches.push(batch), end),
  );
  return { error, told: batches.map(({ first, notes }) => [first, ...notes.map(({ text }) => text)]) };
}

it('outlasts an engine that does not respond, says so if that lasts, and ends with the lab', async () => {
  expect(await watched(['well', 'silent', 'silent'])).toEqual({
    error: null,
    told: [[true, 'node-1 has no log files.'], [false], [false, 'silent']],
  });
});

it('fails at once if there is no such lab or node', async () => {
  expect((await watched([])).error).toMatchObject({ code: 'input/unknown' });
  expect((await watched(['well'], 'node-9')).error).toMatchObject({ field: 'node', fix: 'It has node-1.' });
});
