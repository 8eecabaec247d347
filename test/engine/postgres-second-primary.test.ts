import { afterAll, beforeAll, expect, it } from 'vitest';
import { failureOf } from './failure-of.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';

const name = `rec-postgres-second-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
}, 600_000);
afterAll(() => lab.open.close());

it('an unlogged table of a second primary keeps it from being erased', async () => {
  await lab.flow('promote', 'node-3', { others: false });
  await lab.sql('node-3', 'CREATE UNLOGGED TABLE cache AS SELECT 1');
  const loss = 'node-3 has the only copy of the unlogged table postgres.cache.';
  expect((await lab.refused('rejoin', 'node-3')).message).toContain(loss);
  const removal = await failureOf(lab.open, lab.open.runs.removeMember(name, 'node-3', false));
  expect(removal.message).toContain(loss);
  await lab.flow('rejoin', 'node-3', { force: true });
});

it('a promotion compares that rewound node, and does not wait for it while its replay is paused', async () => {
  await lab.flow('replay', 'node-3', { paused: true });
  const { steps } = await lab.flow('promote', 'node-2');
  expect(steps.at(-1)?.note).toContain('node-3 follows when its replay is resumed.');
  await lab.flow('replay', 'node-3', { paused: false });
  await lab.write('node-2', 'resumed');
  await lab.until('node-3', "count(*) > 0 FROM notes WHERE note = 'resumed'");
});
