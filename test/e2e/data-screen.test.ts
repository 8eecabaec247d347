import { readFileSync, writeFileSync } from 'node:fs';
import { expect, type Page } from '@playwright/test';
import type { DataPreview } from '../../shared/model/data.ts';
import { northboundPath } from '../fakes/products/northbound-files.ts';
import { dragOver } from './drag.ts';
import { poolRun } from './lab/action-run.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, openScreen, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { expectFits } from './layout/layout.ts';
import { test } from './layout/test.ts';

const file = northboundPath('site-23.03-clustered');
const name = 'site-23.03-clustered.db';
const preview: DataPreview = {
  database: 'OVN Northbound',
  format: 'clustered database, schema 7.0.0, converted to 7.11.0',
  has: [{ kind: 'Logical_Switch', count: 2, text: '2 switches' }],
  replaces: [{ kind: 'Logical_Switch', count: 1, text: '1 switch' }],
  leftOut: [{ what: '1 listener (Connection)', why: 'The lab keeps its own.' }],
  notes: [],
  errors: [],
  fix: null,
  memoryMiB: 101,
};

const dataCalls = (server: ScreenServer) =>
  server.calls.map((call) => call.name).filter((call) => call.startsWith('data.'));
const checkedAndClosed = ['data.open', 'data.write', 'data.write', 'data.preview', 'data.close'];
const lastInput = (server: ScreenServer, call: string) => server.calls.findLast((one) => one.name === call)?.input;
const drop = async (page: Page) => (await dragOver(page, page.getByRole('banner').first(), [file])).drop();

const transfer = { 'data.open': () => ({ id: 'f' }), 'data.write': () => undefined, 'data.close': () => undefined };

async function open(page: Page): Promise<ScreenServer> {
  const server = await openScreen(page);
  Object.assign(server.answers, transfer, { 'lab.recipe': () => ({ card: recipe }) });
  return server;
}

test('a file that is dropped on a lab is loaded only after the question', async ({ page }) => {
  const server = await open(page);
  Object.assign(server.answers, { 'data.preview': () => preview, 'data.load': () => ({ runId: 'run-7' }) });
  server.run({ ...poolRun('running'), lab: 'microovn-1', kind: 'load-data', title: `Load ${name} into microovn-1` });
  const dialog = page.getByRole('dialog', { name: `Load ${name} into microovn-1?` });

  await drop(page);
  await expect(dialog).toContainText(/It has\s*2 switches\s*Replaces\s*1 switch\s*Left out\s*1 listener/);
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await expect.poll(() => dataCalls(server)).toEqual(checkedAndClosed);
  expect(lastInput(server, 'data.write')).toEqual({ id: 'f', base64: readFileSync(file, 'base64') });

  await drop(page);
  await dialog.getByRole('button', { name: 'Load into microovn-1' }).click();
  await expect(page.getByRole('region', { name: `Load ${name} into microovn-1` })).toContainText(
    'keeps its earlier data',
  );
  await expect(page.locator('[data-node]').first()).toBeVisible();
});

test('a refused file shows why, and cannot be loaded', async ({ page }) => {
  const server = await open(page);
  const refusal = { code: 'input/invalid', message: `${name} is a Southbound database.`, fix: 'Load the Northbound.' };
  server.answers['data.preview'] = () => Promise.reject(refusal);
  await drop(page);
  await expect(page.getByRole('alert').filter({ hasText: refusal.message })).toContainText(refusal.fix);
  await expect(page.getByRole('button', { name: 'Load into microovn-1' })).toBeDisabled();
  await expect(page.getByText(`Checking ${name}`)).toBeHidden();
  await expect.poll(() => dataCalls(server)).toEqual(checkedAndClosed);
});

test('several files are sent in the chosen order, and errors that lose data need consent', async ({ page }) => {
  const server = await open(page);
  const lossy = { ...preview, errors: [{ file: 'rows.sql', line: 12, message: 'no such table', losesData: true }] };
  Object.assign(server.answers, { 'data.preview': () => lossy, 'data.load': () => ({ runId: 'run-7' }) });
  const loaded = { ...lossy, earlierData: '/home/user/earlier.db' };
  server.run({ ...poolRun('done'), lab: 'microovn-1', kind: 'load-data', title: 'Load', loaded });
  const other = 'site-23.03-backup.db';
  await (await dragOver(page, page.getByRole('banner').first(), [file, northboundPath('site-23.03-backup')])).drop();
  await expect(page.getByRole('alert', { name: '1 error that loses data' })).toContainText(
    'rows.sql:12: no such table',
  );
  expect(lastInput(server, 'data.open')).toMatchObject({ inputs: [{ name: other }, { name }] });
  await expectFits(page, 'a load with errors');

  await page.getByRole('button', { name: `Load ${name} earlier` }).click();
  await page.getByRole('button', { name: 'Load the rest anyway' }).click();
  await expect(page.getByText('quorate data load microovn-1 /home/user/earlier.db')).toBeVisible();
  expect(lastInput(server, 'data.open')).toMatchObject({ inputs: [{ name }, { name: other }] });
  expect(lastInput(server, 'data.load')).toEqual({ id: 'f', ignoreErrors: true });
});

test('a lab whose recipe is not listed can add many files with long names', async ({ page }, info) => {
  const server = await openView(page, labView(healthy), {
    'recipe.list': () => [],
    'lab.recipe': () => ({ card: { ...recipe, addsData: true } }),
    'data.preview': () => preview,
    ...transfer,
  });
  const files = Array.from({ length: 14 }, (_, n) => info.outputPath(`${n}_${'nightly_export_'.repeat(7)}.sql`));
  for (const path of files) writeFileSync(path, 'SELECT 1;');
  await (await dragOver(page, page.getByRole('banner').first(), files)).drop();
  await page.getByRole('radio', { name: /^Add/ }).check();
  await expect.poll(() => lastInput(server, 'data.open')).toMatchObject({ add: true });
  await expect(page.getByRole('button', { name: 'Load into microovn-1' })).toBeEnabled();
  await expect(page.getByText('2 switches')).toBeInViewport();
});

for (const state of ['kept', 'undone'] as const)
  test(`a failed load that ends as ${state} shows its error until it is closed`, async ({ page }) => {
    const server = await open(page);
    Object.assign(server.answers, { 'data.preview': () => preview, 'data.load': () => ({ runId: 'run-7' }) });
    const title = `Load ${name} into microovn-1`;
    const error = {
      code: 'input/invalid',
      message: 'OVN Northbound did not accept the data within 60 s. 1 of 3 servers responds, and 2 are needed.',
      fix: 'Start node-2 and node-3, then load the file again.',
    } as const;
    const run = poolRun('done');
    const steps = run.steps.map((step) => (step.id === 'early' ? { ...step, state: 'failed' as const, error } : step));
    server.run({ ...run, lab: 'microovn-1', kind: 'load-data', title, state, error, steps });
    await drop(page);
    await page.getByRole('button', { name: 'Load into microovn-1' }).click();

    const card = page.getByRole('region', { name: title });
    await expect(card.getByText(error.message)).toBeInViewport({ ratio: 1 });
    await expect(card.getByText(error.fix)).toBeInViewport({ ratio: 1 });
    await expect(card.getByRole('listitem').first()).toContainText('Define it on node-1 and node-2');
    await expect(card.getByText(title, { exact: true })).toHaveCount(1);
    await expect(card.getByRole('button', { name: /Retry|Keep|Undo/ })).toHaveCount(0);
    await expectFits(page, 'a failed load');
    await card.getByRole('button', { name: 'Close the steps' }).click();
    await expect(card).toBeHidden();
  });
