import { expect } from '@playwright/test';
import { requireZoneName } from '../../electron/core/requests/read-zones.ts';
import { toZoneField } from '../../shared/model/zone-layout.ts';
import { expectAccessible } from './axe.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { expectFitsBoth } from './layout/layout.ts';
import { test } from './layout/test.ts';
import { toWireError } from '../../shared/errors.ts';

test('a lab with zones asks for the zone of a new node', async ({ page }) => {
  const zones = ['east', 'east', 'west'];
  const view = labView(healthy);
  const nodes = view.nodes.map((node, index) => ({ ...node, ...toZoneField(zones[index]) }));
  const addedZones: string[] = [];
  const addMember = (input: unknown) => {
    try {
      addedZones.push(requireZoneName((input as { zone: string }).zone, recipe, 'zone'));
    } catch (error) {
      return Promise.reject(toWireError(error));
    }
    return { runId: 'add', node: 'node-4' };
  };
  await openView(page, { ...view, nodes, request: { ...view.request, zones } }, { 'member.add': addMember });
  await page.keyboard.press('a');
  const dialog = page.getByRole('dialog', { name: 'Add a node to microovn-1' });
  await expect(dialog.getByLabel('Zone')).toHaveValue('west');
  await dialog.getByLabel('Zone').selectOption('A new zone');
  await dialog.getByLabel('Name').fill('leader');
  await page.keyboard.press('Enter');
  await expect(dialog.getByLabel('Name')).toHaveAccessibleDescription(/it is the name of a role/);
  await expectAccessible(page, 'the dialog that adds a node');
  await expectFitsBoth(page, 'the dialog that adds a node');
  await dialog.getByLabel('Name').fill('north');
  await dialog.getByRole('button', { name: 'Add node' }).click();
  await expect(dialog).toBeHidden();
  expect(addedZones).toEqual(['north']);
});
