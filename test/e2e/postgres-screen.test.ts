import { expect, type Page } from '@playwright/test';
import { LabPage } from './lab-page.ts';
import { test } from './layout/test.ts';
import { postgresPrimaryFacts, postgresServerFacts, postgresStandbyFacts } from '../fakes/products/postgres-servers.ts';
import type { EntityView } from '../../shared/model/entity.ts';
import { expectAccessible } from './axe.ts';
import { postgresView } from './lab/postgres-view.ts';
import { nodeOn, openView, typed, toggleLayer } from './lab/screen.ts';

const side = (page: Page) => page.getByRole('complementary');
const strip = (page: Page) => page.getByRole('region', { name: 'Quorum' });

test('a primary and its standbys have their own names, a timeline, and a lag in bytes and seconds', async ({
  page,
}) => {
  await openView(
    page,
    postgresView([
      postgresPrimaryFacts('node-1', [2, 3], { timeline: 2 }),
      postgresStandbyFacts('node-2', 1),
      postgresStandbyFacts('node-3', 1),
    ]),
  );
  await expect(page.getByRole('heading', { name: 'Can lose only node-2 or node-3' })).toBeVisible();
  await expect(strip(page)).toContainText('1 primary, 2 standbys · promotion by hand');
  await expect(strip(page)).toContainText('node-1 is the primary');
  await expect(nodeOn(page, 'node-2')).toContainText('standby');
  await new LabPage(page).cell('PostgreSQL').click();
  await expect(side(page)).toContainText('from node-1, 200 bytes, 0.5 s behind');
  await expect(side(page)).toContainText('timeline 2');
  await expect(side(page)).not.toContainText(/row by row|\bterm\b/);
  await expectAccessible(page, 'a primary with standbys');
});

const links = (page: Page) => page.getByRole('group', { name: 'Replication links' }).getByRole('button');
const link = (page: Page, from: number, to: number) =>
  page.getByRole('button', { name: `Replication from node-${String(from)} to node-${String(to)}` });
const listed = (node: number, sync: string, bytes: number) => ({
  address: `172.28.0.1${String(node)}`,
  name: '',
  state: 'streaming',
  sync,
  bytes,
  seconds: 0.2,
  stages: { Sent: '0/5A3BB80', Replayed: '0/5A30000' },
});
const contents = {
  databases: [{ name: 'shop', owner: 'app' }],
  roles: [{ name: 'replicator', replication: true, superuser: false }],
};
const first = postgresServerFacts('node-1', {
  ...contents,
  synchronous: 'a',
  standbys: [listed(2, 'sync', 0), listed(3, 'async', 48_000)],
});
const copies = (receiver: string | null) => [
  postgresStandbyFacts('node-2', 1, { receiver, received: '0/5A3BB80' }),
  postgresStandbyFacts('node-3', 1, { receiver, received: '0/5A30000', standbys: [listed(4, 'async', 0)] }),
  postgresStandbyFacts('node-4', 3, { received: '0/5A30000', paused: true }),
];

test('a cascade is drawn with modes and lags, and mouse and keyboard select its links', async ({ page }) => {
  const server = await openView(page, postgresView([first, ...copies('streaming')]));
  await expect(links(page)).toHaveText([/^sync\s*no lag/, /^async\s*48 kB behind/, /^async\s*replay paused/]);
  await expect(page.locator('.arrow.synchronous')).toHaveCount(1);
  await expect(nodeOn(page, 'node-4')).toContainText(/timeline 1\s*0\/3000060/);
  await expect(page.getByRole('main')).not.toContainText('shop');
  await new LabPage(page).showRecipe();
  await side(page).getByRole('button', { name: 'shop' }).click();
  await expect(side(page)).toContainText(/Owner\s*app.*psql -l/s);

  await link(page, 1, 2).click();
  await expect(side(page)).toContainText('sync: commits wait for node-2');
  await page.keyboard.press('ArrowDown');
  await expect(link(page, 1, 3)).toBeFocused();
  await expect(side(page).getByRole('row', { name: /^Replayed/ })).toHaveText(/0\/5A30000\s*48 kB/);
  await expect(side(page)).toContainText('passes changes on to node-4');
  await expectAccessible(page, 'a selected replication link');
  await side(page)
    .getByRole('button', { name: /pg_stat_wal_receiver/ })
    .click();
  await expect.poll(() => typed(server).join('')).toContain('node-3: psql -xc "TABLE pg_stat_wal_receiver"');

  await toggleLayer(page, 'Management');
  await expect(links(page)).toHaveCount(3);
  expect(server.complaints).toEqual([]);
});

test('without their primary, links are down and the standbys are compared; a split has two sides', async ({ page }) => {
  const dead = { ...first, answers: false, node: { ...first.node, state: 'stopped' as const } };
  const server = await openView(page, postgresView([dead, ...copies(null)]));
  await expect(links(page)).toHaveText([/^down\s*was sync/, /^down\s*was async/, /^async\s*replay paused/]);
  await expect(nodeOn(page, 'node-2')).toContainText('most up to date');
  await expect(nodeOn(page, 'node-3')).toContainText('48 kB behind');
  await link(page, 1, 3).click();
  await expect(side(page)).toContainText('down: node-1 does not respond');
  await expect(side(page).getByRole('term')).toHaveText([
    'State',
    'Mode',
    'Among copies',
    'Timeline',
    'Replicates from',
  ]);

  const second = postgresPrimaryFacts('node-2', [3], { timeline: 2 });
  server.push(
    postgresView([
      postgresPrimaryFacts('node-1', [3, 4]),
      second,
      postgresStandbyFacts('node-3', 2, { timeline: 2 }),
      postgresStandbyFacts('node-4', 1),
    ]),
  );
  await expect(links(page)).toHaveCount(2);
  await expect(link(page, 2, 3)).toBeVisible();
  await expect(link(page, 1, 4)).toBeVisible();
  await expect(nodeOn(page, 'node-3')).toContainText('timeline 2');
});

test('hosts that share one database show what each of them owns, and that it has no standby', async ({ page }) => {
  const entity = (kind: string, name: string, node: string): EntityView => ({
    kind,
    name,
    state: null,
    pending: false,
    on: [{ node, state: null }],
    facts: [{ label: 'Really', value: 'a sparse file' }],
  });
  const all = [
    entity('pool', 'pool2', 'node-2'),
    entity('volume', 'data', 'node-2'),
    entity('disk', 'disk-1', 'node-1'),
  ];
  const entities = { source: 'openATTIC', observedAt: 1, answers: true, entities: all };
  const empty = postgresServerFacts('node-2', {}, { answers: false, absenceReason: 'none', report: null });
  const member = {
    source: 'openATTIC',
    observedAt: 1,
    answers: true,
    address: '',
    role: '',
    status: 'online',
  };
  const members = ['node-1', 'node-2'].map((name) => ({ ...member, name }));
  await openView(page, postgresView([postgresPrimaryFacts('node-1', []), empty], { entities, members }));
  await expect(strip(page)).toContainText('1 primary, no standby · no failover');
  await expect(nodeOn(page, 'node-1')).toHaveAccessibleName(/has 1 disk$/);
  await expect(nodeOn(page, 'node-2')).toHaveAccessibleName(/has 1 pool, 1 volume$/);
  await expect(page.getByRole('main')).toContainText(/pool2.*data/);
});
