import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createLabRecordFiles } from './lab-records.ts';

function emptyStore() {
  const state = mkdtempSync(join(tmpdir(), 'quorate-records-'));
  onTestFinished(() => rmSync(state, { recursive: true }));
  return { state, records: createLabRecordFiles<{ id: number }>(join(state, 'open')) };
}

test('each lab has its own file inside the folder', async () => {
  const { state, records } = emptyStore();
  await records.write('one', { id: 1 });
  await records.write('../two', { id: 2 });
  await records.remove('one');
  expect([await records.read('one'), await records.read('../two')]).toEqual([undefined, { id: 2 }]);
  expect(readdirSync(join(state, 'open'))).toEqual(['..%2Ftwo.json']);
});

test('reading and removing a missing record create no folder', async () => {
  const { state, records } = emptyStore();
  await records.remove('one');
  expect([await records.read('one'), readdirSync(state)]).toEqual([undefined, []]);
});
