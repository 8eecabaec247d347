import { expect } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import { addressEvents, pacemakerView } from './lab/pacemaker-view.ts';
import { nodeOn, openView } from './lab/screen.ts';

test('the moving address has its name on its node, and stays visible while it is on no node', async ({ page }) => {
  const server = await openView(page, pacemakerView(2));
  const address = page.getByText(/VirtualIP\s+172\.28\.31\.100/);
  await expect(nodeOn(page, 'node-2').getByTitle('VirtualIP 172.28.31.100')).toBeVisible();
  await expect(address).toHaveCount(1);
  server.push(pacemakerView(null));
  await expect(address).toHaveText(/on no node/);
  await expect(address).toBeVisible();
  await expect(nodeOn(page, 'node-2').getByTitle(/VirtualIP/)).toHaveCount(0);
  await expectAccessible(page, 'an address on no node');
  const silent = pacemakerView(2);
  server.push({ ...silent, entities: silent.entities === null ? null : { ...silent.entities, answers: false } });
  await expect(address).toHaveText(/location unknown/);
});

test('the recorder shows which node had the moving address', async ({ page }) => {
  const server = await openView(page, pacemakerView(2));
  server.record(addressEvents());
  const recorder = page.getByRole('region', { name: 'Flight recorder' });
  await expect(recorder.getByTitle(/^VirtualIP: node-1, from/)).toBeVisible();
  await expect(recorder.getByTitle(/^VirtualIP: on no node, from/)).toBeVisible();
  await expect(recorder.getByTitle(/^VirtualIP: node-2, from/)).toBeVisible();
});
