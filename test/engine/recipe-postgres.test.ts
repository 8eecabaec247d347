import { afterAll, beforeAll, expect, it } from 'vitest';
import { listHostSubnets, overlapsAnySubnet } from '../../electron/engines/subnets.ts';
import { openPostgres, type PostgresLab } from './postgres-lab.ts';
import { expectLogs } from './expect-logs.ts';
import { expectReleasedKeys } from './expect-released-keys.ts';
import { expectRoles, expectWrites } from './expect-safe.ts';

/** A primary and its standbys: the deploy, a promotion, and the end. */
const name = `rec-postgres-${process.pid}`;
let lab: PostgresLab;

beforeAll(async () => {
  lab = await openPostgres(name);
}, 600_000);
afterAll(() => lab.open.close());

it('is deployed with one click, and its commands show no password', async () => {
  const run = await lab.open.done(lab.open.runs.deploy({ recipe: 'postgres', name }));
  console.info(`postgres: ${(run.endedAt ?? 0) - run.startedAt} ms`);
  expect(run.made).toEqual({ containers: 3, networks: 1 });
  const view = await lab.inspect();
  expect(view).toMatchObject({ state: 'complete', warnings: [] });
  expectRoles(await lab.roles(), { active: ['node-1'], follow: ['node-2', 'node-3'], state: 'quorum' });
  const status = await lab.on('node-1', 'grep', '-E', 'CapEff|NoNewPrivs', '/proc/1/status');
  expect(status.replaceAll(/\s+/g, ' ')).toBe('CapEff: 00000000000000fb NoNewPrivs: 1');
  const passwords = await lab.on('node-1', 'cat', '/root/.pgpass');
  const [password = ''] = passwords.split(':').slice(-1);
  expect(password).toMatch(/^[0-9a-f]{32}$/);
  expect(JSON.stringify(run)).not.toContain(password);
});

it('is closed, and this machine has no address in its network', async () => {
  const { networks } = await lab.open.engine.list(name);
  expect(networks).toMatchObject([{ internal: true }]);
  const hostSubnets = (await listHostSubnets()).map(({ subnet }) => subnet);
  expect(networks.filter(({ subnet }) => overlapsAnySubnet(subnet, hostSubnets))).toEqual([]);
});

it('has all keys that the releases printed', () => expectReleasedKeys(lab.open));

it('has lines in its logs', () => expectLogs(lab.open));

it('lets root read the log of a standby', async () => {
  expect(await lab.on('node-2', 'cat', '/var/log/postgresql/postgresql-17-main.log')).toContain('standby');
});

it('replicates writes, and standbys refuse them', async () => {
  await lab.write('node-1', 'first');
  await lab.waitFor((view) => (view.databases[0]?.replicas[2]?.sync?.lag?.bytes === 0 ? null : 'node-3 lags'));
  expectWrites(await lab.rows('node-3')).toEqual(['first']);
  await expect(lab.write('node-2', 'refused')).rejects.toThrow('read-only transaction');
});

it('has no primary after a kill, until somebody promotes a standby', async () => {
  await lab.act('node-1', 'kill');
  await lab.warned('database/no-active');
  expect(await lab.headline()).toBe('PostgreSQL has no primary');
  const run = await lab.action('promote', 'node-2');
  expect(run.steps.at(-1)?.note).toMatch(/^node-2 is the primary on timeline 2\. node-1 does not respond/);
  await lab.write('node-2', 'second');
  expectRoles(await lab.roles(), { active: ['node-2'], follow: ['node-3'], state: 'quorum' });
});

it('leaves nothing when it is destroyed', async () => {
  const { receipt } = await lab.open.done(lab.open.runs.destroy(name));
  expect(receipt?.remained).toEqual([]);
});
