import { afterAll, beforeAll, expect, it } from 'vitest';
import { requirePostgresDatabase } from '../../electron/products/postgres/server-state.ts';
import { respondsWithRole } from '../../electron/core/recipes/manual-promotion.ts';
import { expectRunFailure } from './failure-of.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';

/** Standbys as operators set them up and break them. Each advice is tested by following it. */
const name = `rec-postgres-repairs-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
  await lab.write('node-1', 'first');
}, 600_000);
afterAll(() => lab.open.close());

const has = (node: string, row: string) => lab.until(node, `count(*) > 0 FROM notes WHERE note = '${row}'`);

const followAdvice = async (words: RegExp) => lab.follow(await lab.warning('replica/not-in-sync', words));

it('counts a cascading standby as healthy, unless its source is not', async () => {
  await lab.set('node-3', "SET primary_conninfo = 'host=node-2 user=replicator'");
  await lab.until('node-2', 'count(*) = 1 FROM pg_stat_replication');
  await lab.write('node-1', 'cascade');
  await has('node-3', 'cascade');
  await lab.healthy();
  await lab.set('node-2', "SET primary_conninfo = 'host=node-3 user=replicator'");
  await lab.warning('replica/not-in-sync', /on node-3 does not replicate/);
  await followAdvice(/on node-2 does not replicate/);
  await lab.healthy();
});

it('gives a new primary the slot that a standby uses, and creates a missing one', async () => {
  await lab.action('rejoin', 'node-3');
  await lab.sql('node-1', "SELECT pg_create_physical_replication_slot('n3', true)");
  await lab.set('node-3', "SET primary_slot_name = 'n3'");
  await lab.action('promote', 'node-2');
  await lab.write('node-2', 'slot');
  await has('node-3', 'slot');
  await lab.set('node-3', "SET primary_slot_name = 'other'");
  await followAdvice(/replication slot "other" does not exist/);
  await lab.write('node-2', 'other slot');
  await has('node-3', 'other slot');
  await lab.set('node-3', 'RESET primary_slot_name');
  await lab.until('node-2', 'NOT bool_or(active) FROM pg_replication_slots');
  await lab.sql('node-2', 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
});

it('advises a copy for a standby whose write-ahead log is gone, and refuses pg_rewind', async () => {
  await lab.service('node-1', 'stop');
  await lab.set('node-2', 'SET wal_keep_size = 0');
  for (const row of ['a', 'b', 'c'])
    await lab.sql('node-2', `\\c app`, `INSERT INTO notes VALUES ('${row}')`, 'SELECT pg_switch_wal()');
  await has('node-3', 'c');
  await lab.sql('node-2', 'CHECKPOINT');
  await lab.set('node-2', 'RESET wal_keep_size');
  await lab.action('start-server', 'node-1');
  expect((await lab.refused('rejoin', 'node-1')).message).toContain('has removed the write-ahead log that it needs');
  await followAdvice(/has already been removed/);
  await has('node-1', 'c');
});

it('keeps the old data if a server does not start with the copy', async () => {
  // The copy gets this limit, which is too high, and the primary only reads it at its next start.
  await lab.sql('node-2', 'ALTER SYSTEM SET max_locks_per_transaction = 1000000000');
  await lab.refused('rejoin', 'node-1', { how: 'copy' });
  await lab.sql('node-2', 'ALTER SYSTEM RESET max_locks_per_transaction');
  await lab.write('node-2', 'old data');
  await has('node-1', 'old data');
  expect(await lab.on('node-1', 'ls', '/var/lib/postgresql/17')).toBe('main');
});

it('switches over although another standby is paused, and fences a primary that is cut off', async () => {
  await lab.healthy();
  await lab.act('node-3', 'pause');
  await lab.action('promote', 'node-1');
  await lab.act('node-3', 'resume');
  await lab.healthy();
  await lab.act('node-1', 'cut');
  await lab.warned('database/no-active');
  await lab.action('promote', 'node-2');
  await lab.write('node-2', 'after the cut');
  await lab.act('node-1', 'reconnect');
  await lab.action('rejoin', 'node-1');
  await has('node-1', 'after the cut');
});

it.each(['hangs', 'is paused'])(
  'fences a primary that %s, so that it cannot wake up beside the new one',
  async (how) => {
    await lab.healthy();
    const [old = ''] = (await lab.roles()).active;
    const successor = old === 'node-1' ? 'node-2' : 'node-1';
    await lab.write(old, how);
    await has(successor, how);
    if (how === 'hangs') await lab.sh(old, 'runuser -u postgres -- pkill -STOP -x postgres');
    else await lab.act(old, 'pause');
    await lab.waitFor((view) =>
      respondsWithRole(requirePostgresDatabase({ view }), old) ? `${old} still responds` : null,
    );
    if (how === 'hangs')
      expect((await lab.warning('database/no-active', /does not respond/)).fix).toContain('promote node-');
    await lab.action('promote', successor);
    await lab.write(successor, `after it ${how}`);
    if (how === 'hangs') {
      expect((await lab.open.exec(old, 'pgrep', '-x', 'postgres')).stdout).toBe('');
      await lab.follow(await lab.warning('replica/stopped', new RegExp(old)));
    } else {
      expect((await lab.inspect()).nodes.find((one) => one.name === old)?.state).toBe('stopped');
      await lab.act(old, 'start');
      await lab.follow(await lab.warning('database/split'));
    }
    await has(old, `after it ${how}`);
  },
);

it('tells two standbys apart that were promoted to the same timeline', async () => {
  await lab.healthy();
  await lab.service('node-2', 'stop');
  for (const node of ['node-1', 'node-3']) await lab.sql(node, 'SELECT pg_promote()');
  await lab.write('node-3', 'twin');
  for (const row of ['d', 'e']) await lab.write('node-1', row);
  await lab.warned('database/split');
  const { message, fix } = await lab.refused('rejoin', 'node-3');
  expect(message).toContain('node-3 has 1 committed transaction that node-1 lacks');
  expect(fix).toContain('--set how=copy --set force=true');
});

it('also after one of them is stopped, and the other has handed over', async () => {
  await lab.service('node-3', 'stop');
  // Positions alone would now say that node-1 has everything.
  await lab.sql('node-1', 'SELECT pg_switch_wal()');
  await lab.action('rejoin', 'node-2', { how: 'copy' });
  await lab.action('promote', 'node-2');
  expect((await lab.refused('rejoin', 'node-3', { how: 'copy' })).message).toContain('node-3 has 1 committed');
  await lab.action('rejoin', 'node-3', { how: 'copy', force: true });
  await has('node-3', 'e');
});

it('removes a dead standby, but not a dead primary that was promoted meanwhile', async () => {
  await lab.open.done(lab.open.runs.destroy(name));
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
  await lab.act('node-3', 'kill');
  await lab.open.done(lab.open.runs.removeMember(name, 'node-3', false));
  await lab.action('promote', 'node-2', { others: false });
  await lab.act('node-2', 'kill');
  const { message } = await expectRunFailure(lab.open, lab.open.runs.removeMember(name, 'node-2', false));
  expect(message).toContain('node-2 is not running, so it is unknown');
});
