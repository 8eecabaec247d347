import { expect, freshName, loaded, test, useApp } from './app.ts';
import { inNode, objectsOf } from './docker.ts';

const app = useApp();

test('a link opens a question before anything runs, and disappears from the address bar', async ({ page }) => {
  const name = freshName('link');
  await app.open(page, `/link?recipe=ovn-raft&name=${name}&nodes=1`);
  const form = page.getByRole('dialog', { name: 'Deploy OVN on Raft' });
  await expect(form).toContainText('Filled in from a link. Nothing is created until you choose Deploy.');
  await expect(form.getByLabel('Name', { exact: true })).toHaveValue(name);
  await expect(form.getByLabel('Nodes', { exact: true })).toHaveValue('1');
  expect(page.url()).not.toContain('link');
  await form.getByRole('button', { name: 'Cancel' }).click();
  await expect(form).toHaveCount(0);
  expect(await objectsOf(name)).toEqual([]);
  await page.reload();
  await loaded(page);
  await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible();
  await expect(form).toHaveCount(0);
});

test('a lab file fills in the form without creating anything, and an error in the file is shown with its position', async ({
  page,
}) => {
  const name = freshName('file');
  await app.open(page);
  const file = (text: string) => ({ name: 'mine.quorate.yaml', mimeType: 'text/yaml', buffer: Buffer.from(text) });
  const picker = page.locator('input[type="file"]');
  await expect(page.getByRole('button', { name: 'Import…' })).toBeEnabled();
  await picker.setInputFiles(file(`recipe: microovn\nname: ${name}\nnodes: 5\nsettings:\n  demo: false\n`));
  const form = page.getByRole('dialog', { name: 'Deploy MicroOVN' });
  await expect(form).toContainText('Filled in from mine.quorate.yaml.');
  await expect(form.getByLabel('Name', { exact: true })).toHaveValue(name);
  await expect(form.getByLabel('Nodes', { exact: true })).toHaveValue('5');
  await expect(form.getByLabel('Demo workloads')).not.toBeChecked();
  await page.keyboard.press('Escape');
  expect(await objectsOf(name)).toEqual([]);

  await picker.setInputFiles(file(`recipe: microovn\nname: ${name}\nnodes: 77\n`));
  const notice = page.getByRole('dialog', { name: 'Cannot import mine.quorate.yaml' });
  await expect(notice).toContainText(/mine\.quorate\.yaml:3/);
  await expect(notice).toContainText('nodes');
  await picker.setInputFiles(file('recipe: [microovn\n'));
  await expect(notice).toContainText(/mine\.quorate\.yaml:\d+:\d+/);
  expect(await objectsOf(name)).toEqual([]);
});

test('the actions of a lab file are shown before the deploy, and run once the lab is healthy', async ({ page }) => {
  const name = freshName('then');
  await app.open(page);
  const file = (then: string) => {
    const text = `recipe: lxd\nname: ${name}\nnodes: 1\nthen:\n  - do: max-standby\n    with: { value: '3' }\n${then}`;
    return { name: 'then.quorate.yaml', mimeType: 'text/yaml', buffer: Buffer.from(text) };
  };
  const picker = page.locator('input[type="file"]');
  await expect(page.getByRole('button', { name: 'Import…' })).toBeEnabled();
  await picker.setInputFiles(file('  - do: evacuate\n    on: node-2\n'));
  const notice = page.getByRole('dialog', { name: 'Cannot import then.quorate.yaml' });
  await expect(notice).toContainText('then.quorate.yaml:8:9 There is no node "node-2".');

  await picker.setInputFiles(file(''));
  const form = page.getByRole('dialog', { name: 'Deploy LXD' });
  await expect(form).toContainText('After the deploy:');
  await expect(form.getByRole('listitem').first()).toHaveText('Set cluster.max_standby, value 3');
  await form.getByRole('button', { name: `Deploy ${name}` }).click();
  app.made(name);
  await expect
    .poll(() => inNode(name, 'node-1', 'lxc', 'config', 'get', 'cluster.max_standby').catch(() => ''), {
      timeout: 60_000,
    })
    .toBe('3');
});

const bad: readonly (readonly [field: string, value: string, words: RegExp])[] = [
  ['Name', 'my lab; rm -rf /', /lowercase letters, digits and hyphens/],
  ['Name', '$(reboot)', /lowercase letter/],
  ['Name', 'x'.repeat(60), /at most 32/],
  ['Nodes', '0', /1/],
  ['Nodes', '10', /9/],
  ['Nodes', '1.5', /whole/],
  ['Memory per node', '1', /128/],
  ['OVN election timer', '5', /100/],
];

test('errors in the options are shown at their fields, and nothing can be deployed until they are fixed', async ({
  page,
}) => {
  await app.open(page);
  await page.getByRole('button', { name: 'Options… MicroOVN' }).click();
  const form = page.getByRole('dialog', { name: 'Deploy MicroOVN' });
  for (const [title, value, words] of bad) {
    const field = form.getByLabel(title, { exact: true });
    const before = await field.inputValue();
    await field.fill(value);
    await expect(field, `${title}: ${value}`).toHaveAttribute('aria-invalid', 'true');
    await expect(field).toHaveAccessibleDescription(words);
    await expect(form.getByRole('button', { name: /^Deploy/ })).toBeDisabled();
    await field.fill(before);
    await expect(field).toHaveAttribute('aria-invalid', 'false');
  }
  const nodes = form.getByLabel('Nodes', { exact: true });
  const memory = form.getByLabel('Memory per node', { exact: true });
  await nodes.fill('10');
  await memory.fill('1');
  for (const field of [nodes, memory]) await expect(field, 'both at once').toHaveAttribute('aria-invalid', 'true');
  await memory.fill('');
  await nodes.fill('');
  await expect(nodes, 'what an empty field stands for').toHaveAttribute('placeholder', '3');
  const taken = await app.deploy({ recipe: 'ovn-raft', name: freshName('taken'), nodes: 1 });
  await form.getByLabel('Name', { exact: true }).fill(taken);
  await expect(form.getByLabel('Name', { exact: true })).toHaveAccessibleDescription(/already exists/);
});
