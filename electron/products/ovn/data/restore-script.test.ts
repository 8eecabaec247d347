import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { northboundFile } from '../../../../test/fakes/products/northbound-files.ts';
import { getReplacedDataPath } from '../../../core/recipes/data/data.ts';
import { addLoadedMarker } from './loaded-marker.ts';
import { parseOvsdbFile } from './read-database.ts';
import { formatOvsdbRecord } from './records.ts';
import { buildRestoreScript } from './restore-script.ts';

const addSwitch = (name: string) => formatOvsdbRecord({ Logical_Switch: { [name]: { name } } });
const load = (id: string) => formatOvsdbRecord({ NB_Global: { [id]: addLoadedMarker({}, id) } });

/** Runs the script with `command` in place of the restore. That gets the database file as `$0`. */
function restore(command: string, input: string, expectedBytes = input.length) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-input-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [databaseFile, replaced] = [join(folder, 'nb.db'), join(folder, 'replaced.2')];
  writeFileSync(databaseFile, northboundFile('lab-25.03-standalone') + load('1'));
  const argv = ['sh', '-c', command, databaseFile];
  const script = buildRestoreScript({ argv, expectedBytes, databaseFile, loadId: '2' });
  const { status, stdout } = spawnSync(
    'sh',
    ['-c', script.replaceAll(getReplacedDataPath(''), join(folder, 'replaced.'))],
    { input, env: { ...process.env, TMPDIR: folder }, timeout: 20_000 },
  );
  const switches = existsSync(replaced) && [...parseOvsdbFile(readFileSync(replaced)).rows('Logical_Switch').keys()];
  return { status, stdout: stdout.toString(), files: readdirSync(folder), switches };
}

describe.runIf(process.platform === 'linux')('a restore', () => {
  const transactions = addSwitch('before') + load('2') + addSwitch('after');

  it('takes nothing of an input that ends early, and leaves no file', () => {
    expect(restore('cat', 'whole')).toMatchObject({ status: 0, stdout: 'whole', files: ['nb.db'] });
    expect(restore('cat', 'who', 5)).toMatchObject({ status: 1, stdout: '', files: ['nb.db'] });
  });

  it.for([
    ['succeeds', 'cat >>"$0"', 0],
    ['is followed by a compaction', 'cat >>"$0"; : >"$0.new"; mv "$0.new" "$0"', 0],
    ['fails after its commit', 'cat >>"$0"; exit 3', 3],
  ] as const)('leaves all that was written before it, if it %s', ([, command, exitCode]) => {
    const { status, switches } = restore(command, transactions);
    expect([status, switches]).toEqual([exitCode, expect.arrayContaining(['before'])]);
    expect(switches).not.toContain('after');
  });

  it('does not take an earlier load for itself after a compaction', () => {
    expect(restore('rm "$0"; cat >"$0"', transactions)).toMatchObject({ status: 0, switches: false });
  });
});
