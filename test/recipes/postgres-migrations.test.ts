import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';

/** These tests run the part of PostgreSQL's loader that chooses, orders and rewrites files, which needs no server. */
const canRun = process.platform === 'linux' && spawnSync('perl', ['-MJSON::PP', '-e', '1']).status === 0;
const programs = join(import.meta.dirname, '../../resources/recipes/patroni/data');

/** Prints what the server would get. The files are the test's own, so they are read outside of the sandbox. */
const printInputs = `require $_ for "$ENV{programs}/pg-data-migration-tools.pl", glob "$ENV{programs}/*.pl";
*Sandbox::enter = *Operation::require_free_disk = sub { };
Operation::begin('app');
for my $input (Inputs::find(@ARGV)) {
  print "problem $_->{message}\\n" for @{ $input->{problems} // [] };
  print "autocommit $input->{name}\\n" if $input->{tool} && !$input->{in_transaction};
  print map { "sql $_\\n" } split /\\n/, Process::text_of(Operation::open_file('<', $input->{path}));
}`;

type Files = Readonly<Record<string, string | Buffer>>;

/** Reads a folder, or with `isListed` its entries, as a shell's `*` names them. `steps` are the letters that run. */
function read(files: Files, isListed = false) {
  const work = mkdtempSync(join(tmpdir(), 'quorate-migrations-'));
  onTestFinished(() => rmSync(work, { recursive: true }));
  const folder = join(work, 'files');
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  const paths = isListed
    ? readdirSync(folder)
        .toSorted()
        .map((name) => join(folder, name))
    : [folder];
  const env = { ...process.env, programs, work };
  const { stdout, stderr } = spawnSync('perl', ['-e', printInputs, ...paths], { env, encoding: 'utf8' });
  const linesOf = (kind: string) =>
    stdout.split('\n').flatMap((line) => (line.startsWith(`${kind} `) ? [line.slice(kind.length + 1)] : []));
  const sql = linesOf('sql').join('\n');
  const steps = [...sql.matchAll(/^CALL (\S+?)\(\)/gm)].map(([, name]) => name).join('');
  return { steps, sql, stderr, linesOf };
}

const step = (name: string) => `CALL ${name}();\n`;
const [a, b, c, d] = [step('a'), step('b'), step('c'), step('d')];
const never = step('!');
const formatted = (body: string) => `--liquibase formatted sql\n--changeset me:1\n${body}--rollback ${never}`;
const dbmate = (up: string) => `-- migrate:up\n${up}-- migrate:down\n${never}`;
const goose = (up: string) => `-- +goose Up\n${up}-- +goose Down\n${never}`;

