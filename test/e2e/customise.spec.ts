import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, freshName, test, useApp } from './app.ts';
import { inNode } from './docker.ts';
import { deployed, stepsOf } from './home-page.ts';
import { LabPage } from './lab-page.ts';

const app = useApp();

function writeFile(name: string, text: string | Buffer): string {
  const path = test.info().outputPath(name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function openAdvanced(page: Page): Promise<string> {
  const name = freshName('own');
  await app.open(page);
  await page.getByRole('button', { name: 'Options… PostgreSQL', exact: true }).click();
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.getByLabel('Nodes', { exact: true }).fill('1');
  await page.getByText(/^Advanced/).click();
  app.made(name);
  return name;
}

test('the dialog deploys a lab with parameters and data, and shows a mistake at its field', async ({ page }) => {
  const name = await openAdvanced(page);
  const data = page.getByLabel('Data', { exact: true });
  await page.getByLabel('Parameters', { exact: true }).fill('work_mem = 32MB');
  await data.fill('schema.sql');
  await expect(data).toHaveAccessibleDescription(/is not an absolute path/);
  await data.fill(writeFile('schema.sql', 'CREATE TABLE t AS SELECT 7;'));
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await deployed(page, { keepsCard: true });
  await expect(stepsOf(page)).toContainText('Load your data');
  const answer = await inNode(name, 'node-1', 'psql', '-At', 'app', '-c', 'TABLE t', '-c', 'SHOW work_mem');
  expect(answer.trim()).toBe('7\n32MB');
});

test('the card says why data was not loaded, and that the lab runs without it', async ({ page }) => {
  const name = await openAdvanced(page);
  await page.getByLabel('Data', { exact: true }).fill(writeFile('bad.sql', 'CREATE TABEL t ();'));
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await expect(stepsOf(page).getByRole('alert')).toContainText(/syntax error.*runs without that data/s, {
    timeout: 120_000,
  });
});

test('the card names the line that is not UTF-8', async ({ page }) => {
  const name = await openAdvanced(page);
  const dump = Buffer.from("CREATE TABLE t (a text);\nINSERT INTO t VALUES ('café');\n", 'latin1');
  await page.getByLabel('Data', { exact: true }).fill(writeFile('old.sql', dump));
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await expect(stepsOf(page).getByRole('alert')).toContainText('old.sql:2: invalid byte', { timeout: 120_000 });
  await page.screenshot({ path: test.info().outputPath('card.png') });
});

test('the dialog shows a new layer, and builds it once it is approved', async ({ page }) => {
  const name = await openAdvanced(page);
  const dockerfile = writeFile('layer/Dockerfile', `ARG BASE\nFROM \${BASE}\nRUN echo ${name} >/etc/mine\n`);
  await page.getByLabel('Layer', { exact: true }).fill(dirname(dockerfile));
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  const question = page.getByRole('dialog', { name: 'Run this code in the lab?' });
  await expect(question).toContainText(`RUN echo ${name}`);
  await question.getByRole('button', { name: 'Approve' }).click();
  await deployed(page);
  await expect(page.getByText(/^17\.\d+ · your layer$/)).toBeVisible();
  expect((await inNode(name, 'node-1', 'cat', '/etc/mine')).trim()).toBe(name);
});

test('a parameter that the product refuses can be corrected in the dialog', async ({ page }) => {
  const name = await openAdvanced(page);
  const parameters = page.getByLabel('Parameters', { exact: true });
  await parameters.fill('work_mme=32MB');
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await page.getByRole('button', { name: 'Edit options…' }).click({ timeout: 120_000 });
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^(?:Undo|Remove)/ })
    .click();
  await expect(parameters).toHaveValue('work_mme=32MB', { timeout: 60_000 });
  await parameters.fill('work_mem=32MB');
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await deployed(page);
  expect((await inNode(name, 'node-1', 'psql', '-Atc', 'SHOW work_mem')).trim()).toBe('32MB');
});

test('the menu rolls a lab onto a layer, after saying what can be rolled back', async ({ page }) => {
  const name = await openAdvanced(page);
  await page.getByLabel('Nodes', { exact: true }).fill('2');
  await page.getByRole('button', { name: `Deploy ${name}` }).click();
  await deployed(page);
  await new LabPage(page).ofLab('Roll onto a layer…');
  const dialog = page.getByRole('dialog', { name: `Roll ${name} onto a layer` });
  const layer = dialog.getByLabel('Layer', { exact: true });
  await layer.fill('patched');
  await dialog.getByRole('button', { name: 'Continue' }).click();
  await expect(layer).toHaveAccessibleDescription(/Write the absolute path/);
  await layer.fill(dirname(writeFile('patched/Dockerfile', `ARG BASE\nFROM \${BASE}\nRUN echo ${name} >/etc/mine\n`)));
  await dialog.getByLabel('Node', { exact: true }).selectOption('node-2');
  await dialog.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: 'Approve' }).click();
  await expect(dialog).toContainText('goes back to its earlier image');
  await dialog.getByRole('button', { name: 'Roll node-2' }).click();
  await expect(page.getByText(/^17\.\d+ · your layer$/)).toHaveCount(1, { timeout: 120_000 });
  await expect(page.getByRole('button', { name: 'Close the steps' })).toBeVisible({ timeout: 120_000 });
  expect((await inNode(name, 'node-2', 'cat', '/etc/mine')).trim()).toBe(name);
});
