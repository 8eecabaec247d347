import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { expectRunFailure } from './failure-of.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';
import { expectRoles, expectWrites } from './expect-safe.ts';

/**
 * No action loses an acknowledged write without `force`, and one that fails goes back. Each test leaves node-1 as the
 * primary of a healthy lab.
 */
const name = `rec-postgres-safety-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
  // Its commits would be counted, too.
  for (const node of await lab.open.nodes()) await lab.set(node, 'SET autovacuum = off');
  await lab.write('node-1', 'first');
}, 600_000);
afterAll(() => lab.open.close());

const asPostgres = (node: string, line: string) => lab.on(node, 'runuser', '-u', 'postgres', '--', 'sh', '-c', line);
const has = (node: string, row: string) => lab.until(node, `count(*) > 0 FROM notes WHERE note = '${row}'`);
const startedAt = (node: string) => lab.sql(node, 'SELECT pg_postmaster_start_time()');

describe('stopped servers', () => {
  it('are shown as stopped, and can be started', async () => {
    await lab.service('node-2', 'stop');
    await lab.action('start-server', 'node-2');
    await lab.healthy();
  });

  it('keep their passwords and roles when the lab is finished', async () => {
    const passwords = () => asPostgres('node-1', 'cat /var/lib/postgresql/.pgpass');
    const before = await passwords();
    for (const node of ['node-3', 'node-2', 'node-1']) await lab.service(node, 'stop');
    await lab.open.done(lab.open.runs.finish(name));
    await lab.write('node-1', 'after finish');
    expect(await passwords()).toBe(before);
    await has('node-3', 'after finish');
  });
});

describe('a switchover', () => {
  it('to a standby that does not replicate is refused before the primary is stopped', async () => {
    await asPostgres('node-2', 'cd; mv .pgpass .pgpass.right; umask 077; echo "*:*:*:replicator:outdated" >.pgpass');
    await lab.sql(
      'node-1',
      "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_replication WHERE application_name = 'node-2'",
    );
    for (const row of ['a', 'b']) await lab.write('node-1', row);
    const since = await startedAt('node-1');
    const { code, message } = await lab.refused('promote', 'node-2');
    expect(code).toBe('input/invalid');
    expect(message).toContain('node-1 has 2 committed transactions that node-2 lacks.');
    expect(await startedAt('node-1')).toBe(since);
    const { fix } = await lab.warning('replica/not-in-sync', /password authentication failed/);
    expect(fix).toContain('.pgpass on node-2');
  });

  it('does not erase a standby that could not copy anything', async () => {
    const { message } = await lab.refused('rejoin', 'node-2', { how: 'copy' });
    expect(message).toContain('password authentication failed');
    expectWrites(await lab.rows('node-2')).toContain('first');
    await asPostgres('node-2', 'cd; mv .pgpass.right .pgpass');
    await has('node-2', 'b');
  });

  it('and a proof are refused while an unlogged table has rows', async () => {
    await lab.sql('node-1', 'CREATE UNLOGGED TABLE "a cache" AS SELECT 1');
    const loss = 'node-1 has the only copy of the unlogged table postgres."a cache".';
    expect((await lab.refused('promote', 'node-2')).message).toContain(loss);
    await expect(lab.open.trials.previewProof(name, { nodes: [] })).rejects.toThrow(loss);
    await lab.sql('node-1', 'DROP TABLE "a cache"');
  });

  it('is refused while a database cannot be searched for such tables', async () => {
    await lab.sql('node-1', 'CREATE DATABASE closed', "ALTER DATABASE closed SET session_preload_libraries = 'gone'");
    expect((await lab.refused('promote', 'node-2')).message).toMatch(/node-1 may have unlogged tables, .*"gone"/);
    await lab.sql('node-1', 'DROP DATABASE closed');
  });

  it('to a standby that would be read-only is refused', async () => {
    await lab.set('node-2', 'SET default_transaction_read_only = on');
    expect((await lab.refused('promote', 'node-2')).message).toContain('would refuse writes as the primary');
    await lab.set('node-2', 'RESET default_transaction_read_only');
  });

  it('starts the old primary again if the promotion fails', async () => {
    const request = '/var/lib/postgresql/17/main/promote';
    // pg_ctl cannot write its request through this link.
    await asPostgres('node-2', `ln -s /nowhere/promote ${request}`);
    const since = await startedAt('node-1');
    expect((await lab.refused('promote', 'node-2')).detail).toContain('could not create promote signal file');
    expect(await startedAt('node-1')).not.toBe(since);
    await lab.write('node-1', 'went back');
    await has('node-2', 'went back');
    await lab.healthy();
  });

  it('is refused for a standby whose settings are too low, until the advice is followed', async () => {
    await lab.set('node-1', 'SET max_connections = 200');
    await lab.on('node-1', 'systemctl', 'restart', 'postgresql');
    await lab.until('node-2', 'pg_is_wal_replay_paused()');
    await lab.service('node-1', 'stop');
    await lab.warned('database/no-active');
    const why = 'max_connections is 100, but 200 on its primary';
    expect((await lab.refused('promote', 'node-2')).message).toContain(why);
    expect((await lab.refused('replay', 'node-2', { paused: false })).message).toContain(why);
    await lab.action('start-server', 'node-1');
    for (const node of ['node-2', 'node-3']) {
      const { fix = '' } = await lab.warning('replica/blocked', new RegExp(`${node} cannot take over`));
      await lab.on(node, 'sh', '-c', fix.split('`')[1] ?? 'false');
    }
    await lab.write('node-1', 'raised');
    await has('node-2', 'raised');
    await lab.healthy();
  });
});

