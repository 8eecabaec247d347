import type { Page } from '@playwright/test';
import { expect, test, useApp } from './app.ts';
import { startBusyProcesses } from './busy.ts';
import { destroyFirstLab, playFirstLab } from './first-lab.ts';
import { LabPage } from './lab-page.ts';
import { expectTrueStates, logPage, recordPage, type Trouble } from './page-record.ts';
import { finished } from './runs.ts';
import { logViews } from './story.ts';

const app = useApp();
const roundCount = Number(process.env['BUSY_ROUNDS'] ?? 10);
const processCount = Number(process.env['BUSY_PROCESSES'] ?? 8);
const testLimitMs = 1_200_000;
const slowly = { timeout: 300_000 };

test.use({ actionTimeout: slowly.timeout });
test.describe.configure({ timeout: testLimitMs });

let stopBusyProcesses = (): void => undefined;
test.beforeEach(() => {
  stopBusyProcesses = startBusyProcesses(processCount, testLimitMs);
});
test.afterEach(() => stopBusyProcesses());

/** Forms MicroOVN with the card's Run, after a second bootstrap and its Reset. Returns when the lab was in trouble. */
async function formByHand(page: Page): Promise<Trouble> {
  const lab = new LabPage(page);
  const card = page.getByRole('region', { name: 'Form the cluster' });
  const findNext = (title: string) => card.locator('[aria-current="step"]').filter({ hasText: `Next: ${title}` });
  const run = (title: string) => findNext(title).getByRole('button', { name: 'Run', exact: true }).click();
  await run('Bootstrap node-1');
  await expect(findNext('Create a token for node-2')).toBeVisible(slowly);

  const shell = await lab.openShell('node-3');
  const from = Date.now();
  await shell.type('microovn cluster bootstrap');
  await findNext('Reset node-3').getByRole('button', { name: 'Reset node-3…' }).click();
  await page.getByRole('button', { name: 'Reset node-3', exact: true }).click();
  await expect(findNext('Create a token for node-2')).toBeVisible(slowly);
  const to = Date.now();

  for (const node of ['node-2', 'node-3']) {
    await run(`Create a token for ${node}`);
    await run(`Join ${node}`);
  }
  await expect(card).toBeHidden(slowly);
  await expect(lab.verdict).toHaveText('Can lose any 1 node', slowly);
  return { from, to };
}

for (let round = 1; round <= roundCount; round++) {
  test(`round ${round}: every state of the README's first lab is true`, async ({ page }) => {
    await app.open(page);
    await recordPage(page);
    const { name, trouble } = await playFirstLab(app, page, slowly.timeout).catch(async (error: unknown) => {
      await logPage(page);
      throw error;
    });
    expectTrueStates(await logPage(page), trouble);
    await destroyFirstLab(page, name, slowly.timeout);
  });

  test(`round ${round}: forming by hand only goes forward, also after a Reset`, async ({ page }) => {
    await app.open(page);
    await recordPage(page);
    await page.getByRole('button', { name: 'Step by step' }).click();
    await expect(page).toHaveURL(/#\/lab\/microovn-\d+$/, slowly);
    const lab = page.url().split('/').at(-1) ?? '';
    app.made(lab);
    await expect(page.getByRole('region', { name: 'Form the cluster' })).toBeVisible(slowly);
    const stopLogging = logViews(app.client, lab);
    const trouble = await formByHand(page).catch(async (error: unknown) => {
      await Promise.all([logPage(page), stopLogging()]);
      throw error;
    });
    await stopLogging();
    expectTrueStates(await logPage(page), trouble);
    await finished(app.client, (await app.client.call('lab.destroy', { lab })).runId);
  });
}