/** In each folder, the tool applies a, b and c. */
const folders: readonly (readonly [string, Files])[] = [
  [
    'goose',
    {
      '1_a.sql': goose(a),
      '9_b.sql': `-- +goose Down\n${never}-- +goose Up\n${b}`,
      '10_c.sql': goose(c),
      'embed.go': 'package m',
    },
  ],
  [
    'goose',
    {
      '1_a.sql': goose(`--\n-- PostgreSQL database dump\n--\n${a}`),
      '2_b.sql.gz': gzipSync(goose(b)),
      '3_c.sql': goose(c),
    },
  ],
  ['dbmate', { '1_a.sql': `\uFEFF${dbmate(a)}`.replaceAll('\n', '\r\n'), '20_b.sql': dbmate(b), '9_c.sql': dbmate(c) }],
  [
    'sql-migrate',
    {
      '9_a.sql': `-- +migrate Up\n${a}`,
      '10.0-b.sql': `-- +migrate Up\n${b}`,
      '10.1-c.sql': `-- +migrate Up\n${c}-- +migrate Down\n${never}`,
    },
  ],
  [
    'node-pg-migrate',
    {
      '1_a.sql': Buffer.from(`\uFEFF-- Up Migration\n${a}-- Down Migration\n${never}`, 'utf16le'),
      '2_b.sql': b,
      '3_c.sql': `-- Down migration is not needed.\n${c}`,
    },
  ],
  ['Play', { '1.sql': `# --- !Ups\n${a}# --- !Downs\n${never}`, '2.sql': `-- !Ups\n${b}`, '10.sql': `-- !Ups\n${c}` }],
  ['tern', { '1_a.sql': `${a}---- create above / drop below ----\n${never}`, '2_b.sql': b, '10_c.sql': c }],
  [
    'MyBatis',
    {
      'scripts/1_a.sql': `${a}-- //@UNDO\n${never}`,
      'scripts/2_b.sql': step('${second}') + c,
      'scripts/bootstrap.sql': never,
      'environments/development.properties': 'second=b\n',
    },
  ],
  [
    'golang-migrate',
    { '1_a.up.sql': a, '1_a.down.sql': never, '9_b.up.sql': b, '10_c.up.sql': c, '10_c.down.sql': never },
  ],
  ['Postgrator', { '1.do.a.sql': a, '1.undo.a.sql': never, '9.do.sql': b, '10.do.c.sql': c }],
  ['db-migrate', { '1-a-up.sql': a, '1-a-down.sql': never, '2-drill-down.sql': b + c }],
  [
    'yoyo',
    { '1.a.sql': a, '1.a.rollback.sql': never, '2.c.sql': `-- depends: 3.b\n${c}`, '3.b.sql': `-- depends: 1.a\n${b}` },
  ],
  [
    'Diesel',
    {
      '00000000000000_a/up.sql': a,
      '00000000000000_a/down.sql': never,
      '20200101000000_b/up.sql': b,
      '2020-02-01-000000_c/up.sql': c,
    },
  ],
  [
    'Hasura',
    {
      'default/1600000000000_a/up.sql': a + b,
      'default/1600000000000_a/down.sql': never,
      'default/1600000000001_c/up.sql': c,
    },
  ],
  [
    'Prisma',
    {
      '0_a/migration.sql': a,
      '20_b/migration.sql': b,
      '3_c/migration.sql': c,
      'migration_lock.toml': 'provider = "postgresql"',
    },
  ],
  [
    'graphile-migrate',
    { 'committed/000001.sql': `--! Previous: -\n${a}${b}`, 'committed/000002.sql': `--! Previous: sha1:0\n${c}` },
  ],
  [
    'Drizzle',
    {
      '0000_a.sql': a,
      '0001_c.sql': c,
      '0001_dropped.sql': never,
      '0002_b.sql': b,
      'meta/_journal.json': JSON.stringify({
        entries: ['0000_a', '0002_b', '0001_c'].map((tag, when) => ({ tag, when })),
      }),
    },
  ],
  [
    'Atlas',
    {
      '1.sql': never,
      '2.sql': `-- atlas:checkpoint\n${a}`,
      '3.sql': `-- atlas:txtar\n-- checks.sql --\n${never}-- migration.sql --\n${b}-- down.sql --\n${never}`,
      '4.sql': c,
      'atlas.sum': 'h1:',
    },
  ],
  [
    'Supabase',
    { 'config.toml': 'project_id = "shop"', 'migrations/1_a.sql': a, 'migrations/2_b.sql': b, 'seed.sql': c },
  ],
  [
    'Sqitch',
    {
      'sqitch.plan': '%project=shop\n\nz 2020 # first\n@v1 2020\nm [z] 2020\nz [z@v1] 2020\n',
      'deploy/z@v1.sql': a,
      'deploy/m.sql': b,
      'deploy/z.sql': c,
      'revert/z.sql': never,
      'verify/z.sql': never,
    },
  ],
  [
    'Liquibase',
    {
      '1.sql': formatted(a),
      '2.sql': formatted(
        `${b}--changeset me:2 dbms:h2,mysql\n${never}--changeset me:3 ignore:true\n${never}--changeset me:4 dbms:!h2\n${c}`,
      ),
    },
  ],
  [
    'Liquibase',
    {
      'root.xml':
        '<databaseChangeLog><include file="db/log/z.sql"/><!-- <include file="old.sql"/> --><include file="more.yaml"/></databaseChangeLog>',
      'z.sql': formatted(a),
      'old.sql': formatted(never),
      'more.yaml': 'databaseChangeLog:\n- includeAll:\n    path: all/\n',
      'all/10.sql': b,
      'all/9.sql': formatted(c),
    },
  ],
  [
    'Flyway',
    {
      'V1_2__a.sql': a,
      'V1.10__b.sql': b,
      'U1.10__b.sql': never,
      'R__c.sql': c,
      'afterMigrateError.sql': never,
      'beforeClean.sql': never,
    },
  ],
  [
    'Flyway',
    {
      'V1__old.sql': never,
      'B1__old.sql': never,
      'V2__old.sql': never,
      'B2__a.sql': a,
      'V10__c.sql': c,
      'sub/V3__b.sql': b,
    },
  ],
  [
    'Flyway',
    { 'V1__a.sql': a + step('${second}'), 'afterMigrate__c.sql': c, 'flyway.conf': 'flyway.placeholders.second=b\n' },
  ],
];

