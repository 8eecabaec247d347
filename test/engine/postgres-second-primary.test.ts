import { afterAll, beforeAll, expect, it } from 'vitest';
import { postgresServerLog } from '../../electron/products/postgres/logs.ts';
import { queryWalState } from '../../electron/products/postgres/replicas/read-wal-state.ts';
import { hasOnlyAnalyzed } from '../../electron/products/postgres/user-data.ts';
import { createUnrecordedOperator } from '../../electron/core/steps/unrecorded-operator.ts';
import { expectRunFailure } from './failure-of.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';

const name = `rec-postgres-second-${process.pid}`;
/** A standby says `read-only connections`. */
const asPrimary = 'ready to accept connections';
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
}, 600_000);
afterAll(() => lab.open.close());

it('an unlogged table of a second primary keeps it from being erased', async () => {
  await lab.action('promote', 'node-3', { others: false });
  await lab.sql('node-3', 'CREATE UNLOGGED TABLE cache AS SELECT 1');
  const loss = 'node-3 has the only copy of the unlogged table postgres.cache.';
  expect((await lab.refused('rejoin', 'node-3')).message).toContain(loss);
  const removal = await expectRunFailure(lab.open, lab.open.runs.removeMember(name, 'node-3', false));
  expect(removal.message).toContain(loss);
  await lab.action('rejoin', 'node-3', { force: true });
});

it('a promotion compares that rewound node, and does not wait for it while its replay is paused', async () => {
  await lab.action('replay', 'node-3', { paused: true });
  const { steps } = await lab.action('promote', 'node-2');
  expect(steps.at(-1)?.note).toContain('node-3 follows when its replay is resumed.');
  await lab.action('replay', 'node-3', { paused: false });
  await lab.write('node-2', 'resumed');
  await lab.until('node-3', "count(*) > 0 FROM notes WHERE note = 'resumed'");
});

it.for([
  ['kill', 'node-2', 'node-1'],
  ['pause', 'node-1', 'node-2'],
] as const)(
  'after %s, the old primary comes back as a standby, and never accepts writes',
  async ([fault, old, successor]) => {
    const starts = async () =>
      (await lab.sql(old, `SELECT pg_read_file('${postgresServerLog.path}')`)).split(asPrimary).length;
    const before = await starts();
    await lab.action('promote', successor, { others: false });
    await lab.write(old, fault);
    await lab.act(old, fault);
    expect((await lab.refused('rejoin', old)).message).toContain(
      `${old} has 1 committed transaction that ${successor} lacks`,
    );
    await lab.until(old, `pg_is_in_recovery() AND count(*) = 1 FROM notes WHERE note = '${fault}'`);
    await lab.action('rejoin', old, { force: true });
    await lab.write(successor, `after ${fault}`);
    await lab.until(old, `count(*) > 0 FROM notes WHERE note = 'after ${fault}'`);
    expect(await starts()).toBe(before);
  },
);

it('a stopped second primary keeps a large unlogged table in a database of its own', async () => {
  await lab.action('promote', 'node-3', { others: false });
  await lab.sql('node-3', 'CREATE DATABASE own');
  const create = 'CREATE UNLOGGED TABLE big AS SELECT repeat(chr(97), 1500) FROM generate_series(1, 100000)';
  await lab.sql('node-3', `\\! psql own -c "${create}"`);
  await lab.act('node-3', 'stop');
  expect((await lab.refused('rejoin', 'node-3')).message).toContain('node-3 has the only copy of an unlogged table');
  await lab.action('rejoin', 'node-3', { force: true, how: 'copy' });
});

it('the same write on both sides is a loss, and a row of a test client is none', async () => {
  await lab.action('promote', 'node-3', { others: false });
  await lab.sql('node-3', 'CREATE TABLE quorate_canary AS SELECT 1');
  await lab.action('rejoin', 'node-3');
  await lab.action('promote', 'node-3', { others: false });
  for (const node of ['node-2', 'node-3']) await lab.write(node, 'twice');
  expect((await lab.refused('rejoin', 'node-3')).message).toMatch(/node-3 has \d committed transaction/);
});

it('tells the commits of ANALYZE from a write among them', async () => {
  const operator = createUnrecordedOperator(lab.open.engine, await lab.open.engine.list(name));
  const before = await queryWalState(operator, 'node-3');
  const isHarmlessAfter = async (statements: string) => {
    await lab.sql('node-3', statements);
    return hasOnlyAnalyzed(operator, before, await queryWalState(operator, 'node-3'));
  };
  expect(await isHarmlessAfter('ANALYZE')).toBe(true);
  expect(await isHarmlessAfter('ANALYZE pg_class; CREATE TABLE late AS SELECT 1')).toBe(false);
});
