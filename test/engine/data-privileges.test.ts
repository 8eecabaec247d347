import { readFile, writeFile } from 'node:fs/promises';
import { beforeAll, expect, test } from 'vitest';
import { deployLabWithFiles } from './lab-with-files.ts';
import { quorateOk } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

/** A save and a load change nobody's rights. */
beforeAll(buildCli, 300_000);

const timeout = 600_000;

/** Rights of every kind. The lab's default database has the name of its client. */
const rights = (client: string) => `
CREATE ROLE keeper CREATEDB CREATEROLE NOINHERIT;
CREATE ROLE clerk LOGIN BYPASSRLS CONNECTION LIMIT 3 PASSWORD 'example' VALID UNTIL '2100-01-01';
CREATE ROLE reader REPLICATION; ALTER ROLE reader SET work_mem = '5MB';
GRANT reader TO clerk WITH ADMIN true, INHERIT false; GRANT pg_monitor TO reader; GRANT reader TO ${client} WITH SET false;
GRANT SET ON PARAMETER log_statement TO clerk;
CREATE DATABASE closed OWNER keeper; REVOKE ALL ON DATABASE closed FROM PUBLIC; GRANT CONNECT ON DATABASE closed TO clerk WITH GRANT OPTION;
REVOKE TEMPORARY ON DATABASE ${client} FROM PUBLIC; REVOKE USAGE ON SCHEMA public FROM PUBLIC;
CREATE SCHEMA vault AUTHORIZATION keeper;
CREATE TABLE vault.pay (id serial, who name, amount int); ALTER TABLE vault.pay OWNER TO keeper;
INSERT INTO vault.pay (who, amount) VALUES ('clerk', 1), ('other', 2);
ALTER TABLE vault.pay ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE POLICY own ON vault.pay AS RESTRICTIVE TO reader USING (who = current_user);
GRANT SELECT (who) ON vault.pay TO ${client}; GRANT USAGE ON SCHEMA vault TO clerk; GRANT UPDATE ON vault.pay TO clerk WITH GRANT OPTION;
SET ROLE clerk; GRANT UPDATE ON vault.pay TO reader; RESET ROLE;
CREATE VIEW totals WITH (security_invoker) AS SELECT sum(amount) FROM vault.pay;
CREATE FUNCTION hidden() RETURNS int SECURITY DEFINER LANGUAGE sql AS 'SELECT 1'; REVOKE ALL ON FUNCTION hidden FROM PUBLIC;
CREATE TABLE checked (v int CHECK (v = hidden())); CREATE TYPE mood AS ENUM (); REVOKE ALL ON TYPE mood FROM PUBLIC;
SELECT lo_from_bytea(70000, 'x'); GRANT SELECT ON LARGE OBJECT 70000 TO reader;
REVOKE EXECUTE ON FUNCTION pg_sleep FROM PUBLIC;
ALTER DEFAULT PRIVILEGES FOR ROLE keeper IN SCHEMA vault GRANT SELECT ON TABLES TO reader;
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC; ALTER DEFAULT PRIVILEGES GRANT INSERT ON TABLES TO clerk;`;