describe.skipIf(!canRun)('migrations', () => {
  test.for(folders)('of %s run only upwards and in its order, also if a shell lists them (%#)', ([tool, files]) => {
    for (const isListed of [false, true]) {
      const { steps, stderr, linesOf } = read(files, isListed);
      expect([steps, stderr, linesOf('problem')]).toEqual(['abc', '', []]);
      expect(linesOf('note')).toContainEqual(expect.stringContaining(`convention of ${tool}`));
    }
  });

  test("run between Flyway's callbacks", () => {
    const callbacks = {
      'beforeEachMigrate.sql': step('<'),
      'afterEachMigrate.sql': step('>'),
      'afterVersioned.sql': step('|'),
    };
    expect(
      read({ 'V1__a.sql': a, 'R__b.sql': b, 'beforeMigrate.sql': c, 'afterMigrate.sql': d, ...callbacks }).steps,
    ).toBe('c<a>|<b>d');
  });

  test('leave out the other scripts of their folder, unless the user names them', () => {
    const files = { 'migrations/1_a.sql': dbmate(a), 'migrations/2_b.sql': dbmate(b), 'seed.sql': c };
    const { steps, linesOf } = read(files);
    expect([steps, linesOf('left-out')]).toEqual([
      'ab',
      [expect.stringMatching(/^seed.sql: They are no migrations of dbmate/)],
    ]);
    expect(read(files, true).steps).toBe('abc');
  });

  test('are not seen in plain scripts, which keep their order', () => {
    const files = { 'schema.sql': a, '2_drill-down.sql': b, '10_more.sql': c, 'data.sql': d, '1_tool.py': 'pass' };
    const { steps, linesOf } = read(files);
    expect([steps, linesOf('note')]).toEqual(['abcd', [expect.stringContaining('in this order')]]);
  });

  test('end their statements where the tool does', () => {
    expect(read({ '1.sql': formatted('A\n--changeset me:2 endDelimiter:/\nB\n/\nC\n') }).sql).toMatch(/A\n;\nB\n;\nC/);
    expect(read({ '1.sql': goose('-- +goose StatementBegin\nA\n-- +goose StatementEnd\nB;\n') }).sql).toContain(
      'A\n;\nB',
    );
    expect(read({ '1.sql': "-- !Ups\nSELECT ';;';\n" }).sql).toContain("SELECT ';';");
  });

  test('run in a transaction, unless they say or need otherwise', () => {
    const files = {
      '1.sql': goose(a),
      '2.sql': `-- +goose NO TRANSACTION\n${goose(b)}`,
      '3.sql': goose('CREATE INDEX CONCURRENTLY ON t (v);\n'),
    };
    expect(read(files).linesOf('autocommit')).toEqual(['2.sql', '3.sql']);
  });

  test('say whether the version table is filled', () => {
    expect(read({ '007_a.sql': dbmate(a) }).sql).toContain(
      "INSERT INTO public.schema_migrations (version) VALUES ('007')",
    );
    expect(read({ 'V1__a.sql': a, 'V2__b.sql': b }).linesOf('note')).toContainEqual(
      expect.stringContaining('not recorded in the version table of Flyway'),
    );
  });

  test.for<readonly [string, Files]>([
    ['${owner} is a placeholder of Flyway', { 'V1__a.sql': "SELECT '${owner}';\n", 'V2__b.sql': b }],
    [
      '{{.prefix}} is a placeholder of tern',
      { '1.sql': "SELECT '{{.prefix}}';\n---- create above / drop below ----\n" },
    ],
    ['${ROLE} is a placeholder of goose', { '1.sql': `-- +goose ENVSUB ON\n${goose("SELECT '${ROLE}';\n")}` }],
    ['is a program, which only goose can run', { '1_a.sql': goose(a), '2_b.go': 'package m' }],
    ['is a program, which only Flyway can run', { 'V1__a.sql': a, 'java/V2__b.java': 'class V2__b {}' }],
    ['stands before the section', { '1.sql': a + dbmate(b) }],
    ['Liquibase may skip what follows', { '1.sql': formatted(`--preconditions onFail:MARK_RAN\n${a}`) }],
    ['does not reach the migrations', { 'V1__a.sql': a, 'beforeEachMigrate.sql': 'SET ROLE owner;\n' }],
    ['does not know this comment', { '1_a.sql': `-- +goose Up\n${a}-- +goose Dwon\n${never}` }],
    ['does not know this comment', { '1_a.sql': `-- +goose Up\n${a}-- goose Down\n${never}` }],
    ['does not know this comment', { '1_a.sql': `-- migrate:up\n${a}-- migrate: down\n${never}` }],
    ['does not know this comment', { '1_a.sql': `-- +migrate Up\n${a}-- +migrate Donw\n${never}` }],
    ['this file has none', { '1_a.sql': `-- +goose Up\n${a}`, '2_b.sql': b }],
  ])('report as a loss: %s', ([cause, files]) => {
    expect(read(files).linesOf('problem')).toEqual([expect.stringContaining(cause)]);
  });

  test.for<readonly [string, Files]>([
    ['Flyway with the same version', { 'V1__a.sql': a, 'V1.0__b.sql': b }],
    ['goose with the same version', { '1_a.sql': goose(a), '01_b.sql': goose(b) }],
    ['separate sets of migrations', { 'pg/1_a.up.sql': a, 'sqlite/1_a.up.sql': b }],
    ['names deploy/b.sql, which is not among', { 'sqitch.plan': 'a\nb\n', 'deploy/a.sql': a }],
    ['not a valid journal of Drizzle', { '0000_a.sql': a, 'meta/_journal.json': '{' }],
    ['whose changes are not SQL files', { 'root.yaml': 'databaseChangeLog:\n- changeSet:\n', 'a.sql': formatted(a) }],
    ['depends on a changelog', { '9.sql': formatted(a), '10.sql': formatted(b) }],
    ['yoyo that depends on a missing one', { '1.sql': `-- depends: 0\n${a}`, '1.rollback.sql': never }],
    ['down/1.sql may undo migrations', { 'up/1.sql': a, 'down/1.sql': never }],
    ['U2__b.sql may undo migrations', { 'V1__a.sql': a, 'U2__b.sql': b }],
    ['1_a_rollback.sql may undo migrations', { '1_a.sql': a, '1_a_rollback.sql': never }],
    ['seems to have a way up and a way down', { '1.sql': `-- +micrate Up\n${a}-- +micrate Down\n${never}` }],
    ['seems to have a way up and a way down', { '1.sql': `-- Up\n${a}-- Down\n${never}` }],
    ['are programs', { 'migrate/20200101000000_a.rb': 'class A; end' }],
    ['are programs', { 'env.py': 'pass', 'versions/ab12_a.py': 'pass' }],
    ['are programs', { '20200101_a.js': 'exports.up = 1', '20200102_b.ts': 'export {}' }],
  ])('are refused: %s (%#)', ([cause, files]) => {
    const { steps, stderr } = read(files);
    expect([steps, stderr]).toEqual(['', expect.stringContaining(cause)]);
  });
});
