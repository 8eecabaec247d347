import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import { cutsOf, withFaults } from './lab/links.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const plain = labView(healthy);
const view = { ...plain, nodes: plain.nodes.map((node, index) => ({ ...node, zone: index < 2 ? 'east' : 'west' })) };
const lab = view.name;
const inputs = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);

async function chooseTarget(page: Page, name: string): Promise<void> {
  await page.getByRole('button', { name: 'Break', exact: true }).click();
  await page.getByRole('menuitemradio', { name: new RegExp(`^${name}`) }).click();
}

test('the keyboard reaches a zone, and kills its nodes after a confirmation', async ({ page }) => {
  const server = await openView(page, view);
  await chooseTarget(page, 'node-3');
  await page.getByRole('menuitem', { name: 'Pause…' }).press('ArrowRight');
  const kill = page.getByRole('menu', { name: 'Break zone east' }).getByRole('menuitem', { name: 'Kill…' });
  await expect(kill).toContainText('Writes stop');
  await expect(kill).toBeFocused();
  await page.keyboard.press('Enter');
  const question = page.getByRole('dialog', { name: 'Kill zone east?' });
  await expect(question).toHaveAccessibleDescription(/^All three databases lose quorum/);
  expect(inputs(server, 'zone.act')).toEqual([]);
  await question.getByRole('button', { name: 'Kill zone east' }).click();
  await expect
    .poll(() => inputs(server, 'zone.act'))
    .toEqual([{ lab, zone: 'east', nodes: ['node-1', 'node-2'], action: 'kill' }]);
});

test('a zone is a side of a partition, with the same letter as on the canvas', async ({ page }) => {
  const server = await openView(page, view);
  await chooseTarget(page, 'west');
  await page.getByRole('menuitem', { name: /Isolate.*Clients in west cannot write/ }).click();
  const dialog = page.getByRole('dialog');
  const west = dialog.getByRole('radiogroup', { name: 'Side of west' });
  await expect(west.getByLabel('B')).toBeChecked();
  await west.getByLabel('A').check();
  await expect(dialog).toContainText('Put at least one node on another side.');
  await west.getByLabel('B').check();
  await expectAccessible(page, 'the dialog');
  await dialog.getByRole('button', { name: `Partition ${lab}` }).click();
  const partition = { shape: 'groups' as const, groups: [['node-1', 'node-2'], ['node-3']] };
  await expect.poll(() => inputs(server, 'links.partition')).toEqual([{ lab, partition }]);
  server.push(withFaults(view, cutsOf(view, partition)));
  await expect(nodeOn(page, 'node-3')).toHaveAccessibleName(/side B/);
});

test('a delay between two zones applies to each pair of their nodes', async ({ page }) => {
  const server = await openView(page, view);
  await chooseTarget(page, 'east');
  await page.getByRole('menuitem', { name: 'Slow or lossy links to' }).press('ArrowRight');
  await page.getByRole('menuitem', { name: 'west', exact: true }).press('Enter');
  const dialog = page.getByRole('dialog', { name: 'Links between east and west' });
  await dialog.getByLabel('Delay').fill('soon');
  await expect(dialog.getByRole('button', { name: 'Degrade the links' })).toBeDisabled();
  await dialog.getByLabel('Delay').fill('40ms');
  await expect(dialog).toContainText(`quorate link ${lab} east west --delay 40`);
  await expectAccessible(page, 'the dialog');
  await dialog.getByRole('button', { name: 'Degrade the links' }).click();
  const links = ['node-1', 'node-2'].flatMap((node) => [
    { from: node, to: 'node-3', delayMs: 40, loss: 0 },
    { from: 'node-3', to: node, delayMs: 40, loss: 0 },
  ]);
  await expect.poll(() => inputs(server, 'links.set')).toEqual([{ lab, links }]);
  await expect(dialog).toHaveCount(0);
});
