import { expect, it, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import { run } from '../endurance/place-suite.ts';
import { folderLab, leaderIn } from './folder-lab.ts';
import { answer, startQuorate } from './quorate.ts';

const lab = folderLab('postgres', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const sql = (node: string, statement: string) => lab.on(node, `cd /; runuser -u postgres -- psql -XAtc "${statement}"`);

it('refuses drills, proofs and experiments that would empty an unlogged table', async () => {
  await run('deploy', 'postgres', '--name', lab.name);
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
    expect.stringMatching(/Data would be lost[^]*rejoin node-1 --set force=true/),
  ]);
  expect(await sql('node-1', 'TABLE mine')).toBe('1');
});

it('lets an old primary follow without force if only the rows of a drill are lost', async () => {
  await lab.do('do', 'rejoin', 'node-1', '--set', 'force=true', '--yes');
  const old = leaderIn(await lab.healthy());
  const { writes } = await answer<DrillView>('drill', lab.name, '--fault', 'cut');
  expect(writes.lost).not.toEqual([]);
  await lab.do('do', 'rejoin', old, '--yes');
  expect(leaderIn(await lab.healthy())).not.toBe(old);
});
