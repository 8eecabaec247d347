import { expect, type Page } from '@playwright/test';
import { LabPage } from './lab-page.ts';
import { test } from './layout/test.ts';
import type { EntityView } from '../../shared/model/entity.ts';
import { expectAccessible } from './axe.ts';
import { lxdView } from './lab/lxd-views.ts';
import { nodeOn, openView, typed, toggleLayer } from './lab/screen.ts';

const side = (page: Page) => page.getByRole('complementary');

test('a member that LXD calls Offline although it responds is shown as both', async ({ page }) => {
  await openView(page, lxdView({ nodes: 3, called: { 2: 'Offline' } }));
  await expect(page.getByRole('heading', { name: 'Can lose any 1 node' })).toBeVisible();
  await expect(nodeOn(page, 'node-2')).toContainText('Offline, responds');
  await new LabPage(page).showRecipe();
  await expect(side(page).getByRole('row', { name: /^node-2/ })).toContainText(/Offline\s*yes/);
  await expect(side(page).getByRole('row', { name: /^No heartbeat/ })).toHaveCount(1);
  await expect(side(page)).toContainText('Failure domain default · Groups default');
});

test('pools, networks and instances are shown on their nodes, with their state, and can be hidden', async ({
  page,
}) => {
  await openView(page, lxdView({ nodes: 3 }));
  await expect(page.locator('.canvas .entity.pending')).toHaveText(/data\s*storage pool · Pending · node-1 and node-2/);
  await expect(page.locator('.canvas .entity').filter({ hasText: 'c1' })).toContainText('Running');
  await toggleLayer(page, 'Objects');
  await expect(page.locator('.canvas .entity')).toHaveCount(0);
  await nodeOn(page, 'node-1').click({ position: { x: 4, y: 4 } });
  await expect(side(page).getByRole('region', { name: 'On node-1', exact: true })).toContainText('c1');
  await expect(side(page).getByRole('region', { name: 'On node-1', exact: true })).not.toContainText('web-1');
});

for (const nodes of [3, 9]) {
  test(`sixty instances on ${String(nodes)} nodes are all drawn, and mouse and keyboard select each`, async ({
    page,
  }) => {
    const view = lxdView({ nodes, kept: 'little' });
    const instances = Array.from({ length: 60 }, (_, index): EntityView => ({
      kind: 'instance',
      name: `c${String(index)}`,
      state: index === 59 ? 'Error' : 'Running',
      pending: false,
      on: [{ node: `node-${String((index % 3) + 1)}`, state: null }],
      facts: [{ label: 'Type', value: 'container' }],
      command: `lxc info c${String(index)}`,
    }));
    const entities = view.entities && { ...view.entities, entities: [...instances, ...view.entities.entities] };
    const server = await openView(page, { ...view, entities });
    const chips = page.getByRole('main').getByRole('group', { name: 'Objects' }).getByRole('button');
    await expect(chips).toHaveCount(62);
    for (const name of ['c59', 'lxdbr0']) await expect(chips.filter({ hasText: name })).toBeInViewport({ ratio: 0.9 });

    await nodeOn(page, 'node-1').focus();
    // Three nodes are all voters, whose arrows have no labels.
    if (nodes > 3) {
      await page.keyboard.press('Tab');
      await expect(page.locator(':focus')).toHaveAccessibleName(/^Replication/);
    }
    await page.keyboard.press('Tab');
    await expect(chips.first()).toBeFocused();
    await page.keyboard.press('End');
    await expect(side(page).getByRole('heading', { level: 2 })).toHaveText(await chips.last().locator('b').innerText());
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('ArrowUp');
    await expect(chips.nth(59)).toBeFocused();
    await expect(chips.nth(59)).toBeInViewport({ ratio: 0.9 });

    await chips.filter({ hasText: 'c43' }).click();
    await expect(side(page)).toContainText(/c43\s*instance.*State\s*Running\s*Type\s*container/s);
    await expectAccessible(page, 'a selected instance');
    await side(page).getByRole('button', { name: 'lxc info c43' }).click();
    await expect.poll(() => typed(server).join('')).toContain('node-2: lxc info c43');
  });
}

test('failure domains are drawn as zones', async ({ page }) => {
  await openView(page, lxdView({ nodes: 7, domains: ['rack-1', 'rack-2', 'rack-3'] }));
  await expect(nodeOn(page, 'node-5')).toHaveAccessibleName(/in rack-2/);
  await expect(page.getByRole('group', { name: 'Zone rack-2' })).toContainText('1 of 3 votes');
  await expect(nodeOn(page, 'node-7')).toContainText('spare');
});

test('nodes without a cluster are not shown as unresponsive', async ({ page }) => {
  await openView(page, lxdView({ nodes: 3, leader: null, fresh: true }));
  await expect(page.getByRole('heading', { name: 'Not formed yet' })).toBeVisible();
  await expect(nodeOn(page, 'node-1')).toContainText('not a member');
  await expect(page.locator('.canvas .note')).toContainText('No node is a member yet.');
});

for (const [width, height] of [
  [1440, 900],
  [1024, 700],
] as const) {
  test(`all objects and both networks are visible at ${String(width)} x ${String(height)}`, async ({ page }) => {
    await page.setViewportSize({ width, height });
    for (const nodes of [1, 2, 3, 5, 7, 9]) {
      await page.goto('about:blank');
      await openView(page, lxdView({ nodes, separate: true }));
      const found = await page.evaluate(() => {
        const boxes = (selector: string) =>
          [...document.querySelectorAll(selector)].map((one) => one.getBoundingClientRect());
        const [canvas] = boxes('.canvas');
        const drawn = boxes('.canvas .node, .canvas .board .chips, .canvas .caption, .canvas .footnote p');
        const floating = boxes('.canvas .float, .canvas .svelte-flow__attribution').filter((box) => box.width > 0);
        const meets = (one: DOMRect, other: DOMRect) =>
          one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
        const [cards, things] = [boxes('.canvas .node'), boxes('.canvas .board .chips, .canvas .caption')];
        return {
          nodes: cards.length,
          cut: drawn.filter(
            (box) => canvas && (box.left < canvas.left || box.right > canvas.right || box.top < canvas.top),
          ),
          under: drawn.filter((box) => floating.some((one) => meets(one, box))),
          hidden: things.filter((box) => cards.some((card) => meets(card, box))),
        };
      });
      expect(found, `${String(nodes)} nodes`).toEqual({ nodes, cut: [], under: [], hidden: [] });
    }
  });
}
