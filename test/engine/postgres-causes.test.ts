import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  postgresDataFolder,
  pidFile,
  postgresConfigFolder,
  walFolder,
} from '../../electron/products/postgres/commands.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';

/** Servers that are stopped, do not start or do not replicate. Each advice is tested by following it. */
const name = `postgres-causes-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name, nodes: 2 }));
}, 600_000);
afterAll(() => lab.open.close());

const asPostgres = (line: string) => `runuser -u postgres -- sh -c '${line}'`;
const hba = `${postgresConfigFolder}/pg_hba.conf`;
const own = `${postgresConfigFolder}/conf.d/own.conf`;
const stop = 'systemctl stop postgresql';
const failToStart = '! systemctl start postgresql';

let rows = 0;
async function replicates(): Promise<void> {
  const row = `row ${rows++}`;
  await lab.write('node-1', row);
  await lab.until('node-2', `count(*) > 0 FROM notes WHERE note = '${row}'`);
  await lab.calm();
}

describe('a stopped standby', () => {
  it.each([
    ['was shut down', stop, /received fast shutdown request/],
    ['was killed', asPostgres(`pkill -KILL -F ${pidFile}`), /unexpected postmaster exit|names no reason/],
    [
      'has a data folder that all may write',
      `${stop}; ${asPostgres(`chmod 777 ${postgresDataFolder}`)}; ${failToStart}`,
      /invalid permissions/,
    ],
  ])('that %s', async (_what, line, words) => {
    await lab.sh('node-2', line);
    await lab.follow(await lab.warning('replica/stopped', words));
    await replicates();
  });

  it.each([
    ['a syntax error', own, 'work_mem = = 1', /syntax error/, `Correct line 1 of ${own} on node-2.`],
    ['an unknown setting', own, 'wrok_mem = 1', /unrecognized configuration parameter/, `Correct line 1 of ${own}`],
    ['a wrong value', own, 'wal_level = high', /invalid value for parameter/, 'Correct wal_level in'],
    ['a missing library', own, 'shared_preload_libraries = missing', /could not access file/, 'Remove missing from'],
    ['a wrong rule', hba, 'host all all all tsurt', /could not load/, `Correct ${hba} on node-2.`],
  ])('with %s in its settings', async (_what, file, line, words, fix) => {
    await lab.sh('node-2', `${stop}; echo '${line}' >>${file}; ${failToStart}`);
    const warning = await lab.warning('replica/stopped', words);
    expect(warning.fix).toContain(fix);
    expect(warning.remedies).toBeUndefined();
    await lab.sh('node-2', `sed -i '$d' ${file}`);
    await lab.follow(warning);
    await replicates();
  });

  it('gets no repair for an error that is not known, but its line in the log', async () => {
    await lab.sh('node-2', `${stop}; echo 'ssl_cert_file = none' >${own}; ${failToStart}`);
    const { fix, remedies, quote } = await lab.warning('replica/stopped', /could not load server certificate/);
    expect([fix, remedies, quote?.log?.file]).toEqual([
      expect.stringMatching(/^The cause is not known\. Correct the error first/),
      undefined,
      'postgresql',
    ]);
    await lab.sh('node-2', `rm ${own}; systemctl start postgresql`);
  });

  it('whose write-ahead log was deleted is replaced by a copy', async () => {
    // As a standby, it would fetch the log from its primary.
    await lab.sh(
      'node-2',
      `${stop}; ${asPostgres(`rm ${walFolder}/0* ${postgresDataFolder}/standby.signal`)}; ${failToStart}`,
    );
    const { remedies, fix } = await lab.warning('replica/damaged', /could not locate a valid checkpoint record/);
    expect(remedies, fix).toEqual([
      { do: 'action', action: 'rejoin', node: 'node-2', settings: { how: 'copy' } },
      { do: 'replace-member', node: 'node-2' },
    ]);
    expect((await lab.refused('rejoin', 'node-2', { how: 'copy' })).fix).toContain('--set how=copy --set force=true');
    await lab.action('rejoin', 'node-2', { how: 'copy', force: true });
    await replicates();
  });
});

describe('a standby with a lower limit than its primary', () => {
  const raise = async (value: number) => {
    await lab.sql('node-1', `ALTER SYSTEM SET max_connections = ${value}`);
    await lab.sh('node-1', 'systemctl restart postgresql');
    return lab.warning('replica/blocked', new RegExp(`where its value was ${value}`));
  };

  it('replays again with the advised setting', async () => {
    await lab.follow(await raise(110));
    await replicates();
  });

  it('starts again with it, after it has shut down', async () => {
    await raise(120);
    await lab.sql('node-2', 'SELECT pg_wal_replay_resume()');
    await lab.follow(await lab.warning('replica/stopped', /where its value was 120/));
    await replicates();
  });
});

describe('a standby that does not replicate', () => {
  const drop = "psql -c 'SELECT pg_terminate_backend(pid) FROM pg_stat_replication'";
  const role = (change: string) => `psql -c "ALTER ROLE replicator ${change}"; ${drop}`;

  it.each([
    ['NOLOGIN', role('NOLOGIN'), /not permitted to log in/],
    ['NOREPLICATION', role('NOREPLICATION'), /permission denied to start WAL sender/],
    ['an expired password', role("VALID UNTIL '2020-01-01'"), /password authentication failed/],
    [
      'a missing rule',
      `sed -i '/^host replication replicator/d' ${hba}; systemctl reload postgresql; ${drop}`,
      /no pg_hba\.conf entry/,
    ],
    [
      'listen_addresses',
      `psql -c "ALTER SYSTEM SET listen_addresses = 'localhost'"; systemctl restart postgresql`,
      /Connection refused/,
    ],
  ])('because of %s on the primary', async (_what, line, words) => {
    await lab.sh('node-1', line);
    const warning = await lab.warning('replica/not-in-sync', words);
    expect(warning.quote).toMatchObject({ node: 'node-2', log: { file: 'postgresql' } });
    // If clients are refused too, the advice stands with that warning.
    await lab.follow(warning.followsFrom ? await lab.warning(warning.followsFrom.code, /./) : warning);
    await replicates();
  });

  it('because of a wrong port', async () => {
    await lab.set('node-2', "SET primary_conninfo = 'host=node-1 port=5433 user=replicator'");
    await lab.follow(await lab.warning('replica/not-in-sync', /port 5433/));
    await replicates();
  });

  it('because of a wrong password', async () => {
    const file = '/var/lib/postgresql/.pgpass';
    await lab.sh('node-2', asPostgres(`cp ${file} /tmp/pgpass; sed -i s/$/x/ ${file}`));
    await lab.sh('node-1', drop);
    const { fix } = await lab.warning('replica/not-in-sync', /password authentication failed/);
    expect(fix).toBe(
      `Put the password that replicator has on node-1 into ${file} on node-2. That file only counts with the mode 600.`,
    );
    await lab.sh('node-2', asPostgres(`cp /tmp/pgpass ${file}`));
    await replicates();
  });

  it('because it is disconnected', async () => {
    await lab.act('node-2', 'cut');
    expect((await lab.warning('replica/not-in-sync', /disconnected/)).followsFrom).toMatchObject({ code: 'node/away' });
    await lab.act('node-2', 'reconnect');
    await replicates();
  });
});

it('a primary that waits for a session in a smart shutdown comes back', async () => {
  const session = lab.open.exec('node-1', 'psql', '-c', 'SELECT pg_sleep(55)');
  await lab.until('node-1', "count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
  await lab.sh('node-1', asPostgres(`pkill -TERM -F ${pidFile}`));
  await lab.follow(await lab.warning('replica/stopped', /is shutting down/));
  await session;
  await replicates();
});

it('a primary that hangs comes back with a restart of its node', async () => {
  await lab.sh('node-1', asPostgres('pkill -STOP -x postgres'));
  const { fix = '' } = await lab.warning('database/no-active', /does not respond/);
  await lab.follow({ fix: fix.split('Or replace it')[0] ?? '' });
  await lab.healthy();
  await replicates();
});

describe('a full disk', () => {
  /** `/dev/shm` of a node has 64 MiB. */
  const move = (folder: string) =>
    `${stop}; ${asPostgres(`mv ${folder} /dev/shm/moved && ln -s /dev/shm/moved ${folder}`)}; systemctl start postgresql`;
  const moveBack = (folder: string) =>
    `${stop}; ${asPostgres(`rm ${folder}; mv /dev/shm/moved ${folder}`)}; systemctl start postgresql`;
  const fill = 'head -c 70M /dev/zero >/dev/shm/fill || true';

  it('keeps the tables of the primary from growing', async () => {
    await lab.sh('node-1', `${move(`${postgresDataFolder}/base`)}; psql app -c '' && psql -c ''; ${fill}`);
    const { fix } = await lab.warning('replica/low-on-disk', /cannot grow its tables/);
    expect(fix).toContain(`Make room on the disk of ${postgresDataFolder}/base on node-1`);
    await expect(lab.sql('node-1', 'CREATE TABLE more AS SELECT 1')).rejects.toThrow('No space left on device');
    await lab.sh('node-1', 'rm /dev/shm/fill');
    await replicates();
  });

  it('makes a server refuse sessions that need a new cache file', async () => {
    await lab.sh(
      'node-1',
      `psql -c "\\! ${asPostgres(`rm ${postgresDataFolder}/base/*/pg_internal.init`)}; ${fill}" -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'quorate'"`,
    );
    const { fix } = await lab.warning('replica/stopped', /could not write init file/);
    expect(fix).toContain(`Make room on the disk of ${postgresDataFolder}/base on node-1`);
    await lab.sh('node-1', 'rm /dev/shm/fill');
    await replicates();
  });

  it('keeps a standby from taking over', async () => {
    await lab.sh('node-2', `${move(walFolder)}; ${fill}`);
    await lab.warning('replica/cannot-write', /the disk with its write-ahead log has less than 16 MiB free/);
    expect((await lab.roles()).follow).toEqual([]);
  });

  it('stops that standby with the next file of the log', async () => {
    await lab.sql('node-1', 'SELECT pg_switch_wal()');
    await lab.write('node-1', 'next file');
    const { fix } = await lab.warning('replica/not-in-sync', /No space left on device/);
    expect(fix).toContain(`Make room on the disk of ${walFolder} on node-2`);
    await lab.sh('node-2', `rm /dev/shm/fill; ${moveBack(walFolder)}`);
    await replicates();
  });

  it('crashes the primary with the next file of the log', async () => {
    // The small disk has no room for old files of the log. The next shutdown removes them.
    for (const setting of ['wal_keep_size = 0', 'wal_recycle = off']) await lab.set('node-1', `SET ${setting}`);
    await lab.sh('node-1', moveBack(`${postgresDataFolder}/base`));
    await lab.sh('node-1', `${move(walFolder)}; ${fill}`);
    await lab.warning('replica/low-on-disk', /crashes when it needs another file/);
    await lab.sh(
      'node-1',
      `while psql app -c "INSERT INTO notes VALUES ('last')" -c 'SELECT pg_switch_wal()'; do :; done`,
    );
    const warning = await lab.warning('replica/stopped', /on node-1 has failed.*No space left on device/);
    await lab.sh('node-1', 'rm /dev/shm/fill');
    // The recovery would remove a file of the log that the standby may not have yet.
    await lab.sh('node-1', asPostgres(`sed -i /wal_keep_size/d ${postgresDataFolder}/postgresql.auto.conf`));
    await lab.follow(warning);
    await replicates();
  });
});
