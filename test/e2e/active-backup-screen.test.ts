import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import { activeBackup, type SyncCondition } from '../fakes/shared/replicas.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const side = (page: Page) => page.getByRole('complementary');
const strip = (page: Page) => page.getByRole('region', { name: 'Quorum' });

/** A lab of active-backup whose two databases are both in this state. */
function view(conditions: readonly SyncCondition[], source = 1, facts: Partial<LabView> = {}): LabView {
  const base = labView({ ...healthy, nodes: conditions.length });
  const at = base.at;
  const of = (id: string, short: string, title: string): DatabaseView => {
    const one = activeBackup(conditions, source, { id, short, title });
    return { ...one, replicas: one.replicas.map((replica) => ({ ...replica, observedAt: at })) };
  };
  const databases = [of('nb', 'OVN NB', 'OVN Northbound'), of('sb', 'OVN SB', 'OVN Southbound')];
  return { ...base, recipeTitle: 'OVN active-backup', members: [], tunnels: [], databases, warnings: [], ...facts };
}

test('a healthy lab shows no vote meter, and that it can only lose backups', async ({ page }) => {
  await openView(page, view(['active', 'backup', 'backup']));
  await expect(page.getByRole('heading', { name: 'Can lose only node-2 or node-3' })).toBeVisible();
  await expect(strip(page)).toContainText('node-1 is active · promotion by hand');
  await expect(strip(page)).toContainText('1 active, 2 backups · promotion by hand');
  await expect(strip(page).locator('.meter')).toHaveCount(0);
  await expect(nodeOn(page, 'node-1').locator('.role.lead')).toHaveCount(2);
  await expect(page.locator('.canvas .link')).toHaveText([/async\s*no lag/, /async\s*no lag/]);
  await page.getByRole('button', { name: /OVN Northbound/ }).click();
  await expect(side(page)).toContainText('from node-1, 0 rows behind');
});

test('a backup of a dead server is shown as not in sync everywhere', async ({ page }) => {
  await openView(page, view(['dead', 'backup', 'backup']));
  await expect(page.getByRole('heading', { name: 'OVN NB and OVN SB have no active copy' })).toBeVisible();
  await expect(nodeOn(page, 'node-2').locator('.role.warn')).toHaveCount(2);
  await expect(nodeOn(page, 'node-2')).toContainText('not in sync');
  await expect(page.locator('.canvas .link')).toHaveText([/down\s*was async/, /down\s*was async/]);
  await page.getByRole('button', { name: /OVN Northbound/ }).click();
  await expect(side(page)).toContainText('not in sync: node-1 does not respond');
  await expect(side(page)).not.toContainText('0 rows behind');
});

test('two active servers are shown as a split, in the headline and on both cards', async ({ page }) => {
  const message =
    'OVN NB is split: node-1 and node-2 are active and both accept writes. Only on node-1: 1 row: Logical_Switch a.';
  const warnings = [
    { code: 'database/split' as const, message, fix: 'Let one of them follow the other.', database: 'nb' },
  ];
  await openView(page, view(['active', 'active', 'backup'], 1, { warnings }));
  await expect(page.getByRole('heading', { name: 'OVN NB and OVN SB are split' })).toBeVisible();
  await expect(strip(page)).toContainText('node-1 and node-2 both accept writes');
  for (const node of ['node-1', 'node-2']) await expect(nodeOn(page, node).locator('.role.warn')).toHaveCount(2);
  await expect(nodeOn(page, 'node-3').locator('.role.warn')).toHaveCount(0);
  await expect(page.getByRole('region', { name: 'Incident' })).toContainText(
    'Only on node-1: 1 row: Logical_Switch a.',
  );
});
