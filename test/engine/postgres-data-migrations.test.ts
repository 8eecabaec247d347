import { expect, test } from 'vitest';
import { setUpPostgresDataLab } from './postgres-data-lab.ts';

/** `quorate data load` applies a folder of migrations as the tool that has written it would. */
const lab = setUpPostgresDataLab('migrations', 'postgres', '--nodes', '1');
const long = { timeout: 120_000 };

const create = "CREATE TABLE steps AS SELECT 'a' AS done;\n";
const append = (step: string) => `UPDATE steps SET done = done || '${step}';\n`;
const undo = append('!');

async function writeFolder(folder: string, files: Readonly<Record<string, string | Buffer>>): Promise<string> {
  for (const [name, content] of Object.entries(files)) await lab.write(`${folder}/${name}`, content);
  return lab.path(folder);
}

async function expectLoaded(paths: readonly string[], done: string, tools: readonly string[]): Promise<void> {
  const { exitCode, stdout, stderr } = await lab.attempt(...paths);
  expect(exitCode, stderr).toBe(0);
  expect(await lab.sql('SELECT done FROM steps')).toMatch(new RegExp(`^${done}\\s*$`));
  for (const tool of tools) expect(stdout + stderr).toContain(tool);
}

test('skips the sections that undo a migration', long, async () => {
  const folder = await writeFolder('sections', {
    '1_goose.sql': `-- +goose Up\n${create}-- +goose Down\nDROP TABLE steps;\n`,
    '2_reversed.sql': `-- +migrate Down\n${undo}-- +migrate Up notransaction\n${append('b')}`,
    '3_windows.sql': `\uFEFF-- migrate:up\n${append('c')}-- migrate:down\n${undo}`.replaceAll('\n', '\r\n'),
    '4_utf16.sql': Buffer.from(`\uFEFF-- Up Migration\n${append('d')}-- Down Migration\n${undo}`, 'utf16le'),
    '5.sql': `# --- !Ups\n${append('e')}# --- !Downs\n${undo}`,
    '6_mybatis.sql': `${append('f')}-- //@UNDO\n${undo}`,
    '7_tern.sql': `${append('g')}---- create above / drop below ----\n${undo}`,
    '10_prose.sql': `-- Down migration is not needed here.\n${append('h')}`,
  });
  const tools = ['goose', 'sql-migrate', 'dbmate', 'node-pg-migrate', 'Play', 'MyBatis', 'tern'];
  await expectLoaded([folder], 'abcdefgh', tools);
});

test('skips the files that undo a migration, also if a shell has listed them', long, async () => {
  const folder = await writeFolder('files', {
    '1_a.up.sql': create,
    '1_a.down.sql': undo,
    '2_b/up.sql': append('b'),
    '2_b/down.sql': undo,
    '3.do.c.sql': append('c'),
    '3.undo.c.sql': undo,
    '4.d.sql': append('d'),
    '4.d.rollback.sql': undo,
    '5-e-up.sql': append('e'),
    '5-e-down.sql': undo,
    '6-drill-down.sql': append('f'),
  });
  await expectLoaded([folder], 'abcdef', ['golang-migrate', 'Diesel', 'Postgrator', 'yoyo', 'db-migrate']);
  await expectLoaded([`${folder}/1_a.down.sql`, `${folder}/1_a.up.sql`], 'a', ['golang-migrate']);
});

test("follows Flyway's order", long, async () => {
  const folder = await writeFolder('flyway', {
    'V1__a.sql': create,
    'V1.1__b.sql': append('b'),
    'z/V1_2__c.sql': append('c'),
    'V1.10__d.sql': append('d'),
    'U1.1__b.sql': undo,
    'R__create_views.sql': append('e'),
    'afterMigrate.sql': append('f'),
  });
  await expectLoaded([folder], 'abcdef', ['Flyway']);
});

test.for([
  ['same version', { 'V1__a.sql': create, 'V1.0__b.sql': undo }],
  ['is a baseline of Flyway', { 'V1__a.sql': create, 'B1__a.sql': create }],
  ['project of Sqitch', { 'sqitch.plan': 'a\n', 'deploy/a.sql': create, 'revert/a.sql': undo }],
  ['1_a.sql:5', { '1_a.sql': `-- +goose Down\n${undo}-- +goose Up\n${create}INSERT INTO absent VALUES (1);\n` }],
] as const)('refuses a folder, and names the cause: %s', long, async ([cause, files]) => {
  const { exitCode, stderr } = await lab.attempt(await writeFolder(cause.replace(/\W/g, ''), files));
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(cause)]);
});
