import { expect } from '@playwright/test';
import { requireZoneName } from '../../electron/core/requests/read-zones.ts';
import { toZoneField } from '../../shared/model/zone-layout.ts';
import { expectAccessible } from './axe.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { expectFitsBoth } from './layout/layout.ts';
import { test } from './layout/test.ts';
import { toWireError } from '../../shared/errors.ts';
import { assertNodeCanJoin } from '../../electron/core/recipes/guard/membership.ts';
import { microovnRoleRules } from '../../electron/products/ovn/microovn/role-rules.ts';
import { forecastResize } from '../../shared/verdict/resize-forecast.ts';
import { cluster } from '../fakes/shared/replicas.ts';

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

const rules = { roles: microovnRoleRules, maxNodes: 9 };

test('Add node shows its refusal or its forecast, and starts nothing before it is confirmed', async ({ page }) => {
  const view = labView(healthy);
  let hasQuorum = false;
  const previewAdd = () => {
    const nodes = view.nodes.map((node, index) => (index === 0 ? node : { ...node, state: 'stopped' as const }));
    try {
      if (!hasQuorum) assertNodeCanJoin({ ...view, nodes, databases: [cluster(['up', 'silent', 'silent'])] });
    } catch (error) {
      return Promise.reject(toWireError(error));
    }
    return forecastResize(view, rules, { kind: 'add', node: 'node-4' });
  };
  const server = await openView(page, view, {
    'member.previewAdd': previewAdd,
    'member.add': () => ({ runId: 'add', node: 'node-4' }),
  });
  await page.getByRole('button', { name: 'Add node' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add a node to microovn-1' });
  await expect(dialog.getByRole('button', { name: 'Start node-2' })).toBeVisible();
  await expect(dialog.getByRole('button', { name: 'Add node' })).toBeDisabled();
  await expectFitsBoth(page, 'a refused addition');
  hasQuorum = true;
  await expect(dialog).toContainText('node-4 gets no replica of OVN NB or OVN SB');
  await expectFitsBoth(page, 'the forecast of an addition');
  expect(server.calls.map(({ name }) => name)).not.toContain('member.add');
  await dialog.getByRole('button', { name: 'Add node' }).click();
  await expect.poll(() => server.calls.find(({ name }) => name === 'member.add')?.input).toEqual({ lab: view.name });
});

test('Remove says who takes over the vote, and which command restores the margin', async ({ page }) => {
  const view = labView({ ...healthy, nodes: 4 });
  await openView(page, view, {
    'member.previewRemove': () => forecastResize(view, rules, { kind: 'remove', node: 'node-3' }),
  });
  await nodeOn(page, 'node-3').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Remove from the cluster…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Remove node-3 from the cluster?' });
  await expect(dialog).toContainText('keeps 3 voters: node-4 takes over the vote of node-3');
  await expect(dialog).toContainText('microovn enable central');
  await expect(dialog.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await expectAccessible(page, 'the dialog that removes a node');
  await expectFitsBoth(page, 'the dialog that removes a node');
});
