import { expect, it, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { quorateJson, quorate, startQuorate } from './quorate.ts';

const lab = setUpFolderLab('postgres', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const sql = (node: string, statement: string) => lab.on(node, `cd /; runuser -u postgres -- psql -XAtc "${statement}"`);

it('refuses drills, proofs and experiments that would empty an unlogged table', async () => {
  await expectQuorateSucceeds('deploy', 'postgres', '--name', lab.name);
  await sql('node-1', 'CREATE UNLOGGED TABLE cache AS SELECT 1');
  for (const words of [['drill'], ['prove', '--yes'], ['experiment', 'kill-leader']] as const)
    await lab.refuses('unlogged table postgres.cache', words[0], ...words.slice(1));
  expect(await sql('node-1', 'TABLE cache')).toBe('1');
  await sql('node-1', 'DROP TABLE cache');
});

it('does not rewind an old primary that got a write of the user during a drill', async () => {
  const { child, ended } = startQuorate(['drill', lab.name, '--fault', 'cut', '--restore']);
  await new Promise((resolve) =>
    child.stderr.on('data', (bytes: Buffer) => /✓.*Disconnect/.test(String(bytes)) && resolve(null)),
  );
  await sql('node-1', 'CREATE TABLE mine AS SELECT 1');
  const { exitCode, stderr } = await ended;
  expect([exitCode, stderr]).toEqual([
    2,
    expect.stringMatching(/Data would be lost[^]*rejoin node-1 --set how=auto --set force=true/),
  ]);
  expect(await sql('node-1', 'TABLE mine')).toBe('1');
});

it('lets an old primary follow without force if only the rows of a drill are lost', async () => {
  await lab.do('do', 'rejoin', 'node-1', '--set', 'force=true', '--yes');
  const old = getLeaderNodeName(await lab.healthy());
  await sql(old, 'CREATE TABLE kept AS SELECT 1');
  const { writes } = await quorateJson<DrillView>('drill', lab.name, '--fault', 'cut');
  expect(writes.lost).not.toEqual([]);
  // With so many preallocated segments, one of them is likely to be the first entry of the folder.
  const names = 'SELECT pg_walfile_name(pg_current_wal_lsn() + n * 16777216::numeric) FROM generate_series(2, 60) n';
  await lab.on(
    old,
    `cd /var/lib/postgresql/17/main/pg_wal; psql -XAtc '${names}' | runuser -u postgres -- xargs truncate -s 16M`,
  );
  await lab.do('do', 'rejoin', old, '--yes');
  expect(getLeaderNodeName(await lab.healthy())).not.toBe(old);
});

it('counts the unlogged tables of a primary that is paused or shut down, but not after a crash', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  const successor = old === 'node-3' ? 'node-2' : 'node-3';
  await sql(old, 'CREATE UNLOGGED TABLE cache AS SELECT 1; CREATE UNLOGGED TABLE unused (a int)');
  const why = `${old} has the only copy of the unlogged table postgres.cache\\.`;
  for (const [fault, repair] of [
    ['pause', 'resume'],
    ['stop', 'start'],
  ] as const) {
    await lab.do(fault, old);
    await lab.refuses(why, 'do', 'promote', successor, '--yes');
    await lab.do(repair, old);
    await lab.healthy();
    expect(await sql(old, 'TABLE cache')).toBe('1');
  }
  await lab.do('kill', old);
  await lab.do('do', 'promote', successor, '--yes');
  await lab.do('do', 'rejoin', old, '--yes');
});

it('does not wake an old primary as a standby, which would empty them', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  await sql(old, 'INSERT INTO cache VALUES (2)');
  await lab.do('stop', old);
  await lab.do('do', 'promote', old === 'node-3' ? 'node-2' : 'node-3', '--yes', '--set', 'force=true');
  await lab.refuses('unlogged table postgres.cache', 'do', 'rejoin', old, '--yes');
  await lab.refuses('unlogged table postgres.cache', 'member remove', old, '--yes');
  await lab.do('start', old);
  await lab.on(old, 'await-server');
  expect(await sql(old, 'TABLE cache')).toBe('2');
});

it('keeps an unlogged table that only a stopped second primary knows', async () => {
  await quorate('destroy', lab.name, '--yes');
  await expectQuorateSucceeds('deploy', 'postgres', '--name', lab.name);
  await lab.do('do', 'promote', 'node-2', '--yes', '--set', 'others=false');
  await sql('node-1', 'CREATE UNLOGGED TABLE own AS SELECT 3');
  await lab.do('stop', 'node-1');
  await lab.refuses('the only copy of an unlogged table', 'do', 'rejoin', 'node-1', '--yes');
  await lab.do('start', 'node-1');
  await lab.on('node-1', 'await-server');
  expect(await sql('node-1', 'TABLE own')).toBe('3');
});
