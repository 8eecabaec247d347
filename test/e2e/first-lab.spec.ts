import { expect, test, useApp } from './app.ts';
import { expectOneStory, recordCard } from './card-record.ts';
import { inNode, objectsOf } from './docker.ts';
import { currentStep, deployed } from './home-page.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf } from './runs.ts';

const app = useApp();

test('the first lab of the README is deployed, used in a shell, broken, repaired and destroyed', async ({ page }) => {
  test.setTimeout(300_000);
  await app.open(page);
  await page.getByRole('button', { name: 'Deploy MicroOVN', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/microovn-\d+$/);
  const name = page.url().split('/').at(-1) ?? '';
  app.made(name);
  await expect(currentStep(page, 'microovn cluster')).toBeVisible({ timeout: 60_000 });
  await deployed(page);
  const lab = new LabPage(page);
  await lab.ready();

  const shell = await lab.openShell('node-2');
  expect(await shell.ask('microovn.ovn-sbctl show | grep -c ^Chassis')).toBe('3');

  const leader = await leaderOf(app.client, name, 'nb');
  const others = ['node-1', 'node-2', 'node-3'].filter((node) => node !== leader);
  await recordCard(page);
  await lab.agree(await lab.breakNode(leader, 'Kill'));
  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, killed`));
  // MicroOVN's election timer is 16 s, and a split vote takes another.
  await expect(lab.cell('OVN Northbound')).toContainText(new RegExp(`(${others.join('|')}) leads`), {
    timeout: 60_000,
  });
  await expect(lab.verdict).toHaveText('Cannot lose another node', { timeout: 60_000 });
  await lab.dock.getByRole('tab', { name: 'Recorder' }).click();
  await expect(lab.recorder).toContainText(`${leader} killed`);
  await expect(lab.incident).toContainText(`${leader} is down`);
  await inNode(name, others[0] ?? '', 'microovn.ovn-nbctl', '--timeout=30', 'ls-add', 'meanwhile');

  const repairedAt = Date.now();
  await lab.incident.getByRole('button', { name: `Start ${leader}` }).click();
  await expect(lab.incident.getByRole('status')).toContainText('Recovered', { timeout: 90_000 });
  await lab.ready();
  await app.expectTunnels(name);
  expect(await inNode(name, leader, 'microovn.ovn-nbctl', '--timeout=30', 'ls-list')).toContain('meanwhile');
  await page.keyboard.press('Escape');
  await expect(lab.incident).toContainText(new RegExp(`You killed ${leader}.*You started ${leader}`, 's'));
  await expectOneStory(page, { repairedAt, repairs: new RegExp(`^Start ${leader}$`) });
  await lab.incident.getByRole('button', { name: 'Dismiss' }).click();
  await expect(lab.incident).toHaveCount(0);

  await lab.ofLab('Destroy…');
  await lab.agree(page.getByRole('dialog', { name: `Destroy ${name}?` }));
  await expect(page.getByRole('region', { name: 'Receipt' })).toContainText('No container, network or volume', {
    timeout: 60_000,
  });
  expect(await objectsOf(name)).toEqual([]);
});
