import { expect, it, vi } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { expectWrites } from './expect-safe.ts';

/** Patroni chooses the newest standby itself, but promotes any that it is told to. The tests share one lab. */
const lab = setUpFolderLab('patroni', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const sql = (node: string, statement: string) => lab.on(node, `psql -XAtc "${statement}"`);

it('refuses a change of the primary that would empty an unlogged table', async () => {
  await expectQuorateSucceeds('deploy', 'patroni', '--name', lab.name);
  await sql('node-1', 'CREATE UNLOGGED TABLE cache AS SELECT 1');
  const why = 'only copy of the unlogged table postgres.cache';
  await lab.refuses(why, 'do', 'switchover', 'node-2');
  await lab.refuses(why, 'drill');
  await sql('node-1', 'DROP TABLE cache');
});

it('refuses to promote a stale standby, and leaves the choice to Patroni', async () => {
  const address = await lab.on('node-2', 'hostname -i');
  await lab.on(
    'node-1',
    `as-user postgres sed -i '1i host replication all ${address}/32 reject' /var/lib/postgresql/data/pg_hba.conf`,
  );
  await sql('node-1', 'SELECT pg_reload_conf(), pg_sleep(1)');
  await sql('node-1', `SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE client_addr = '${address}'`);
  await lab.write('node-1', 'a');
  await waitForInspectedView(lab.name, ({ warnings }) => warnings.some(({ code }) => code === 'replica/not-in-sync'));
  for (const action of ['switchover', 'failover'])
    await lab.refuses('node-2 is .* behind node-1', 'do', action, 'node-2', '--yes');
  await lab.do('member remove', 'node-1', '--yes');
  expect(getLeaderNodeName(await waitForInspectedView(lab.name, () => true))).toBe('node-3');
  expectWrites(await lab.rows('node-3')).toEqual(['a']);
});

it('does not resume Patroni beside a second primary, which it would rewind', async () => {
  await lab.do('do', 'pause');
  await sql('node-2', 'SELECT pg_promote()');
  await waitForInspectedView(lab.name, ({ warnings }) => warnings.some(({ code }) => code === 'database/split'));
  await lab.refuses('node-2 has taken writes', 'do', 'resume');
});

it('offers to give up only the side of that split that does not hold the leader lock', async () => {
  const fixIn = ({ warnings }: LabView) => warnings.find(({ code }) => code === 'database/split')?.fix ?? '';
  expect(fixIn(await waitForInspectedView(lab.name, (view) => fixIn(view) !== ''))).toMatch(
    /node: `quorate do \S+ rejoin node-2`$/,
  );
});
