import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';

/** What keeps clients from writing while the servers work. Each advice is tested by following it. */
const name = `postgres-clients-${process.pid}`;
let lab: PostgresLab;
let unwatch = () => {};
const warned = new Set<string>();

beforeAll(async () => {
  lab = await openPostgres(name);
  const deploy = await lab.open.runs.deploy({ recipe: 'postgres', name, nodes: 2 });
  unwatch = lab.open.labs.watch(
    name,
    ({ warnings }) => warnings.forEach(({ message }) => warned.add(message)),
    () => {},
  );
  await lab.open.done(Promise.resolve(deploy));
}, 600_000);
afterAll(async () => {
  unwatch();
  await lab.open.close();
});

const hba = '/etc/postgresql/17/main/pg_hba.conf';
const log = '/var/log/postgresql/postgresql-17-main.log';
const write = () =>
  lab.sh(
    'node-2',
    "timeout 20 psql -h node-1 -U app app -c 'CREATE TABLE IF NOT EXISTS t (i int)' -c 'INSERT INTO t VALUES (1)' -v ON_ERROR_STOP=1",
  );

/** Waits until the probe has logged in to the primary this many more times. */
async function probes(count: number): Promise<void> {
  const sessions = "(SELECT sessions FROM pg_stat_database WHERE datname = 'app')";
  const before = await lab.sql('node-1', `SELECT ${sessions}`);
  await lab.sh(
    'node-1',
    `until [ "$(psql -Atc "SELECT ${sessions} >= ${Number(before) + count}")" = t ]; do sleep 1; done`,
  );
}

describe('while clients can write', () => {
  it('the deploy has shown no warning, and no login has failed', async () => {
    await lab.calm();
    expect([...warned].join()).toBe('');
    expect(await lab.sh('node-1', `grep '@.*\\(ERROR\\|FATAL\\)' ${log} | grep -v 'is starting up' || true`)).toBe('');
  });

  it('the probe leaves no transaction id, no write-ahead log and no line in the log', async () => {
    // The server notes its running transactions by itself, some seconds after a write.
    const traces = async () => [
      await lab.sql('node-1', 'SELECT pg_snapshot_xmax(pg_current_snapshot())', 'SELECT wal_records FROM pg_stat_wal'),
      await lab.sh('node-1', `wc -l <${log}`),
    ];
    await probes(4);
    const before = await traces();
    await probes(2);
    expect(await traces()).toEqual(before);
  });

  it('a server that only accepts encrypted sessions raises no alarm', async () => {
    await lab.sh('node-1', `sed -i 's/^host all app/hostssl all app/' ${hba} && systemctl reload postgresql`);
    await probes(2);
    await lab.sh('node-1', `sed -i 's/^hostssl all app/host all app/' ${hba} && systemctl reload postgresql`);
    expect([...warned].join()).toBe('');
  });

  it('Quorate does not hold up a smart shutdown', async () => {
    await lab.sh(
      'node-1',
      'runuser -u postgres -- /usr/lib/postgresql/17/bin/pg_ctl stop -m smart -t 20 -D /etc/postgresql/17/main',
    );
    await lab.follow(await lab.warning('replica/stopped', /received smart shutdown request/));
    await lab.calm();
  });
});

const sql = (statement: string) => `psql app -c "${statement}"`;
const reloaded = (setting: string) => `psql -c "ALTER SYSTEM SET ${setting}" -c 'SELECT pg_reload_conf()'`;
const restarted = (setting: string) => `psql -c "ALTER SYSTEM SET ${setting}" && systemctl restart postgresql`;
const readOnly = 'default_transaction_read_only = on';

