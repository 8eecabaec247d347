import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

let folder = '';
beforeAll(async () => {
  await buildCli();
  folder = await mkdtemp(join(tmpdir(), 'dumps-'));
}, 300_000);
afterAll(() => rm(folder, { recursive: true }));

const shop = `
createuser owner; createdb -O owner shop
psql -v ON_ERROR_STOP=1 shop <<'SQL'
CREATE TABLE "Order Lines" (id serial PRIMARY KEY, item text);
ALTER TABLE "Order Lines" OWNER TO owner;
INSERT INTO "Order Lines" (item) SELECT 'Käse ' || n FROM generate_series(1, 5000) n;
INSERT INTO "Order Lines" (item) VALUES (E'line\\n\\\\connect postgres');
CREATE FUNCTION f() RETURNS int LANGUAGE sql AS $$ SELECT 1 $$;
SQL`;

const dumps = {
  'all.sql': 'pg_dumpall',
  'create.sql': 'pg_dump --create --clean shop',
  'create.sql.gz': 'pg_dump --create shop | gzip',
  'shop.dump': 'pg_dump -Fc shop',
  'shop.tar': 'pg_dump -Ft shop',
};

test('PostgreSQL loads each format of its dumps whole, or not at all', { timeout: 600_000 }, async () => {
  const lab = await deployOperatedLab('dumps', 'postgres', '--nodes', '2');
  const rows = () => lab.read('node-1', `psql -Atc 'SELECT count(*) FROM "Order Lines"' shop`);
  await lab.read('node-1', shop);
  for (const [name, command] of Object.entries(dumps)) {
    await lab.read('node-1', `${command} >/tmp/${name}`);
    await quorateOk('cp', lab.name, `node-1:/tmp/${name}`, join(folder, name));
  }
  for (const name of Object.keys(dumps)) {
    await lab.read('node-1', "psql -c 'CREATE TABLE IF NOT EXISTS own ()' postgres");
    await lab.read('node-1', `psql -c 'DELETE FROM "Order Lines" WHERE id > 3' shop`);
    const whole = await readFile(join(folder, name));
    await writeFile(join(folder, 'half'), whole.subarray(0, Math.floor(whole.length * 0.6)));
    const half = await quorate('data', 'load', lab.name, join(folder, 'half'), '--yes');
    expect([name, half.exitCode, await rows()], half.stderr).toEqual([name, 2, '3']);
    await quorateOk('data', 'load', lab.name, join(folder, name), '--yes');
    const isOwnKept = (await lab.sh('node-1', "psql -c 'TABLE own' postgres")).exitCode === 0;
    expect([name, await rows(), isOwnKept]).toEqual([name, '5001', name !== 'all.sql']);
  }
  const text = await readFile(join(folder, 'create.sql'), 'utf8');
  await writeFile(join(folder, 'wrong.sql'), text.replace('item text', 'item no_such_type'));
  const wrong = await quorate('data', 'load', lab.name, join(folder, 'wrong.sql'), '--yes');
  expect([wrong.exitCode === 0, wrong.stderr]).toEqual([false, expect.stringContaining('no_such_type')]);
  expectWrites(await rows()).toBe('5001');
  expect(await lab.read('node-2', "psql -Atc 'SELECT datname FROM pg_database'")).not.toContain('quorate_load');
  await lab.green();
});
