import { expect, type Locator, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { KnownLinks } from '../../shared/verdict/known-links.ts';
import { withLinkFaultEffects } from '../../shared/verdict/mark-links.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Partition } from '../../shared/model/link.ts';
import { expectAccessible } from './axe.ts';
import { cutsOf, withFaults } from './lab/links.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

function parted(nodes: number, partition: Partition): LabView {
  const whole = labView({ ...healthy, nodes });
  const view = withFaults(whole, cutsOf(whole, partition));
  return { ...view, databases: view.databases.map((database) => withLinkFaultEffects(database, new KnownLinks(view))) };
}

const side = (page: Page, letter: string) => page.getByRole('main').getByRole('group', { name: `Side ${letter}` });

/** The names of the nodes whose middle is in a frame. */
const nodesIn = (frame: Locator) =>
  frame.evaluate((element) => {
    const { left, right } = element.getBoundingClientRect();
    return [...document.querySelectorAll<HTMLElement>('[data-node]')]
      .filter((node) => node.getBoundingClientRect().left > left && node.getBoundingClientRect().right < right)
      .map((node) => node.dataset['node']);
  });

test('the nodes stand in their sides until the heal, and each side has a forecast', async ({ page }) => {
  const server = await openView(page, parted(5, { shape: 'groups', groups: [['node-4', 'node-5']] }));
  await expect.poll(() => nodesIn(side(page, 'A'))).toEqual(['node-1', 'node-2', 'node-3']);
  await expect.poll(() => nodesIn(side(page, 'B'))).toEqual(['node-4', 'node-5']);
  await expect(side(page, 'A')).toContainText(/has the quorum.*Forecast.*Can write/s);
  await expect(side(page, 'B')).toContainText(/has no quorum.*Forecast.*Cannot write/s);
  await expectAccessible(page, 'two sides');
  server.push(labView({ ...healthy, nodes: 5 }));
  await expect(side(page, 'A')).toHaveCount(0);
});

test('a bridge of three nodes is in neither side', async ({ page }) => {
  await openView(page, parted(3, { shape: 'bridge', node: 'node-1' }));
  await expect.poll(() => nodesIn(side(page, 'A'))).toEqual(['node-2']);
  await expect.poll(() => nodesIn(side(page, 'B'))).toEqual(['node-3']);
  await expect(nodeOn(page, 'node-1')).toHaveAccessibleName(/side A\+B/);
});

test('a ring is drawn with the links that work', async ({ page }) => {
  await openView(page, parted(5, { shape: 'ring' }));
  await expect(page.getByRole('main').getByRole('group', { name: 'Ring' })).toContainText('reaches its 2 neighbours');
  await expect(page.locator('.canvas path.links')).toHaveAttribute('d', /^(M[^M]+){5}$/);
  await expect(page.getByRole('group', { name: 'Bad links between the nodes' })).toHaveCount(0);
});

test('50 nodes stand in their sides', async ({ page }) => {
  await openView(page, parted(50, { shape: 'groups', groups: [['node-7', 'node-30']] }));
  await expect.poll(() => nodesIn(side(page, 'B'))).toEqual(['node-7', 'node-30']);
});

test('one button has the layers and the legend', async ({ page }) => {
  await openView(page, labView(healthy));
  await page.getByRole('button', { name: 'Layers and legend' }).press('Enter');
  const popover = page.getByRole('dialog', { name: 'Layers and legend' });
  await expect(popover).toContainText('votes');
  await expectAccessible(page, 'layers and legend');
  await expect(page.locator('.canvas :is(.bus, .tunnel)')).toHaveCount(0);
  await expect(page.getByRole('main')).toContainText(/Management 172.28.31.0.24.*3 of 3 tunnels up/);
  for (const name of ['Management', 'Tunnels']) await popover.getByRole('checkbox', { name }).check();
  await expect(page.locator('.canvas .bus')).toHaveCount(1);
  await expect(page.locator('.canvas .tunnel')).toHaveCount(3);
});

test('a node that has a fault shows its number', async ({ page }) => {
  const view = labView(healthy);
  const nodes = view.nodes.map((node) => (node.name === 'node-2' ? { ...node, state: 'paused' as const } : node));
  await openView(page, { ...view, nodes });
  await expect(nodeOn(page, 'node-2').getByRole('img', { name: /fault 1/i })).toBeVisible();
  await expect(nodeOn(page, 'node-1').getByRole('img', { name: /fault/i })).toHaveCount(0);
});
