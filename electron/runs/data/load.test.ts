import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { DataLoad } from '../../recipes/data.ts';
import type { Step } from '../../steps/step.ts';
import { loadOrPutBack } from './load.ts';

const steps = (id: string) => [{ id } as Step];

it.for([
  [/^replace|^undo:1/, null],
  [/^replace|^undo/, 'old rows'],
  [/^replace|^writer/, 'old rows'],
] as const)('if the steps %s fail, a file keeps: %s', async ([failing, kept], { onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-load-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const rescue = join(folder, 'earlier', 'a.db');
  let keeping = Promise.resolve();
  const replace: DataLoad['replace'] = (keep) => {
    keeping = keep('old rows');
    return steps('replace');
  };
  const load = { replace, undo: () => steps('undo') } as unknown as DataLoad;
  const run = async (all: readonly Step[]) => {
    await keeping;
    expect(readFileSync(rescue, 'utf8'), 'what a kill would leave').toBe('old rows');
    for (const { id } of all) if (failing.test(id)) throw new LabError('command/failed', `${id} failed.`);
  };
  const conducted = loadOrPutBack(load, 'nb', {} as LabView, rescue);
  await expect(conducted.conduct({ run, finish: run })).rejects.toThrow('replace failed.');
  expect([conducted.isBack(), existsSync(rescue) ? readFileSync(rescue, 'utf8') : null]).toEqual([kept === null, kept]);
});
