import type { Page } from '@playwright/test';
import { expect, test, useApp } from './app.ts';
import { stepsOf, showAllCommands } from './home-page.ts';
import { LabPage } from './lab-page.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';

const app = useApp();

/** Checks that the card's buttons are in view in each size and theme, and keeps a picture of each. */
async function look(page: Page, scene: string, visible: string): Promise<void> {
  for (const [width, height] of [
    [1280, 672],
    [1440, 900],
  ] as const)
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.setViewportSize({ width, height });
      await page.emulateMedia({ colorScheme });
      await expect(page.getByRole('button', { name: visible }).first()).toBeInViewport({ ratio: 1 });
      await page.screenshot({
        path: test.info().outputPath(`${scene}-${width}-${colorScheme}.png`),
        animations: 'disabled',
      });
    }
}

test('one click starts a lab whose card forms the cluster, through a wrong token and a second bootstrap', async ({
  page,
}) => {
  test.setTimeout(420_000);
  await app.open(page);
  await page.getByRole('button', { name: 'Step by step' }).click();
  await expect(page).toHaveURL(/#\/lab\/microovn-\d+$/);
  app.made(page.url().split('/').at(-1) ?? '');
  const lab = new LabPage(page);
  const card = page.getByRole('region', { name: 'Form the cluster' });
  const next = card.locator('[aria-current="step"]');
  const slowly = { timeout: 90_000 };
  const run = async (title: string) => {
    const step = next.filter({ hasText: `Next: ${title}` });
    await step.getByRole('button', { name: 'Run', exact: true }).click(slowly);
  };
  await expect(lab.verdict).toHaveText('No cluster yet', slowly);
  const alarms = new Set<string>();
  const stopWatching = app.client.subscribe('lab', { lab: page.url().split('/').at(-1) ?? '' }, (view) => {
    const { mark, text, detail } = computeVerdict(view, view.at);
    if (mark === 'danger') alarms.add(JSON.stringify([text, detail, view.forming?.nodes, view.warnings]));
  });
  await look(page, 'empty', 'Run');
  await run('Bootstrap node-1');
  await run('Create a token for node-2');
  await expect(lab.node('node-2')).toContainText('token issued', slowly);
  await expect(lab.verdict).toHaveText('One member, no redundancy');
  await expect(next).toContainText('microovn cluster join eyJzZWNyZXQiOi…');
  await look(page, 'token', 'Run');

  const { forming } = await app.client.call('lab.inspect', { lab: page.url().split('/').at(-1) ?? '' });
  const shell = await lab.openShell('node-3');
  await shell.type(forming?.next.command ?? '');
  await expect(card.getByRole('heading')).toHaveText('node-3 could not join', slowly);
  await expect(card).toContainText('does not contain join token name');
  await expect(next).toContainText('Next: Create a token for node-3');
  await expect(lab.incident).toBeHidden();
  await look(page, 'refused', 'Run');

  await shell.type('microovn cluster bootstrap');
  await expect(card.getByRole('heading')).toHaveText('node-3 started a second cluster', slowly);
  await expect(lab.verdict).toHaveText('Two separate clusters');
  await expect(card.getByRole('button', { name: 'Run all remaining' })).toBeHidden();
  await expect(lab.incident).toBeHidden();
  await look(page, 'two-clusters', 'Reset node-3…');
  await card.getByRole('button', { name: 'Reset node-3…' }).click();
  await page.getByRole('button', { name: 'Reset node-3', exact: true }).click();
  await run('Join node-2');

  await expect(next).toContainText('Next: Create a token for node-3', slowly);
  await card.getByRole('button', { name: 'Run all remaining' }).click();
  await expect(lab.verdict).toHaveText('Can lose any 1 node', slowly);
  await expect(stepsOf(page)).toContainText('microovn cluster join');
  await expect(card).toBeHidden();
  stopWatching();
  expect([...alarms]).toEqual([]);
});

test("a deploy of etcd reads like etcd's guide, and stays until it is closed", async ({ page }) => {
  await app.open(page);
  await page.getByRole('button', { name: 'Deploy etcd', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/etcd-\d+$/);
  app.made(page.url().split('/').at(-1) ?? '');
  const steps = stepsOf(page);
  await expect(steps.locator('[aria-current="step"]').filter({ hasText: 'Add node-3' })).toBeVisible({
    timeout: 120_000,
  });
  await page.screenshot({ path: test.info().outputPath('deploying.png') });
  await new LabPage(page).ready();
  await expect(steps).toContainText(
    /Add node-2.*Add a learner.*etcdctl member add node-2 --learner --peer-urls=http:\/\/[\d.]+:2380/,
  );
  await expect(steps).not.toContainText('run-script');
  await look(page, 'deployed', 'Show all');
  await showAllCommands(page);
  await expect(steps).toContainText('Mark node-2 as set up');
});
