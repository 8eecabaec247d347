import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { fileURLToPath } from 'node:url';
import { ScreenServer } from './lab/screen-server.ts';
import { record } from './lab/record.ts';
import { labView, type Shape } from './lab/views.ts';

/** Tests the lab's screen while the user moves back in time. The views come from this test, without an engine. */
const folder = process.env['QUORATE_PAGE'] ?? fileURLToPath(new URL('../../dist/renderer', import.meta.url));
const now: Shape = { nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 }, terms: { cluster: 2, nb: 3, sb: 2 } };
const then: Shape = {
  ...now,
  fate: { 3: 'killed' },
  leaders: { cluster: 2, nb: 2, sb: 2 },
  terms: { cluster: 2, nb: 2, sb: 1 },
};

/**
 * Opens a lab with this history: nothing until four minutes ago, then the view `then`, and the present one
 * since two minutes ago.
 */
async function open(page: Page): Promise<ScreenServer> {
  const view = labView(now);
  const server = new ScreenServer(view, record(view, null));
  const [first, second] = [view.at - 240_000, view.at - 120_000];
  server.past = (at) => {
    if (at < first) return { view: null, from: null, until: first };
    if (at < second) return { view: { ...labView(then), at: first }, from: first, until: second };
    return { view, from: second, until: view.at };
  };
  await server.open(page, folder);
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, running/);
  return server;
}
const node = (page: Page, name: string) => page.locator(`[data-node="${name}"]`);
const strip = (page: Page) => page.getByRole('region', { name: 'Quorum' });
const side = (page: Page) => page.getByRole('complementary');
const asks = (server: ScreenServer) => server.calls.filter(({ name }) => name === 'lab.past').length;

/** Moves the recorder's cursor back by this number of minutes. The recorder shows the last five. */
async function scrub(page: Page, minutesAgo: number): Promise<void> {
  const tracks = await page.getByRole('slider').boundingBox();
  if (tracks === null) throw new Error('the recorder has no tracks');
  await page.mouse.click(tracks.x + tracks.width * (1 - minutesAgo / 5), tracks.y + tracks.height / 2);
}

test('the whole screen shows a past moment and says so, and can go back to live', async ({ page }) => {
  const server = await open(page);
  await node(page, 'node-2').click({ position: { x: 4, y: 4 } });
  await expect(side(page).getByRole('row', { name: /OVN NB/ })).toContainText('follower');

  await scrub(page, 3);
  await expect(page.getByRole('status').filter({ hasText: /As it was at \d\d:\d\d:\d\d/ })).toBeVisible();
  await expect(strip(page)).toHaveAccessibleName(/^Quorum at \d\d:\d\d:\d\d$/);
  await expect(strip(page)).toContainText(/At \d\d:\d\d:\d\d/);
  await expect(strip(page).getByRole('heading')).toHaveText('Cannot lose another node');
  await expect(strip(page).getByRole('button', { name: 'OVN Northbound' })).toContainText('node-2 leads · term 2');
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, killed/);
  await expect(node(page, 'node-2')).toHaveAccessibleName(/OVN NB leader/);
  await expect(side(page).getByRole('row', { name: /OVN NB/ })).toContainText('leader');
  await expect(side(page)).toContainText(/As it was at \d\d:\d\d:\d\d/);
  // The past is not announced by screen readers, and offers no actions.
  await expect(strip(page).locator('[aria-live="polite"]')).toHaveText('');
  await expect(side(page).getByRole('button', { name: 'Break node-2' })).toBeHidden();
  await expect(side(page).getByText(/ago$/)).toHaveCount(0);

  server.push(labView({ ...now, leaders: { ...now.leaders, nb: 3 } }));
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, killed/);
  await page.getByRole('button', { name: 'Back to live', exact: true }).click();
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, running.*OVN NB leader/);
  await expect(strip(page)).toHaveAccessibleName('Quorum');
});

