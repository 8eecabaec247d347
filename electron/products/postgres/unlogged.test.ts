import { expect, it } from 'vitest';
import { activeBackup, type SyncCondition } from '../../../test/fakes/shared/replicas.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import { dataFolder } from './commands.ts';
import { unloggedLoss } from './unlogged.ts';

const catalog = 'base/5/1 app.full\nbase/5/2 app.empty\n';
const tables = { 'base/5/1': 'rows', 'base/5/2': '' };

/** @param files in the data of the old primary. Null if they cannot be read @param stdout the unlogged tables, as the standby lists them */
async function lossOf(condition: SyncCondition, files: Readonly<Record<string, string>> | null, stdout = catalog) {
  const file: Operator['file'] = async (_, path) => {
    if (files === null) throw new LabError('engine/refused', 'The machine is off.');
    return files[path.slice(dataFolder.length + 1)] ?? null;
  };
  const attempt: Operator['attempt'] = async () => ({ exitCode: 0, stdout, stderr: '' });
  const loss = await unloggedLoss({ file, attempt } as Operator, activeBackup([condition, 'backup']), 'node-1');
  return loss?.what ?? null;
}

it('counts the tables with rows of a primary that was shut down, or that hangs', async () => {
  const loss = 'node-1 has the only copy of the unlogged table app.full';
  expect([await lossOf('dead', tables), await lossOf('silent', { ...tables, 'postmaster.pid': '7' })]).toEqual([
    loss,
    loss,
  ]);
});

it('counts none after a crash, which has emptied them, and none of a standby', async () => {
  expect(await lossOf('dead', { ...tables, 'postmaster.pid': '7' })).toBeNull();
  expect(await lossOf('dead', { ...tables, 'standby.signal': '' })).toBeNull();
});

it('takes files that cannot be read for full, but only if there are such tables', async () => {
  expect(await lossOf('dead', null)).toBe(
    'node-1 may have the only copy of the unlogged tables app.full and app.empty',
  );
  expect(await lossOf('dead', null, '')).toBeNull();
});

it('finds a table with rows that only a stopped second primary knows, by its files', async () => {
  const lossWith = async (sizes: Readonly<Record<string, number>>) => {
    const operator: Pick<Operator, 'file' | 'attempt' | 'folder'> = {
      file: async () => null,
      attempt: async ({ words }) => ({
        exitCode: 0,
        stdout: JSON.stringify(words).includes('pg_database_size') ? 'base/5 app\n' : '',
        stderr: '',
      }),
      folder: async () => new Map(Object.entries(sizes).map(([name, size]) => [name, new Uint8Array(size)])),
    };
    return (await unloggedLoss(operator as Operator, activeBackup(['dead', 'active'], 2), 'node-1'))?.what ?? null;
  };
  const harmless = { '1': 8, '2': 0, '2_init': 0, '3': 8, '3_init': 8 };
  expect(await lossWith(harmless)).toBeNull();
  expect(await lossWith({ ...harmless, '4': 8, '4_init': 0 })).toBe(
    'node-1 has the only copy of an unlogged table in the database app (base/5/4)',
  );
});
