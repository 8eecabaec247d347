import { expect } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const view = labView(healthy);
const onMachines = { ...view, request: { ...view.request, on: 'vm' } };

test('a link between virtual machines can be delayed one way after a question, and repaired', async ({ page }) => {
  const door = await openView(page, onMachines, { 'link.set': () => undefined });
  const side = page.getByRole('complementary');
  await side.getByText('Tunnels').click();
  await side.getByRole('button', { name: /node-1.*node-2/ }).click();
  const quality = side.getByRole('region', { name: 'Quality' });
  await expect(quality).toContainText('No delay or packet loss.');
  await expectAccessible(page, 'a link');
  await quality.getByLabel('Delay').fill('250');
  await quality.getByLabel('Sent by').selectOption('only node-2');
  await quality.getByRole('button', { name: 'Change the link…' }).click();
  await expect(page.getByRole('dialog')).toContainText('node-2 to node-1: 250 ms later');
  expect(door.calls.filter(({ name }) => name === 'link.set')).toEqual([]);
  await page.getByRole('button', { name: 'Change the link', exact: true }).click();
  const delayed = { from: 'node-2', to: 'node-1', delayMs: 250, loss: 0 };
  await expect
    .poll(() => door.calls.filter(({ name }) => name === 'link.set').map(({ input }) => input))
    .toEqual([{ lab: view.name, ...delayed }]);
  const [network, ...others] = onMachines.networks;
  if (network === undefined) throw new Error('The lab has no network.');
  door.push({ ...onMachines, networks: [{ ...network, links: [delayed] }, ...others] });
  await expect(quality).toContainText(`node-2 to node-1: 250 ms later (${network.title})`);
  await quality.getByRole('button', { name: 'Repair' }).click();
  await expect.poll(() => door.calls.filter(({ name }) => name === 'link.set')).toHaveLength(3);
});

test('a link between containers cannot be changed', async ({ page }) => {
  await openView(page, view);
  const side = page.getByRole('complementary');
  await side.getByText('Tunnels').click();
  await side.getByRole('button', { name: /node-1.*node-2/ }).click();
  await expect(side.getByText('Test packets cross this tunnel in both directions.')).toBeVisible();
  await expect(side.getByRole('region', { name: 'Quality' })).toHaveCount(0);
});