test('a moment without a recording is shown as not recorded', async ({ page }) => {
  await open(page);
  await scrub(page, 4.5);
  await expect(strip(page).getByRole('heading')).toHaveText('Not recorded');
  await expect(page.getByRole('main')).toContainText(/The recording of this lab begins at \d\d:\d\d:\d\d/);
  await expect(page.locator('[data-node]')).toHaveCount(0);
  await page.keyboard.press('Escape');
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, running/);
});

test('moments between two changes are requested only once, and opening a menu goes back to live', async ({ page }) => {
  const server = await open(page);
  await scrub(page, 3);
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, killed/);
  const asked = asks(server);
  await scrub(page, 3.3);
  await scrub(page, 2.7);
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, killed/);
  expect(asks(server)).toBe(asked);
  await node(page, 'node-3').click({ button: 'right', position: { x: 4, y: 4 } });
  await expect(page.getByRole('menuitem', { name: 'Restart' })).toBeVisible();
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, running/);
});

test('a lab without responses shows that it is still waiting for the first ones, or that there are none', async ({
  page,
}) => {
  const server = await open(page);
  const silent = labView({ ...now, fate: { 1: 'silent', 2: 'silent', 3: 'silent' } });
  const withoutResponses = (asking: boolean) => ({
    ...silent,
    nodes: silent.nodes.map((one) => ({ ...one, answers: never(asking) })),
    databases: silent.databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((one) => ({ ...one, ...never(asking), kind: 'unknown' as const })),
    })),
  });
  server.push(withoutResponses(true));
  await expect(strip(page).getByRole('heading')).toHaveText('Checking…');
  await expect(strip(page)).toContainText('Waiting for MicroOVN, OVN NB and OVN SB');
  await expect(node(page, 'node-1')).toHaveAccessibleName(/^node-1, asking/);
  await expect(strip(page)).not.toContainText('no response');
  server.push(withoutResponses(false));
  await expect(strip(page).getByRole('heading')).toHaveText('No response');
  await expect(strip(page)).toContainText('MicroOVN, OVN NB and OVN SB');
  await expect(node(page, 'node-1')).toHaveAccessibleName(/^node-1, no response yet/);
});
const never = (asking: boolean) => ({
  source: 'ovsdb-server',
  observedAt: null,
  answers: false,
  ...(asking ? { asking: true as const } : {}),
});

test('the last values of a killed node are marked as such, with their time', async ({ page }) => {
  const server = await open(page);
  server.push(labView({ ...now, fate: { 1: 'killed' }, leaders: { ...now.leaders, nb: 2 } }));
  await node(page, 'node-1').click({ position: { x: 4, y: 4 } });
  const facts = side(page).getByRole('region', { name: 'MicroOVN on node-1' });
  await expect(facts).toContainText(/as of \d\d:\d\d:\d\d, before it was killed/);
  await expect(facts).toContainText('Last known values');
  await expect(node(page, 'node-1')).toContainText(/last seen \d\d:\d\d:\d\d/);
});

test('the bars of the recorder line up with its marks when a view arrives between two ticks', async ({ page }) => {
  await page.addInitScript(() => (window.setInterval = (() => 0) as unknown as typeof setInterval));
  const view = labView(now);
  const server = new ScreenServer(view, record(view, 'node-1'));
  await server.open(page, folder);
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, running/);
  server.push({ ...labView(then), at: view.at + 20_000 });
  await expect(node(page, 'node-3')).toHaveAccessibleName(/^node-3, killed/);
  const xOf = async (selector: string) => (await page.getByRole('slider').locator(selector).last().boundingBox())?.x;
  // The leader was lost 0.3 s after the kill, which is at most 18 pixels. A stale clock would make it hundreds.
  expect(Math.abs(Number(await xOf('.gap')) - Number(await xOf('.line.danger')))).toBeLessThan(20);
});