describe('after the primary is killed', () => {
  it('the standby that has most is advised, and the other is refused', async () => {
    await lab.action('synchronous');
    await lab.service('node-2', 'stop');
    await lab.write('node-1', 'acknowledged');
    await lab.act('node-1', 'kill');
    await lab.service('node-2', 'start');
    const { fix } = await lab.warning('database/no-active', /node-2 and node-3 can only be read/);
    expect(fix).toMatch(/^Promote node-3, which has received most: .* node-2 lacks [\d,]+ bytes/);
    const error = await lab.refused('promote', 'node-2');
    expect(error.message).toContain('node-3 has 1 committed transaction that node-2 lacks.');
    expect(error.fix).toContain(`quorate do ${name} promote node-3`);
  });

  it('no node is removed that may have the only copy', async () => {
    const remove = (node: string) => expectRunFailure(lab.open, lab.open.runs.removeMember(name, node, false));
    expect((await remove('node-3')).message).toContain('node-3 has 1 committed transaction that node-2 lacks.');
    expect((await remove('node-1')).message).toContain('node-1 is not running, so it is unknown');
  });

  it('force promotes the other, says what is lost, and rewinds the standby that was ahead', async () => {
    const { steps } = await lab.action('promote', 'node-2', { force: true });
    expect(steps[0]?.note).toBe('Lost by force: node-3 has 1 committed transaction that node-2 lacks.');
    await lab.write('node-2', 'forced');
    await has('node-3', 'forced');
    expect(await lab.rows('node-3')).not.toContain('acknowledged');
  });

  it.each(['rewind', 'copy'])('the last copy is not erased by a rejoin (%s)', async (how) => {
    if (how === 'rewind') {
      await expect(lab.open.runs.finish(name)).rejects.toThrow('node-1 would start as a second primary of PostgreSQL');
      expect((await lab.inspect()).nodes[0]?.state).toBe('stopped');
      await lab.act('node-1', 'start');
    }
    await lab.warned('database/split');
    expect((await lab.refused('rejoin', 'node-1', { how })).message).toContain('node-1 has 1 committed transaction');
    expectWrites(await lab.rows('node-1')).toContain('acknowledged');
  });

  it('the same holds if its server has crashed, and force ends that', async () => {
    await asPostgres('node-1', '/usr/lib/postgresql/17/bin/pg_ctl stop -m immediate -D /etc/postgresql/17/main');
    await lab.waitFor(({ databases }) => (databases[0]?.replicas[0]?.kind === 'stopped' ? null : 'not stopped'));
    await expect(lab.open.runs.finish(name)).rejects.toThrow('node-1 would start as a second primary');
    expect((await lab.refused('rejoin', 'node-1')).message).toContain('node-1 has 1 committed transaction');
    await lab.action('rejoin', 'node-1', { force: true });
    await lab.action('promote', 'node-1');
    expectWrites(await lab.rows('node-1')).toContain('forced');
    expectRoles(await lab.roles(), { active: ['node-1'], follow: ['node-2', 'node-3'], state: 'quorum' });
  });
});