describe('the lab is not healthy while one table accepts no writes', () => {
  const insert = () =>
    lab.sh('node-2', `PGOPTIONS='-c lock_timeout=1s' psql -h node-1 -U app app -c 'INSERT INTO orders DEFAULT VALUES'`);
  beforeAll(() => lab.sh('node-1', sql('CREATE TABLE orders (id serial); GRANT INSERT ON orders TO app')));
  afterAll(() => lab.sh('node-1', sql('DROP TABLE orders')));

  it('because its sequence is denied', async () => {
    await expect(insert()).rejects.toThrow(/permission denied for sequence/);
    const warning = await lab.warning('product/diagnosis', /orders_id_seq/);
    expect(warning.informational).toBeUndefined();
    await lab.follow(warning);
    await insert();
    await lab.calm();
  });

  it('because it is locked, unlike a table that is being created', async () => {
    const hold = (statement: string) =>
      lab.sh('node-1', `${sql(`BEGIN; ${statement}; SELECT pg_sleep(200)`)} >/dev/null 2>&1 &`);
    await hold('CREATE TABLE unseen ()');
    await hold('LOCK TABLE orders');
    await lab.until('node-1', "(SELECT count(*) = 2 FROM pg_stat_activity WHERE wait_event = 'PgSleep')");
    await expect(insert()).rejects.toThrow(/lock timeout/);
    const holder = await lab.sql('node-1', "SELECT pid FROM pg_stat_activity WHERE query ~ '^BEGIN; LOCK'");
    await lab.warning('product/diagnosis', new RegExp(`process ${holder} holds a lock`));
    await lab.sql('node-1', `SELECT pg_terminate_backend(${holder})`);
    await lab.calm();
    await lab.sql('node-1', "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
  });
});

describe('the advice lets clients write again', () => {
  it.each([
    [
      'no right to create tables',
      sql('REVOKE CREATE ON SCHEMA public FROM pg_database_owner'),
      /permission denied for schema public/,
    ],
    ['no right to insert', sql('REVOKE INSERT ON t FROM app'), /permission denied for table t/],
    ['a read-only server', reloaded(readOnly), /cannot execute [A-Z ]+ in a read-only transaction/],
    ['a read-only role', sql(`ALTER ROLE app SET ${readOnly}`), /read-only/],
    ['a read-only database', sql(`ALTER DATABASE app SET ${readOnly}`), /read-only/],
    ['a role that is read-only in its database', sql(`ALTER ROLE app IN DATABASE app SET ${readOnly}`), /read-only/],
    ['read-only for all roles', sql(`ALTER ROLE ALL SET ${readOnly}`), /read-only/],
    [
      'a line that rejects',
      `sed -i '1i host app app all reject' ${hba} && systemctl reload postgresql`,
      /pg_hba\.conf rejects/,
    ],
    ['a changed password', sql("ALTER ROLE app PASSWORD 'other'"), /password authentication failed/],
    ['an expired password', sql("ALTER ROLE app VALID UNTIL '2020-01-01'"), /password authentication failed/],
    ['NOLOGIN', sql('ALTER ROLE app NOLOGIN'), /not permitted to log in/],
    ['a limit of the role', sql('ALTER ROLE app CONNECTION LIMIT 0'), /too many connections for role/],
    ['a limit of the database', sql('ALTER DATABASE app CONNECTION LIMIT 0'), /too many connections for database/],
    ['a closed database', "psql -c 'ALTER DATABASE app ALLOW_CONNECTIONS false'", /not currently accepting/],
    ['no right to connect', sql('REVOKE CONNECT ON DATABASE app FROM PUBLIC, app'), /permission denied for database/],
    ['a dropped database', 'dropdb app', /database "app" does not exist/],
    ['a dropped role', 'dropdb app && dropuser app', /password authentication failed/],
    ['listen_addresses', restarted("listen_addresses = 'localhost'"), /Connection refused/],
    ['another port', restarted('port = 5433'), /Connection refused/],
  ])('after %s', async (_what, line, error) => {
    await lab.sh('node-1', line);
    await expect(write()).rejects.toThrow(error);
    const warning = await lab.warning(
      error.test('Connection refused') ? 'client/unreachable' : 'client/refused',
      /on node-1 \(/,
    );
    expect(warning.quote).toEqual({ node: 'node-2', text: expect.stringMatching(error) as string });
    expect(await lab.headline()).toBe('Clients cannot write to PostgreSQL');
    await lab.follow(warning);
    await write();
    await lab.calm();
  });

  it('or it says that the cause is not known, if new connections get no answer', async () => {
    // The sessions that exist go on, as behind a firewall that drops new ones.
    const signal = (which: string) =>
      lab.sh('node-1', `runuser -u postgres -- pkill -${which} -F /var/run/postgresql/17-main.pid`);
    await signal('STOP');
    const { fix, quote } = await lab.warning('client/unreachable', /on node-1 /).finally(() => signal('CONT'));
    expect([fix, quote?.text]).toEqual(['The cause is not known.', 'no response within 8 s']);
    await lab.calm();
  });

  it('after all connections were taken', async () => {
    await lab.sh('node-1', restarted('superuser_reserved_connections = 99'));
    const { fix } = await lab.warning('client/refused', /remaining connection slots/);
    expect(fix).toContain('End some of those');
    await lab.sh('node-1', restarted('superuser_reserved_connections = 3'));
    await lab.calm();
  });

  it('after the password file was lost', async () => {
    await lab.sh('node-2', 'mv /root/.pgpass /root/away');
    expect((await lab.warning('client/refused', /on node-1 /)).fix).toBe(
      'Put the password of app into /root/.pgpass on node-2.',
    );
    await lab.sh('node-2', 'mv /root/away /root/.pgpass');
    await lab.calm();
  });

  it('after the password file was opened to others', async () => {
    await lab.sh('node-2', 'chmod 644 /root/.pgpass');
    await expect(write()).rejects.toThrow();
    await lab.follow(await lab.warning('client/refused', /group or world access/));
    await write();
    await lab.calm();
  });

  it('after a typo in the name of the synchronous standby', async () => {
    await lab.set('node-1', "SET synchronous_standby_names = 'typo'");
    await lab.follow(await lab.warning('database/commits-wait', /'typo'/));
    await write();
    // Commits now need the only standby.
    await lab.warning('lab/at-risk', /^Cannot lose a node/);
  });
});
