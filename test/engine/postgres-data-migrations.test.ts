import { expect, test } from 'vitest';
import { setUpPostgresDataLab } from './postgres-data-lab.ts';

/**
 * `quorate data load` applies a folder of migrations as the tool that has written it would. The conventions of each
 * tool are tested without a lab, in `test/recipes/postgres-migrations.test.ts`.
 */
const lab = setUpPostgresDataLab('migrations', 'postgres', '--nodes', '1');
const long = { timeout: 120_000 };

const create = "CREATE TABLE public.steps AS SELECT 'a' AS done;\n";
const append = (step: string) => `UPDATE steps SET done = done || '${step}';\n`;
const undo = append('!');
const goose = (up: string) => `-- +goose Up\n${up}-- +goose Down\n${undo}`;
const readSteps = () => lab.sql('SELECT done FROM steps');

async function writeFolder(folder: string, files: Readonly<Record<string, string>>): Promise<string> {
  for (const [name, content] of Object.entries(files)) await lab.write(`${folder}/${name}`, content);
  return lab.path(folder);
}

test('skips the way down, records the versions, and with --add applies only new migrations', long, async () => {
  const folder = await writeFolder('goose', { '1_a.sql': goose(create), '9_b.sql': goose(append('b')) });
  expect((await lab.load(folder)).notes).toContainEqual(expect.stringContaining('convention of goose'));
  await lab.write('goose/10_c.sql', goose(append('c')));
  await lab.load(folder, '--add');
  expect(await readSteps()).toBe('abc');
  expect(await lab.asClient('SELECT array_agg(version_id ORDER BY id) FROM goose_db_version')).toBe('{0,1,9,10}');
  expect(await lab.attempt(folder, '--add')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('already has all its migrations'),
  });
});

test("follows the tool's order for files that a shell has listed", long, async () => {
  const files = {
    'R__d.sql': append('d'),
    'U2__b.sql': undo,
    'V10__c.sql': append('c'),
    'V1__a.sql': create,
    'V2__b.sql': `${append('b')}CREATE TABLE own AS SELECT '\${flyway:defaultSchema}' AS name;`,
    'flyway.conf': 'flyway.schemas=shop',
  };
  const folder = await writeFolder('flyway', files);
  await lab.load(...Object.keys(files).map((name) => `${folder}/${name}`));
  expect([await readSteps(), await lab.sql('TABLE shop.own')]).toEqual(['abcd', 'shop']);
});

test('applies each migration in a transaction if it can be, and all through one session', long, async () => {
  const folder = await writeFolder('session', {
    '1_a.up.sql': `${create}CREATE SCHEMA shop; CREATE TYPE mood AS ENUM (); SET search_path = shop, public;`,
    '2_b.up.sql': `CREATE TEMP TABLE next ON COMMIT DROP AS SELECT 'b' AS step; LOCK steps;
      UPDATE steps SET done = done || step FROM next; SET LOCAL search_path = public`,
    '2_b.down.sql': undo,
    '3_c.up.sql': "VACUUM steps; ALTER TYPE mood ADD VALUE 'ok'; CREATE TABLE moods AS SELECT 'ok'::mood",
    '4_empty.up.sql': '',
  });
  expect((await lab.load(folder)).errors).toEqual([]);
  expect([await readSteps(), await lab.sql('TABLE shop.moods')]).toEqual(['ab', 'ok']);
});

test("fills Drizzle's version table so that the client can migrate on", long, async () => {
  const folder = await writeFolder('drizzle', {
    '0000_a.sql': `${create.replace(';', '')}--> statement-breakpoint\n${append('b')}`,
    'meta/_journal.json': JSON.stringify({ entries: [{ tag: '0000_a', when: 1700 }] }),
  });
  await lab.load(folder);
  const table = 'drizzle.__drizzle_migrations';
  await lab.asClient(`CREATE TABLE IF NOT EXISTS ${table} ()`);
  expect([await readSteps(), await lab.asClient(`SELECT created_at FROM ${table}`)]).toEqual(['ab', '1700']);
});

test.for([
  [
    '1_a.sql:5: column "absent"',
    { '1_a.sql': `-- +goose Down\n${undo}-- +goose Up\n${create}CREATE INDEX ON steps (absent);\n` },
  ],
  ['V2__b.sql:1: ${step} is a placeholder', { 'V1__a.sql': create, 'V2__b.sql': append('${step}') }],
  ['its migrations are programs', { '1_a.rb': 'class A; end', '2_b.rb': 'class B; end' }],
] as const)('refuses a folder, and names the cause: %s', long, async ([cause, files]) => {
  const { exitCode, stderr } = await lab.attempt(await writeFolder(cause.replace(/\W/g, ''), files));
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(cause)]);
});
