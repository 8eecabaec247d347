import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { expectAccessible } from './axe.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { cutsOf, withFaults } from './lab/links.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const view = labView(healthy);
const lab = view.name;
const inputs = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);
const notice = (page: Page) => page.getByRole('region', { name: 'Incident' });

test('the keyboard delays a link one way after a question, and reaches its line to heal it', async ({ page }) => {
  const server = await openView(page, view);
  await nodeOn(page, 'node-2').press('Space');
  await page.keyboard.press('b');
  await page.getByRole('menuitem', { name: 'Slow or lossy link to' }).press('ArrowRight');
  await page.getByRole('menuitem', { name: 'node-1' }).press('Enter');
  const form = page.getByRole('region', { name: 'Link', exact: true });
  await expect(form.getByLabel('Cut')).toBeFocused();
  await form.getByLabel('Jitter').fill('300');
  await expect(form).toContainText('Jitter cannot be more than the delay.');
  await form.getByLabel('Delay').fill('0.35s');
  await form.getByLabel('Direction').selectOption('only node-1 → node-2');
  await form.getByLabel('Heal after').fill('0.5 min');
  await expect(form).toContainText(`quorate link ${lab} node-1 node-2 --delay 350 --jitter 300 --one-way --for 30s`);
  await page.keyboard.press('Enter');
  const question = page.getByRole('dialog');
  await expect(question.getByRole('button', { name: 'Cancel' })).toBeFocused();
  expect(inputs(server, 'links.set')).toEqual([]);
  await question.getByRole('button', { name: 'Degrade the link' }).press('Enter');
  const link = { from: 'node-1', to: 'node-2', delayMs: 350, jitterMs: 300, loss: 0 };
  await expect.poll(() => inputs(server, 'links.set')).toEqual([{ lab, links: [link], seconds: 30 }]);

  server.push({ ...withFaults(view, [{ ...link, until: Date.now() + 30_000 }]), at: Date.now() });
  await notice(page).getByRole('button', { name: 'Show the incident' }).click();
  await expect(notice(page).getByRole('timer')).toHaveText(/ends in \d+\ss$/);
  await nodeOn(page, 'node-3').click({ position: { x: 4, y: 4 } });
  await page.keyboard.press('Tab');
  await expect(page.locator(':focus')).toHaveAccessibleName('node-1 → node-2: 350 ± 300 ms');
  await page.keyboard.press('Enter');
  await form.getByRole('button', { name: 'Heal this link' }).click();
  const normal = { delayMs: 0, loss: 0 };
  const repair = [
    { from: 'node-1', to: 'node-2', ...normal },
    { from: 'node-2', to: 'node-1', ...normal },
  ];
  await expect.poll(() => inputs(server, 'links.set')[1]).toEqual({ lab, links: repair });
});

test('a partition has a forecast, shows the build and a refusal, and is sent once', async ({ page }) => {
  let refuse: (error: unknown) => void = () => undefined;
  const server = await openView(page, view, {
    'links.partition': () => new Promise((_resolve, reject) => (refuse = reject)),
  });
  await page.getByRole('button', { name: 'Break', exact: true }).click();
  await page.getByRole('menuitemradio', { name: 'node-2' }).click();
  await page.getByRole('menuitem', { name: 'Isolate from the others…' }).click();
  const dialog = page.getByRole('dialog', { name: `Partition ${lab}` });
  await expect(dialog.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await expect(dialog.getByRole('radio', { name: 'Ring' })).toBeDisabled();
  await expect(dialog).toContainText(`quorate partition ${lab} --isolate node-2`);
  await dialog.getByRole('radio', { name: 'Choose the sides' }).check();
  await dialog.getByRole('radiogroup', { name: 'Side of node-3' }).getByLabel('C').check();
  await expect(dialog.getByRole('region', { name: 'Forecast' })).toContainText('writes stop');
  server.send('netImage', 'Step 3/5 : RUN apt-get install nftables');
  await dialog.getByRole('button', { name: `Partition ${lab}` }).dblclick();
  await expect(dialog).toContainText('apt-get install nftables');
  refuse({ code: 'engine/failed', message: 'The kernel has no nftables.' });
  await expect(dialog.getByRole('alert')).toHaveText('The kernel has no nftables.');
  const partition = { shape: 'groups', groups: [['node-1'], ['node-2'], ['node-3']] };
  expect(inputs(server, 'links.partition')).toEqual([{ lab, partition }]);
});

test('nine nodes show their sides instead of lines, also in the past, and one click heals', async ({ page }) => {
  const nine = labView({ ...healthy, nodes: 9 });
  const split = withFaults(nine, cutsOf(nine, { shape: 'groups', groups: [['node-1', 'node-2', 'node-7']] }));
  const server = await openView(page, split);
  await expect(nodeOn(page, 'node-7')).toHaveAccessibleName(/side A$/);
  await expect(nodeOn(page, 'node-3')).toHaveAccessibleName(/side B$/);
  await expect(page.getByRole('group', { name: 'Bad links between the nodes' })).toHaveCount(0);
  await notice(page).getByRole('button', { name: 'Heal links' }).click();
  await expect.poll(() => inputs(server, 'links.heal')).toEqual([{ lab }]);
  server.push(nine);
  await expect(notice(page)).toContainText('node-1, node-2 and node-7 were cut off');
  server.past = () => ({ view: split, from: 0, until: Date.now() });
  await page.keyboard.press('[');
  await expect(notice(page)).toContainText('node-1, node-2 and node-7 are cut off');
  await expect(notice(page).getByRole('button', { name: 'Heal links' })).toHaveCount(0);
  await page.getByRole('button', { name: 'Back to live', exact: true }).click();
  await expect(notice(page)).toContainText('Recovered');
});

test('axe finds nothing in bad links, their form and the dialog for a partition', async ({ page }) => {
  const faults = [
    ...cutsOf(view, { shape: 'isolate', node: 'node-1' }),
    { from: 'node-2', to: 'node-3', delayMs: 50, loss: 0 },
  ];
  await openView(page, withFaults(view, faults));
  await page.getByRole('button', { name: 'node-2 → node-3: 50 ms' }).click();
  await expectAccessible(page, 'a link');
  await page.getByRole('button', { name: 'Cut them off from the others…' }).click();
  await expectAccessible(page, 'a partition');
});
