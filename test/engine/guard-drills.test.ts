import { beforeAll, expect, it, vi } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { inspectWithCli, quorate, startQuorate } from './quorate.ts';

const lab = setUpFolderLab('postgres', 'drills');
vi.setConfig({ testTimeout: 480_000 });
beforeAll(() => expectQuorateSucceeds('deploy', 'postgres', '--name', lab.name), 480_000);

const sql = (node: string, statement: string) => lab.on(node, `cd /; runuser -u postgres -- psql -XAtc "${statement}"`);

it('keeps every write that an old primary acknowledges while a drill brings it back', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  await sql(old, 'CREATE TABLE late (n int)');
  const { child, ended } = startQuorate(['drill', lab.name, '--fault', 'pause', '--restore']);
  // From the moment at which the comparison has passed until the server stops.
  await new Promise((resolve) =>
    child.stderr.on('data', (bytes: Buffer) => /✓.*Check what only/.test(String(bytes)) && resolve(null)),
  );
  // Some drivers begin every transaction like this, which overrides `default_transaction_read_only`.
  const insert = 'BEGIN READ WRITE; INSERT INTO late VALUES (1); COMMIT';
  const write = await quorate('exec', lab.name, old, '--', 'psql', '-c', insert);
  expect([write.exitCode === 0, (await ended).exitCode]).toEqual([false, 0]);
  const now = getLeaderNodeName(await lab.healthy());
  expect([now === old, await sql(old, 'SHOW default_transaction_read_only')]).toEqual([false, 'off']);
  expect(await sql(old, 'SHOW synchronous_standby_names')).toBe('');
});

it.for(['kill', 'cut'])('finish ends a drill that was killed after its %s', async (fault) => {
  const old = getLeaderNodeName(await lab.healthy());
  const { child, ended } = startQuorate(['drill', lab.name, '--fault', fault]);
  await new Promise((resolve) =>
    child.stderr.on('data', (bytes: Buffer) => /✓.*Promote another/.test(String(bytes)) && resolve(null)),
  );
  child.kill('SIGKILL');
  await ended;
  const { warnings } = await inspectWithCli(lab.name);
  expect(warnings.map(({ code }) => code)).toContain('drill/interrupted');
  await lab.do('finish');
  const now = getLeaderNodeName(await lab.healthy());
  expect(now).not.toBe(old);
  expect(await lab.on(now, "cd /; runuser -u postgres -- pg_dumpall | grep -c 'CREATE TABLE .*canary' || true")).toBe(
    '0',
  );
});
