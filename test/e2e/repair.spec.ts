import { join } from 'node:path';
import type { Page } from '@playwright/test';
import type { RequestInput } from '../../shared/model/request.ts';
import type { NodeAction } from '../../shared/model/node-action.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { root } from './backend.ts';
import { inNode } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';

const app = useApp();
const slow = { timeout: 90_000 };
let name = '';

test.describe.configure({ timeout: 400_000 });
test.afterEach(async () => {
  await finished(app.client, (await app.client.call('lab.destroy', { lab: name })).runId);
});

const act = (action: NodeAction, ...nodes: readonly string[]) =>
  Promise.all(nodes.map((node) => app.client.call('node.act', { lab: name, node, action })));
const buttons = (page: Page) => page.getByRole('group', { name: 'Repairs' }).getByRole('button');
const risky = async (page: Page) => (await new LabPage(page).showWays('Risky ways')).getByRole('button');
const steps = (page: Page) => page.locator('[data-region="steps"]');
const picture = (page: Page, of: string) =>
  page.screenshot({ path: join(root, 'test', 'output', 'screenshots', `repair-${of}.png`) });

async function open(page: Page, input: Omit<RequestInput, 'name'>): Promise<LabPage> {
  name = await app.deploy({ ...input, name: freshName('repair') });
  await app.open(page, `/lab/${name}`);
  return new LabPage(page);
}

/** Presses a button that ends with "…", and confirms its dialog. */
async function confirm(page: Page, title: string, where = buttons(page)): Promise<void> {
  await where.filter({ hasText: title }).click(slow);
  await page.getByRole('dialog').getByRole('button').last().click();
}

async function closeSteps(page: Page): Promise<void> {
  await expect(steps(page)).toContainText(': Done', slow);
  await page.getByRole('button', { name: 'Close the steps' }).click();
}

test('postgres: the incident leads from a dead primary through a split back to a primary with standbys', async ({
  page,
}) => {
  const lab = await open(page, { recipe: 'postgres' });
  const sql = (node: string, statement: string) =>
    inNode(name, node, 'runuser', '-u', 'postgres', '--', 'psql', '-XAtc', statement);
  await expect(lab.verdict).toHaveText('Can lose only node-2 or node-3', slow);
  await act('kill', 'node-1');
  await expect(buttons(page)).toHaveText(['Start node-1'], slow);
  await picture(page, 'postgres-no-primary');
  await confirm(page, 'Promote node-2…', await risky(page));
  await closeSteps(page);

  await (await risky(page)).getByText('Start node-1…').click(slow);
  await page.getByRole('button', { name: 'Start node-1 anyway' }).click();
  await expect(lab.verdict).toHaveText('PostgreSQL is split', slow);
  await sql('node-1', 'CREATE TABLE only_here AS SELECT 1');
  await expect(await risky(page)).toHaveText(['Make node-1 a standby…']);
  await picture(page, 'postgres-split');
  await confirm(page, 'Make node-1 a standby…', await risky(page));
  await expect(steps(page)).toContainText('Data would be lost', slow);
  await picture(page, 'postgres-refused');
  await confirm(page, 'Make node-1 a standby by force…', page.getByRole('button'));
  await closeSteps(page);
  await expect(lab.verdict).toHaveText('Can lose only node-1 or node-3', slow);

  await act('kill', 'node-2');
  await confirm(page, 'Promote node-', await risky(page));
  await closeSteps(page);
  await page.reload();
  await buttons(page).getByText('Bring node-2 back as a standby').click(slow);
  await closeSteps(page);
  expect(await sql('node-2', 'SELECT pg_is_in_recovery()')).toMatch(/^t/);
});

test('lxd: without a quorum, the menu has no action that needs the database, and the incident recovers it', async ({
  page,
}) => {
  const lab = await open(page, { recipe: 'lxd' });
  await lab.ready();
  expect(await app.client.call('lab.possibleActions', { lab: name })).toContain('upgrade');
  await act('kill', 'node-1', 'node-2');
  await expect(buttons(page)).toHaveText(['Start node-1 and node-2'], slow);
  await expect(await risky(page)).toHaveText(['Recover the quorum with node-3…'], slow);
  await page.getByRole('button', { name: /^More about/ }).click();
  await expect(page.getByRole('menuitem', { name: 'Show as script…' })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: 'Actions' })).toBeHidden(slow);
  await picture(page, 'lxd-no-quorum');
  await page.keyboard.press('Escape');
  await confirm(page, 'Recover the quorum with node-3…', await risky(page));
  await closeSteps(page);
  await expect(lab.verdict).toHaveText('Single node, no redundancy', slow);
});

test('ovn-raft: a deploy shows no warning, and the incident starts, resumes and reconnects nodes', async ({ page }) => {
  await app.open(page);
  const started = await app.client.call('lab.deploy', { recipe: 'ovn-raft', name: freshName('repair') });
  name = started.lab;
  const coloured = new Set<string>();
  await page.exposeFunction('sawColour', (text: string) => coloured.add(text));
  await page.evaluate((lab) => {
    const report = (globalThis as unknown as { sawColour: (text: string) => void }).sawColour;
    new MutationObserver(() => {
      for (const one of document.querySelectorAll('[data-region="strip"] :is(.verdict, .cell):is(.warn, .danger)'))
        report(one.textContent);
    }).observe(document.body, { subtree: true, attributes: true, childList: true });
    location.hash = `/lab/${lab}`;
  }, name);
  await finished(app.client, started.runId);
  const lab = new LabPage(page);
  await lab.ready();
  expect([...coloured]).toEqual([]);

  await Promise.all([act('kill', 'node-1'), act('pause', 'node-2')]);
  await expect(buttons(page)).toHaveText(['Start node-1'], slow);
  await picture(page, 'ovn-no-quorum');
  await (await lab.showWays('Other ways')).getByText('Resume node-2').click();
  await expect(lab.verdict).toHaveText('Cannot lose another node', slow);
  await buttons(page).getByText('Start node-1').click();
  await lab.ready();
  await act('cut', 'node-3');
  await buttons(page).getByText('Reconnect node-3').click();
  await lab.ready();
  await expect(buttons(page)).toHaveCount(0);
});

test('microovn by hand: only members count, and no step has a warning', async ({ page }) => {
  const lab = await open(page, { recipe: 'microovn', settings: { form: false } });
  const microovn = async (node: string, ...words: readonly string[]) =>
    (await inNode(name, node, 'microovn', 'cluster', ...words)).trim();
  const shows = async (headline: string, detail: string, of: string) => {
    await expect(lab.verdict).toHaveText(headline, slow);
    await expect(lab.strip).toContainText(detail, slow);
    await expect(lab.strip.locator('.warn, .danger')).toHaveCount(0);
    expect((await app.client.call('lab.inspect', { lab: name })).warnings).toEqual([]);
    await picture(page, `by-hand-${of}`);
  };
  await shows('No cluster yet', 'Next: Bootstrap node-1', '0');
  await microovn('node-1', 'bootstrap');
  await shows('One member, no redundancy', 'The next join adds a copy', '1');
  await microovn('node-2', 'join', await microovn('node-1', 'add', 'node-2'));
  await shows('Cannot lose a node yet', 'With a third member', '2');
  await microovn('node-3', 'join', await microovn('node-1', 'add', 'node-3'));
  await shows('Can lose any 1 node', '3 of 3 nodes respond', '3');
});
