import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { maxStoredDrills, type DrillView, type StoredDrill } from '../../../shared/model/drill.ts';
import { damagedFiles } from '../../state/damaged-files.ts';
import { drillsFile, DrillHistory } from './drill-history.ts';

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
  const [app, commandLine] = [new DrillHistory(file), new DrillHistory(file)];
  let received: readonly StoredDrill[] | null = null;
  const undo = app.watch((drills) => (received = drills));
  await vi.waitFor(() => expect(received).toEqual([]));
  await commandLine.keep(drill('pair', 1));
  await commandLine.keep(drill('raft', 2));
  const kept = { recipe: 'ovn-raft', fault: 'kill', node: 'node-1', led: true, outcome: 'recovered', lost: 0 };
  const both = ['raft', 'pair'].map((lab, index) => ({ ...kept, lab, at: 2 - index, leader: 1300, write: 1340 }));
  await vi.waitFor(() => expect(received).toEqual(both));
  undo();
  expect(await new DrillHistory(file).list()).toEqual(both);
});

test('does not save unfinished drills, skips unreadable lines, and limits the size of the file', async () => {
  const file = join(folder, 'drills.jsonl');
  const kept = new DrillHistory(file);
  await kept.keep({ ...drill('a', 1), outcome: null });
  expect(await kept.list()).toEqual([]);
  await kept.keep({ ...drill('a', 1), way: 'vip' });
  expect(await kept.list()).toMatchObject([{ lab: 'a', way: 'vip' }]);
  const known = JSON.stringify({ ...(await one()), at: 5 });
  writeFileSync(file, ['{"lab":', '{}', known, known].map((line) => `${line}\n`).join(''));
  expect((await kept.list()).map(({ at }) => at)).toEqual([5]);
  for (let at = 10; at < 20 + maxStoredDrills; at++) await kept.keep(drill('a', at));
  const list = await kept.list();
  expect(list).toHaveLength(maxStoredDrills);
  expect(list[0]?.at).toBe(19 + maxStoredDrills);
  expect(readFileSync(file, 'utf8').split('\n').length).toBe(maxStoredDrills + 2);
});

test('keeps the next result after a torn line, and never deletes lines of a later version', async () => {
  const file = join(folder, 'drills.jsonl');
  const later = [JSON.stringify({ ...(await one()), sides: 2 }), '{"experiment":"partition"}'];
  writeFileSync(file, `${later.join('\n')}\n{"lab":"torn`);
  const kept = new DrillHistory(file);
  await kept.keep(drill('next', 2));
  expect((await kept.list())[0]?.lab).toBe('next');
  expect(readFileSync((await damagedFiles(folder))[0] ?? '', 'utf8')).toContain('torn');
  for (let at = 10; at < 10 + maxStoredDrills; at++) await kept.keep(drill('a', at));
  expect(readFileSync(file, 'utf8').split('\n').slice(0, 2)).toEqual(later);
});

/** A saved drill. */
async function one(): Promise<StoredDrill> {
  const other = new DrillHistory(join(folder, 'one.jsonl'));
  await other.keep(drill('a', 1));
  return (await other.list())[0] ?? expect.fail('nothing kept');
}

test('uses the state folder of each operating system', () => {
  const host = (platform: NodeJS.Platform, env: Readonly<Record<string, string>> = {}) => ({
    platform,
    env,
    home: '/u',
  });
  expect(drillsFile(host('linux'))).toBe('/u/.local/state/quorate/drills.jsonl');
  expect(drillsFile(host('linux', { XDG_STATE_HOME: '/s' }))).toBe('/s/quorate/drills.jsonl');
  expect(drillsFile(host('darwin'))).toBe('/u/Library/Application Support/Quorate/drills.jsonl');
  expect(drillsFile(host('win32', { LOCALAPPDATA: '/l' }))).toBe('/l/Quorate/drills.jsonl');
});

test('has one line for a drill that is saved twice, with the later result', async () => {
  const file = join(folder, 'drills.jsonl');
  const history = new DrillHistory(file);
  await history.keep(drill('a', 1));
  await history.keep({ ...drill('a', 1), outcome: 'limit' });
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ lab: 'a', outcome: 'limit' });
});
