import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { buildNodeProgramCommand } from '../../electron/engines/commands/program.ts';
import { parseDiskFaults } from '../../electron/engines/nodes/disk-files.ts';
import { recordingPath } from './recordings.ts';

const nodeFile = (name: string) => readFileSync(recordingPath('ea21df4a', name), 'utf8');

// `test/engine/operations-undo-log.test.ts` has the log of the writes that were not synced.
it('reads the faults of a disk of ea21df4a', () => {
  expect(parseDiskFaults(nodeFile('disk-faults/faults'))).toEqual({ slowMs: 300, full: true, errors: true });
});

it('removes the drafts of a killed copy of ea21df4a', async ({ skip }) => {
  skip(process.platform !== 'linux', 'the programs of nodes need Linux');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-old-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const journal = nodeFile('copy-journal').replaceAll('\0/root/', `\0${folder}/`);
  mkdirSync(journal.split('\0')[1] ?? '');
  expect(readdirSync(folder)).toHaveLength(1);
  // The agent of another test must not find the journal empty.
  const draft = `/var/tmp/.quorate-next-${randomUUID()}`;
  writeFileSync(draft, journal);
  renameSync(draft, draft.replace('next', 'journal'));
  const [perl = '', ...words] = buildNodeProgramCommand('agent');
  execFileSync(perl, words, { input: '' });
  await expect.poll(() => readdirSync(folder), { timeout: 10_000 }).toEqual([]);
});
