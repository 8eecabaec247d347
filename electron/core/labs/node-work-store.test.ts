import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { thisProcess } from '../../lib/process-liveness.ts';
import { NodeWorkStore } from './node-work-store.ts';

const work = { kind: 'upgrade', nodes: ['node-2'] } as const;
let folder: string;
let store: NodeWorkStore;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-work-'));
  store = new NodeWorkStore(folder);
  return () => rm(folder, { recursive: true, force: true });
});

it('has a record while the work lasts, even if the work fails', async () => {
  const listRecords = () => readdir(join(folder, 'work'));
  const task = async () => {
    expect([store.getKnown('a'), await listRecords()]).toEqual([{ ...work, isOtherProcess: false }, ['a.json']]);
    throw new Error('It has failed.');
  };
  await expect(store.during('a', work, task)).rejects.toThrow('It has failed.');
  expect([await store.read('a'), await listRecords()]).toEqual([null, []]);
});

it('reports the work of another process until that process is killed', async () => {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)']);
  onTestFinished(() => void child.kill());
  await once(child, 'spawn');
  await mkdir(join(folder, 'work'));
  const record = { ...work, process: { ...thisProcess(), pid: child.pid } };
  await writeFile(join(folder, 'work', 'a.json'), JSON.stringify(record));
  const seen: unknown[] = [];
  onTestFinished(store.watch('a', () => seen.push(store.getKnown('a'))));
  await vi.waitFor(() => expect(seen).toEqual([{ ...work, isOtherProcess: true }]), 10_000);
  child.kill('SIGKILL');
  await vi.waitFor(() => expect(seen.slice(1)).toEqual([null]), 10_000);
}, 30_000);
