import { expect, type Page } from '@playwright/test';
import type { WritingClient } from '../../shared/model/writing.ts';
import { expectAccessible } from './axe.ts';
import { cutsOf, withFaults } from './lab/links.ts';
import { lxdView } from './lab/lxd-views.ts';
import { healthy, nodeOn, openScreen, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

const arrowsFrom = (page: Page, node: string) => page.locator(`[data-link^="${node} →"]`);
const zone = (page: Page, name: string) => page.getByRole('group', { name: `Zone ${name}` });
const racks = () =>
  lxdView({ nodes: 6, kept: 'little', domains: ['rack-a', 'rack-a', 'rack-b', 'rack-b', 'rack-c', 'rack-c'] });

test('the arrows start at the leader of the chosen database, and a new leader moves no card', async ({ page }) => {
  const server = await openScreen(page);
  await expect(arrowsFrom(page, 'node-1')).toHaveCount(2);
  await expect(page.getByText('voting replica')).toHaveText(['voting replica, no lag']);
  const measureCards = () => Promise.all([1, 2, 3].map((number) => nodeOn(page, `node-${number}`).boundingBox()));
  const before = await measureCards();
  server.push(labView({ ...healthy, leaders: { nb: 2, sb: 3 } }));
  await expect(arrowsFrom(page, 'node-2')).toHaveCount(2);
  await page.getByRole('button', { name: /^OVN Southbound/ }).press('Enter');
  await expect(page.locator('.canvas .leading')).toHaveAccessibleName(/^OVN SB leader on node-3/);
  expect(await measureCards()).toEqual(before);
  await arrowsFrom(page, 'node-3').first().locator('.head').click();
  await expect(page.getByRole('complementary', { name: 'node-1' })).toBeVisible();
  server.push(labView({ ...healthy, fate: { 1: 'killed' }, leaders: { nb: 2, sb: 3 } }));
  await expect(page.getByRole('button', { name: /^Replication from/ })).toHaveText([/not replicating\s*node is down/]);
});

test('zones show their votes, the forecast for their loss, and a better placement', async ({ page }) => {
  await openView(page, racks());
  await expect(zone(page, 'rack-a')).toContainText(/2 replicas.*2 of 3 votes.*If rack-a fails, writes stop/s);
  await expect(zone(page, 'rack-c')).toContainText(/1 replica.*0 of 3 votes.*Can lose rack-c/s);
  await expect(page.locator('.canvas .needed')).toHaveAccessibleName('Zone rack-a');
  await expect(page.locator('.database-bar').getByText('move 1 vote from rack-a to rack-c')).toBeVisible();
  await expectAccessible(page, 'zones');
  await page.getByRole('button', { name: 'Show how' }).click();
  await expect(page.getByRole('heading', { name: 'Survive the loss of a zone' })).toBeInViewport();
  await page.keyboard.press('Escape');
});

test('a delay between two zones is shown once, and a divided zone on both sides', async ({ page }) => {
  const view = racks();
  const delays = ['node-1', 'node-2']
    .flatMap((a) =>
      ['node-3', 'node-4'].flatMap((b) => [
        { from: a, to: b },
        { from: b, to: a },
      ]),
    )
    .map((ends) => ({ ...ends, delayMs: 40, loss: 0 }));
  const server = await openView(page, withFaults(view, delays));
  await expect(page.getByRole('button', { name: 'rack-a ↔ rack-b: 40 ms' })).toBeVisible();
  await expect(nodeOn(page, 'node-1')).not.toHaveAccessibleName(/link/);
  server.push(withFaults(view, cutsOf(view, { shape: 'isolate', node: 'node-4' })));
  await expect(zone(page, 'rack-b')).toContainText(['1 of 2 nodes', '1 of 2 nodes']);
  await expect(zone(page, 'rack-a')).not.toContainText('fails');
});

test('the client of Keep writing is only connected while its writes are acknowledged', async ({ page }) => {
  const server = await openScreen(page);
  const counts = { acknowledged: 12, failed: 0, atRisk: 0, lost: 0 };
  const times = { startedAt: Date.now(), endedAt: null, lastPause: null, longestPause: null };
  const rest = { unchecked: 0, waitsFor: null, atRiskGroups: [], spans: [], problem: null };
  const unknown = { side: null, error: null, reads: null, staleSince: null, readError: null };
  const show = (writes: WritingClient['writes']) => {
    const clients = [{ node: 'node-3', server: 'node-1', writes, took: 4, intervalMs: 200, ...counts, ...unknown }];
    server.send('writing', { state: 'writing', clients, ...counts, ...times, ...rest });
  };
  const client = page.getByRole('group', { name: 'Client on node-3' });
  show('acknowledged');
  await expect(client).toHaveAccessibleName(/writes to node-1/);
  await expect(page.locator('.canvas .connection')).toHaveCount(1);
  show('failed');
  await expect(client).toContainText('writes fail');
  await expect(page.locator('.canvas .connection')).toHaveCount(0);
});
