import { expect, test } from 'vitest';
import { quorateOk } from './operated-lab.ts';
import { formatLoadedCounts, setUpPostgresDataLab } from './postgres-data-lab.ts';
import { quorate } from './quorate.ts';
import { until } from './until.ts';

const lab = setUpPostgresDataLab('patroni', 'patroni');

test("a file cannot reach the live server, which trusts the node's users", { timeout: 120_000 }, async () => {
  const file = await lab.write('local.sql', '\\connect postgres postgres /run/postgresql\nCREATE TABLE early ();\n');
  expect((await lab.attempt(file)).exitCode).toBe(2);
  expect(await lab.sql("SELECT to_regclass('early') IS NULL", 'postgres')).toBe('t');
});

test(
  'pg_dump --clean with roles, extensions and a million rows survives a failover',
  { timeout: 900_000 },
  async () => {
    await lab.sh('createdb shop; createuser shop_owner; createuser reader');
    await lab.sql(
      `CREATE EXTENSION citext; CREATE EXTENSION pgcrypto; CREATE TABLE orders (id serial PRIMARY KEY, email citext);
     INSERT INTO orders (email) SELECT 'User' || n || '@example.com' FROM generate_series(1, 1000000) n;
     ALTER TABLE orders OWNER TO shop_owner; GRANT SELECT ON orders TO reader`,
      'shop',
    );
    const query =
      "SELECT count(*), sum(hashtext(o::text)), has_table_privilege('reader', 'orders', 'SELECT') FROM orders o";
    const expected = await lab.sql(query, 'shop');
    const dump = 'pg_dump --clean -f $out shop; dropdb --force shop; dropuser shop_owner; dropuser reader';
    expect(formatLoadedCounts(await lab.load(await lab.produce('shop.sql', dump)))).toContain('1000000 rows');

    await quorateOk('kill', lab.name, 'node-1');
    const primary = 'host=node-2,node-3 user=postgres target_session_attrs=read-write';
    let lastError = '';
    const read = async () => {
      const { exitCode, stdout, stderr } = await quorate(
        'exec',
        '-n',
        lab.name,
        'node-2',
        '--',
        'psql',
        primary,
        '-Atc',
        query,
      );
      lastError = stderr;
      return exitCode === 0 ? stdout.trim() : null;
    };
    expect(await until(read, () => lastError, 180_000)).toBe(expected);
  },
);
