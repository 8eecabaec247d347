import { afterAll, beforeAll, expect, it } from 'vitest';
import { appPsqlArgs, openPostgres, type PostgresLab } from './postgres-lab.ts';
import { expectRoles, expectWrites } from './expect-safe.ts';

/** Splits, switches and synchronous replication. */
const name = `rec-postgres-roles-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
}, 600_000);
afterAll(() => lab.open.close());

it('is split when the old primary comes back, which loses its own writes only by force', async () => {
  await lab.write('node-1', 'first');
  for (const node of ['node-2', 'node-3']) await lab.until(node, 'count(*) = 1 FROM notes');
  await lab.act('node-1', 'kill');
  await lab.action('promote', 'node-2');
  await lab.write('node-2', 'second');
  await lab.act('node-1', 'start');
  await lab.warned('database/split');
  await lab.write('node-1', 'only here');
  await expect(lab.open.runs.finish(name)).rejects.toMatchObject({ code: 'input/invalid' });
  expect((await lab.refused('rejoin', 'node-1')).message).toContain('1 committed transaction');
  await lab.action('rejoin', 'node-1', { force: true });
  await lab.healthy();
  expectWrites(await lab.rows('node-1')).toEqual(['first', 'second']);
});

it('can be switched over without losing a write, and rebuilt from a copy', async () => {
  await lab.write('node-2', 'third');
  await lab.action('promote', 'node-1');
  expectWrites(await lab.rows('node-1')).toEqual(['first', 'second', 'third']);
  await lab.action('rejoin', 'node-3', { how: 'copy' });
  expectRoles(await lab.roles(), { active: ['node-1'], follow: ['node-2', 'node-3'], state: 'quorum' });
});

it('knows the timeline of standbys whose primary is gone before their next checkpoint', async () => {
  await lab.action('promote', 'node-2');
  await lab.write('node-2', 'fourth');
  for (const node of ['node-1', 'node-3']) await lab.until(node, "count(*) = 1 FROM notes WHERE note = 'fourth'");
  const timelines = async () => (await lab.inspect()).databases[0]?.replicas.map(({ term }) => term);
  const [, newest] = (await timelines()) ?? [];
  await lab.service('node-2', 'stop');
  await lab.warning('database/no-active');
  const [first, , third] = (await timelines()) ?? [];
  expect([first, third]).toEqual([newest, newest]);
  await lab.service('node-2', 'start');
  await lab.healthy();
  await lab.action('promote', 'node-1');
});

it('waits for a standby with synchronous replication, so it cannot lose the last one', async () => {
  await lab.action('synchronous');
  await lab.act('node-3', 'kill');
  await lab.waitFor(({ databases }) =>
    databases[0]?.commitsNeed?.join() === 'node-2' ? null : 'node-2 is not needed',
  );
  expect(await lab.headline()).toBe('Cannot lose another node');
  await lab.act('node-2', 'kill');
  await lab.waitFor(({ databases }) => (databases[0]?.outage === undefined ? 'commits still work' : null));
  const waits = await lab.open.exec(
    'node-1',
    'timeout',
    '2',
    'psql',
    ...appPsqlArgs,
    "INSERT INTO notes VALUES ('waits')",
  );
  expect(waits.exitCode).not.toBe(0);
  await lab.act('node-2', 'start');
  await lab.act('node-3', 'start');
  await lab.healthy();
  await lab.action('synchronous', undefined, { on: false });
});

it('keeps its roles when all nodes are stopped and started; adds and removes a standby', async () => {
  await lab.all('stop');
  expect((await lab.open.labs.requireResources(name)).nodes.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0]);
  await lab.all('start');
  await lab.healthy();
  await lab.open.done(lab.open.runs.addMember(name));
  expectWrites(await lab.rows('node-4')).toContain('third');
  await lab.open.done(lab.open.runs.removeMember(name, 'node-2', false));
  await lab.open.done(lab.open.runs.finish(name));
  expectRoles(await lab.roles(), { active: ['node-1'], follow: ['node-3', 'node-4'], state: 'quorum' });
});

it.each(['process', 'cut'] as const)(
  'loses no acknowledged write in a drill (%s) if replication is synchronous, and the old primary follows',
  async (fault) => {
    await lab.action('synchronous');
    const { runId } = await lab.open.trials.startDrill(name, { fault, target: 'leader', restore: true, limit: 60 });
    const { drill } = await lab.open.done(Promise.resolve({ runId }));
    expectWrites(drill?.writes.lost ?? []).toEqual([]);
    expect(drill).toMatchObject({ outcome: 'recovered', left: null, restored: true, writes: { lost: [] } });
    await lab.healthy();
    const [active = ''] = (await lab.roles()).active;
    expect(await lab.on(active, 'psql', ...appPsqlArgs, '\\dt')).not.toContain('canary');
  },
);