test.for([
  ['postgres', 'app'],
  ['patroni', 'postgres'],
] as const)('%s keeps owners, privileges, row security and roles', { timeout }, async ([recipe, client]) => {
  const lab = await deployLabWithFiles(`rights-${recipe}`, recipe, '--nodes', '1');
  const sql = (script: string) => lab.run('node-1', `psql -Xq -v ON_ERROR_STOP=1 ${client} <<'END'\n${script}\nEND`);
  // The order of the entries in an access control list means nothing.
  const readState = async () =>
    (await lab.run('node-1', "set -o pipefail; pg_dumpall | grep -Ev '^.(un)?restrict '")).split('\n').toSorted();
  await sql(rights(client));
  const before = await readState();
  await quorateOk('data', 'save', lab.name, lab.path('saved'));
  expect((await lab.load(lab.path('saved'), '--yes')).errors).toEqual([]);
  expect(await readState()).toEqual(before);

  await sql(`DROP DATABASE closed; DROP TABLE checked; DROP SCHEMA vault CASCADE; DROP OWNED BY keeper, clerk, reader;
    DROP ROLE keeper, clerk, reader; GRANT TEMPORARY ON DATABASE ${client} TO PUBLIC; GRANT ALL ON SCHEMA public TO PUBLIC;`);
  expect((await lab.load(lab.path('saved'), '--yes')).errors).toEqual([]);
  expect(await readState()).toEqual(before);

  // Releases before 0.6.0 wrote no first line of their own.
  await writeFile(lab.path('earlier'), (await readFile(lab.path('saved'), 'utf8')).replace(/^-- Saved by.*\n/, ''));
  expect((await lab.load(lab.path('earlier'), '--yes')).errors).toEqual([]);
  expect(await readState()).toEqual(before);
});

test('etcd still asks for a login after a load of a file without its password', { timeout }, async () => {
  const lab = await deployLabWithFiles('login-etcd', 'etcd', '--nodes', '1');
  await lab.make(`etcdctl put shop/a 1; etcdctl snapshot save open
    etcdctl user add root:other; etcdctl auth enable; /usr/bin/etcdctl --user root:other snapshot save locked
    /usr/bin/etcdctl --user root:other user add admin:example; /usr/bin/etcdctl --user root:other user grant-role admin root
    echo 'export ETCDCTL_USER=admin:example' >/etc/default/etcdctl`);
  for (const name of ['open', 'locked']) {
    await lab.run('node-1', 'etcdctl put shop/a 2');
    await lab.load(lab.path(name));
    expect(await lab.read('node-1', 'etcdctl get shop/a --print-value-only')).toBe('1');
    const anonymous = await lab.sh('node-1', 'unset ETCDCTL_USER; /usr/bin/etcdctl get shop/a');
    expect(anonymous.stderr, name).toContain('user name is empty');
  }
});

test('etcd keeps its users, their roles and the authentication', { timeout }, async () => {
  const lab = await deployLabWithFiles('rights-etcd', 'etcd', '--nodes', '1');
  await lab.run(
    'node-1',
    `etcdctl put shop/a 1; etcdctl role add reader; etcdctl role grant-permission reader --prefix read shop/
    etcdctl user add clerk:first; etcdctl user grant-role clerk reader; etcdctl user add root:example
    echo 'export ETCDCTL_USER=root:example' >/etc/default/etcdctl; etcdctl auth enable`,
  );
  const readState = () =>
    lab.read(
      'node-1',
      `etcdctl user list; etcdctl user get clerk --detail; unset ETCDCTL_USER
      for command in '--user clerk:first get shop/a' '--user clerk:first put shop/a 2' 'get shop/a'; do
        /usr/bin/etcdctl $command &>/dev/null && echo allowed || echo denied
      done`,
    );
  const before = await readState();
  expect(before).toMatch(/allowed\ndenied\ndenied$/);
  await quorateOk('data', 'save', lab.name, lab.path('saved'));
  await lab.load(lab.path('saved'));
  expect(await readState()).toBe(before);
});

test('every server and Sentinel of Valkey keeps its users', { timeout }, async () => {
  const lab = await deployLabWithFiles('rights-valkey', 'valkey');
  const nodes = ['node-1', 'node-2', 'node-3'];
  for (const node of nodes) await lab.run(node, "valkey-cli -e ACL SETUSER clerk on '>first' '~shop:*' +get");
  await lab.run('node-1', 'valkey-cli -e SET shop:a 1');
  const readState = () =>
    Promise.all(nodes.map((node) => lab.read(node, 'valkey-cli -e ACL LIST; valkey-cli -e -p 26379 ACL LIST')));
  const before = await readState();
  await quorateOk('data', 'save', lab.name, lab.path('saved'));
  await lab.load(lab.path('saved'));
  expect(await readState()).toEqual(before);
});
