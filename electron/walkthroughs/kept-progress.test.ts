import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KeptProgress } from './kept-progress.ts';

const progress = { lab: 'a', step: 'one', at: 0, done: ['one'], answers: { question: [1] } };

async function open() {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-progress-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'state', 'walkthroughs.json');
  return { folder, file, kept: new KeptProgress(file) };
}

it('keeps the progress of each walkthrough for the next start', async () => {
  const { file, kept } = await open();
  await Promise.all([kept.keep('first', progress), kept.keep('second', { ...progress, lab: null })]);
  await kept.keep('first', null);
  expect(await new KeptProgress(file).all()).toEqual({ second: { ...progress, lab: null } });
});

it('tells other instances of a change', async () => {
  const { file, kept } = await open();
  const notified = new Promise((resolve) => {
    const unwatch = new KeptProgress(file).watch((all) => {
      if (all['first'] !== undefined) resolve(all);
    });
    onTestFinished(unwatch);
  });
  await kept.keep('second', progress);
  await kept.keep('first', progress);
  expect(await notified).toHaveProperty('first');
});

it('leaves nothing behind but the whole file', async () => {
  const { file, kept } = await open();
  await kept.keep('first', progress);
  expect(await readdir(join(file, '..'))).toEqual(['walkthroughs.json']);
});

it('does not change the file of a later version', async () => {
  const { file, kept } = await open();
  await kept.keep('first', progress);
  await writeFile(file, '{"version":2}');
  await expect(kept.keep('first', progress)).rejects.toThrow('later version');
  expect(await readFile(file, 'utf8')).toBe('{"version":2}');
  expect(await kept.all()).toEqual({});
});
