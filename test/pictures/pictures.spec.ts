import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test, useApp } from '../e2e/app.ts';
import { root } from '../e2e/backend.ts';
import { inNode, sweep } from '../e2e/docker.ts';
import { deployNamed, stepsOf, deployed } from '../e2e/home-page.ts';
import { LabPage } from '../e2e/lab-page.ts';
import { drawn } from '../e2e/lab/network.ts';
import { leaderOf } from '../e2e/runs.ts';
import { capture, save } from './picture.ts';

/** The pictures of the manual: `npm run pictures`. Each test has a lab of its own, and only one lab runs at a time. */
const state = join(root, 'test', 'output', 'pictures-state');
// Drills and walkthroughs of an earlier run would be in the pictures.
const forget = () => rm(state, { recursive: true, force: true });
test.beforeAll(forget);
const app = useApp({ XDG_STATE_HOME: state });
test.afterAll(forget);
// The suggestions for a first lab are only shown if the engine has no other lab.
test.beforeEach(({ page }) => page.addInitScript(() => localStorage.setItem('quorate.firstLab', '')));

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function open(page: Page, name: string): Promise<LabPage> {
  await app.open(page, `/lab/${name}`);
  return new LabPage(page);
}

test('deploy, lab', async ({ page }) => {
  const name = 'manual-1';
  await app.open(page);
  await deployNamed(page, 'MicroOVN', name);
  app.made(name);
  // A join can take less than a second, so this looks in every frame.
  await page.waitForFunction(
    () =>
      document.querySelector('[aria-current="step"]')?.textContent.includes('cluster join') === true &&
      document.querySelector('[data-region="strip"]')?.textContent.includes('unknown') === false,
    null,
    { timeout: 120_000 },
  );
  const deploy = await capture(page);
  expect(await stepsOf(page).isVisible(), 'The deploy ended before its picture was taken.').toBe(true);
  await save('deploy', deploy);

  await deployed(page);
  const lab = new LabPage(page);
  await lab.ready();
  await page.getByRole('switch', { name: 'Keep writing' }).click();
  await expect(lab.strip).toContainText(/acknowledged\s*[2-9]\d/);
  const leader = await leaderOf(app.client, name, 'nb');
  await lab.agree(await lab.breakNode(leader, 'Kill'));
  await lab.side.getByRole('button', { name: 'Close' }).click();
  await expect(lab.verdict).toHaveText('Cannot lose another node', { timeout: 90_000 });
  await expect(lab.incident).toContainText('No acknowledged write is lost', { timeout: 60_000 });
  await expect(lab.strip).toContainText('Last outage', { timeout: 60_000 });
  await expect(page.getByText('ms per write')).toBeVisible();
  await save('lab', await capture(page));
  await sweep(name);
});

test('forming', async ({ page }) => {
  const name = await app.deploy({ recipe: 'microovn', name: 'manual-1', settings: { form: false } });
  const lab = await open(page, name);
  const next = page.locator('[data-region="forming"] [aria-current="step"]');
  for (const title of ['Bootstrap node-1', 'Create a token for node-2']) {
    await expect(next).toContainText(title, { timeout: 60_000 });
    await button(page, 'Run').click();
  }
  await expect(lab.node('node-2')).toContainText('token issued', { timeout: 60_000 });
  await save('forming', await capture(page));
  await sweep(name);
});

test('network, drill', async ({ page }) => {
  const name = await app.deploy({ recipe: 'ovn-raft', name: 'manual-2', settings: { example: true } });
  const lab = await open(page, name);
  await lab.ready();

  await button(page, 'Network').click();
  await drawn(page, 'Port web-1').click();
  await button(page, 'Trace from here').click();
  await lab.dock.getByLabel('To', { exact: true }).selectOption('db-1');
  await lab.dock.getByLabel('Protocol').selectOption('TCP');
  await button(page, 'Send for real').click();
  await expect(lab.dock).toContainText('A real packet did not arrive, as the trace says.');
  await drawn(page, 'Switch db').click();
  await save('network', await capture(page));

  await button(page, 'Cluster').click();
  await lab.dock.getByRole('tab', { name: 'Recorder' }).click();
  const leader = await leaderOf(app.client, name, 'nb');
  await lab.drill(leader, false);
  const drill = page.getByRole('complementary', { name: `Drill: kill ${leader}` });
  await expect(drill).toContainText(/Lost\s*none/);
  await expect(lab.verdict).toHaveText('Cannot lose another node');
  await save('drill', await capture(page));
  await sweep(name);
});

test('walkthrough', async ({ page }) => {
  const name = await app.deploy({ recipe: 'microovn', name: 'manual-1' });
  await (await open(page, name)).ready();
  await page.keyboard.press('Control+Shift+P');
  await page.keyboard.type(`Your first lab ${name}`);
  await page.keyboard.press('Enter');
  const pane = page.getByRole('region', { name: 'Walkthrough', exact: true });
  await pane.getByRole('button', { name: /^(Next|Skip)$/ }).waitFor();
  const [ping, write] = [pane.locator('.command').first(), pane.locator('.command').last()];
  for (const command of [ping, write]) {
    await command.getByRole('button', { name: /^Run on/ }).click();
    await expect(command).toHaveAttribute('data-state', 'done');
  }
  await expect(button(page, 'Next')).toBeEnabled();
  await save('walkthrough', await capture(page));
  await sweep(name);
});

test('zones', async ({ page }) => {
  const name = await app.deploy({ recipe: 'patroni', name: 'manual-4', zones: 'east=2,west=1' });
  const lab = await open(page, name);
  await expect(lab.verdict).toHaveText('Can lose any 1 node, but not east');
  await page.getByRole('switch', { name: 'Keep writing' }).click();
  await expect(lab.strip).toContainText(/acknowledged\s*[2-9]\d/);
  await save('zones', await capture(page));
  await sweep(name);
});

test('replication', async ({ page }) => {
  const name = await app.deploy({ recipe: 'postgres', name: 'manual-3' });
  const lab = await open(page, name);
  await inNode(name, 'node-3', 'psql', '-c', 'SELECT pg_wal_replay_pause()');
  const shell = await lab.openShell('node-1');
  await shell.type("psql -c 'CREATE TABLE numbers AS SELECT generate_series(1, 50000) AS n'");
  await shell.says('SELECT 50000');
  await shell.type("psql -c 'SELECT application_name, state, sent_lsn, replay_lsn FROM pg_stat_replication'");
  await shell.says('(2 rows)');
  await lab.select('node-3');
  await expect(lab.node('node-3')).toContainText('replay paused');
  await expect(lab.side).toContainText(/\d MB/);
  await save('replication', await capture(page));
});
