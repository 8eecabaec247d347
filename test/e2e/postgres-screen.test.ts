import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { primary, server, standby } from '../fakes/products/postgres-servers.ts';
import type { EntityView } from '../../shared/model/lab.ts';
import { expectAccessible } from './axe.ts';
import { postgresView } from './lab/postgres-view.ts';
import { nodeOn, openView } from './lab/screen.ts';

const side = (page: Page) => page.getByRole('complementary');
const strip = (page: Page) => page.getByRole('region', { name: 'Quorum' });

test('a primary and its standbys have their own names, a timeline, and a lag in bytes and seconds', async ({
  page,
}) => {
  await openView(
    page,
    postgresView([primary('node-1', [2, 3], { timeline: 2 }), standby('node-2', 1), standby('node-3', 1)]),
  );
  await expect(page.getByRole('heading', { name: 'Can lose only node-2 or node-3' })).toBeVisible();
  await expect(strip(page)).toContainText('1 primary, 2 standbys · promotion by hand');
  await expect(strip(page)).toContainText('node-1 is the primary');
  await expect(nodeOn(page, 'node-2')).toContainText('standby');
  await page
    .getByRole('button', { name: /^PostgreSQL/ })
    .first()
    .click();
  await expect(side(page)).toContainText('from node-1, 200 bytes, 0.5 s behind');
  await expect(side(page)).toContainText('timeline 2');
  await expect(side(page)).not.toContainText(/row by row|\bterm\b/);
  await expectAccessible(page, 'a primary with standbys');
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
  const empty = server('node-2', {}, { answers: false, absence: 'none', report: null });
  const member = {
    source: 'openATTIC',
    observedAt: 1,
    answers: true,
    address: '',
    role: '',
    status: 'online',
  };
  const members = ['node-1', 'node-2'].map((name) => ({ ...member, name }));
  await openView(page, postgresView([primary('node-1', []), empty], { entities, members }));
  await expect(strip(page)).toContainText('1 primary, no standby · can lose 0');
  await expect(nodeOn(page, 'node-1')).toHaveAccessibleName(/has 1 disk$/);
  await expect(nodeOn(page, 'node-2')).toHaveAccessibleName(/has 1 pool, 1 volume$/);
  await expect(page.getByRole('main')).toContainText(/pool2.*data/);
});
