import { expect, it } from 'vitest';
import { activeBackup, type SyncCondition } from '../../../test/fakes/shared/replicas.ts';
import { LabError } from '../../../shared/errors.ts';
import type { Operator } from '../../core/steps/step.ts';
import { postgresDataFolder } from './commands.ts';
import { findUnloggedLoss } from './unlogged.ts';

const catalog = 'base/5/1 app.full\nbase/5/2 app.empty\n';
const tables = { 'base/5/1': 'rows', 'base/5/2': '' };

/**
 * @param files in the data of the old primary. Null if they cannot be read
 * @param stdout the unlogged tables, as the standby lists them
 */
async function lossOf(condition: SyncCondition, files: Readonly<Record<string, string>> | null, stdout = catalog) {
  const file: Operator['readFile'] = async (_, path) => {
    if (files === null) throw new LabError('engine/refused', 'The machine is off.');
    return files[path.slice(postgresDataFolder.length + 1)] ?? null;
  };
  const attempt: Operator['attempt'] = async () => ({ exitCode: 0, stdout, stderr: '' });
  const loss = await findUnloggedLoss(
    { readFile: file, attempt } as Operator,
    activeBackup([condition, 'backup']),
    'node-1',
  );
  return loss?.description ?? null;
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

const harmless = { 'base/5/1': 'x', 'base/5/2': '', 'base/5/2_init': '', 'base/5/3': 'x', 'base/5/3_init': 'x' };

it.for([
  [{}, null],
  [{ 'base/9/4': 'x', 'base/9/4_init': '' }, 'node-1 has the only copy of an unlogged table (base/9/4)'],
  [{ 'base/9/4': 'unreadable', 'base/9/4_init': '' }, 'node-1 has the only copy of an unlogged table (base/9/4)'],
  [{ 'pg_tblspc/7': '' }, 'node-1 may have unlogged tables in its tablespaces'],
  [{ base: 'unreadable' }, 'node-1 may have unlogged tables, since its files cannot be read'],
] as const)('a stopped second primary with the files %j loses: %s', async ([more, loss]) => {
  const files = new Map(
    Object.entries({ ...harmless, ...more }).map(([path, text]) => [`${postgresDataFolder}/${path}`, text]),
  );
  const operator: Pick<Operator, 'readFile' | 'attempt' | 'listFolder'> = {
    readFile: async (_, path) => {
      if (files.get(path) === 'unreadable') throw new LabError('source/unreadable', 'It is too large.');
      return files.get(path) ?? null;
    },
    attempt: async () => ({ exitCode: 0, stdout: '', stderr: '' }),
    listFolder: async (node, path) => {
      await operator.readFile(node, path);
      return [...files.keys()].flatMap((one) => one.split(`${path}/`)[1]?.split('/', 1) ?? []);
    },
  };
  const found = await findUnloggedLoss(operator as Operator, activeBackup(['dead', 'active'], 2), 'node-1');
  expect(found?.description ?? null).toBe(loss);
});
