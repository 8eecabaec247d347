import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { listDamagedFiles } from '../../../lib/state/damaged-files.ts';
import { ProgressStore } from './progress-store.ts';

const progress = { lab: 'a', step: 'one', at: 0, done: ['one'], answers: { question: [1] } };

async function open() {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-progress-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'state', 'walkthroughs.json');
  return { folder, file, kept: new ProgressStore(file) };
}

it('keeps the progress of each walkthrough for the next start', async () => {
  const { file, kept } = await open();
  await Promise.all([kept.save('first', progress), kept.save('second', { ...progress, lab: null })]);
  await kept.save('first', null);
  expect(await new ProgressStore(file).readAll()).toEqual({ second: { ...progress, lab: null } });
});

it('reads what it is still writing', async () => {
  const { kept } = await open();
  const writing = kept.save('first', progress);
  expect(await kept.readAll()).toEqual({ first: progress });
  await writing;
});

it('tells other instances of a change', async () => {
  const { file, kept } = await open();
  const notified = new Promise((resolve) => {
    const unwatch = new ProgressStore(file).watch((all) => {
      if (all['first'] !== undefined) resolve(all);
    });
    onTestFinished(unwatch);
  });
  await kept.save('second', progress);
  await kept.save('first', progress);
  expect(await notified).toHaveProperty('first');
});

it('leaves nothing behind but the whole file', async () => {
  const { file, kept } = await open();
  await kept.save('first', progress);
  expect(await readdir(join(file, '..'))).toEqual(['walkthroughs.json']);
});

it('does not change the file of a later version', async () => {
  const { file, kept } = await open();
  await kept.save('first', progress);
  await writeFile(file, '{"version":2}');
  await expect(kept.save('first', progress)).rejects.toThrow('later version');
  expect(await readFile(file, 'utf8')).toBe('{"version":2}');
  expect(await kept.readAll()).toEqual({});
});

it('loses no entry if two instances write at the same time', async () => {
  const { file, kept } = await open();
  const other = new ProgressStore(file);
  const names = Array.from({ length: 40 }, (_, index) => `w${index}`);
  await Promise.all(names.map((name, index) => (index % 2 === 0 ? kept : other).save(name, progress)));
  expect(Object.keys(await kept.readAll()).toSorted()).toEqual(names.toSorted());
});

it.each([
  ['half a file', '{"version":1,"walkthroughs":{"old":{"la', ['first']],
  [
    'one wrong entry',
    JSON.stringify({ version: 1, walkthroughs: { good: progress, bad: { at: 'x' } } }),
    ['good', 'first'],
  ],
])('keeps %s aside, says so, and goes on with what it can read', async (_what, text, names) => {
  const { file, kept } = await open();
  await kept.save('first', progress);
  await writeFile(file, text);
  const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => said.mockRestore());
  await kept.save('first', progress);
  const [aside = ''] = await listDamagedFiles(join(file, '..'));
  expect(await readFile(aside, 'utf8')).toBe(text);
  expect(said).toHaveBeenCalledWith(expect.stringContaining(aside));
  expect(Object.keys(await kept.readAll())).toEqual(names);
});

it('reads a file that an editor has saved, and keeps the keys of a later version', async () => {
  const { file, kept } = await open();
  await kept.save('first', progress);
  const later = { version: 1, course: 'x', walkthroughs: { first: { ...progress, stars: 3 } } };
  await writeFile(file, `\uFEFF${JSON.stringify(later, null, 2).replaceAll('\n', '\r\n')}`);
  await kept.save('first', progress);
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(later);
});
