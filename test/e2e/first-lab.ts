import type { Page } from '@playwright/test';
import { expect as expectSoon, type App } from './app.ts';
import { expectOneStory, recordCard } from './card-record.ts';
import { inNode, objectsOf } from './docker.ts';
import { currentStep, deployed } from './home-page.ts';
import { LabPage } from './lab-page.ts';
import type { Trouble } from './page-record.ts';
import { leaderOf } from './runs.ts';

/**
 * Plays the README's first lab, starting on Home: it is deployed, used in a shell, broken and repaired.
 * @param timeout the limit of each wait, in milliseconds
 */
export async function playFirstLab(app: App, page: Page, timeout: number): Promise<{ name: string; trouble: Trouble }> {
  const expect = expectSoon.configure({ timeout });
  await page.getByRole('button', { name: 'Deploy MicroOVN', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/microovn-\d+$/);
  const name = page.url().split('/').at(-1) ?? '';
  app.made(name);
  await expect(currentStep(page, 'microovn cluster')).toBeVisible();
  await deployed(page, { timeout });
  const lab = new LabPage(page);
  await lab.ready(timeout);

  const shell = await lab.openShell('node-2');
  expect(await shell.ask('microovn.ovn-sbctl show | grep -c ^Chassis')).toBe('3');

  const leader = await leaderOf(app.client, name, 'nb');
  const others = ['node-1', 'node-2', 'node-3'].filter((node) => node !== leader);
  await recordCard(page);
  const from = Date.now();
  await lab.agree(await lab.breakNode(leader, 'Kill'));
  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, killed`));
  // MicroOVN's election timer is 16 s, and a split vote takes another.
  await expect(lab.cell('OVN Northbound')).toContainText(new RegExp(`(${others.join('|')}) leads`));
  await expect(lab.verdict).toHaveText('Cannot lose another node');
  await lab.dock.getByRole('tab', { name: 'Recorder' }).click();
  await expect(lab.recorder).toContainText(`${leader} killed`);
  await expect(lab.incident).toContainText(`${leader} is down`);
  await inNode(name, others[0] ?? '', 'microovn.ovn-nbctl', '--timeout=30', 'ls-add', 'meanwhile');

  const repairedAt = Date.now();
  await lab.incident.getByRole('button', { name: `Start ${leader}` }).click();
  await expect(lab.incident.getByRole('status')).toContainText('Recovered');
  await lab.ready(timeout);
  await app.expectTunnels(name);
  expect(await inNode(name, leader, 'microovn.ovn-nbctl', '--timeout=30', 'ls-list')).toContain('meanwhile');
  await page.keyboard.press('Escape');
  await expect(lab.incident).toContainText(new RegExp(`You killed ${leader}.*You started ${leader}`, 's'));
  await expectOneStory(page, { repairedAt, repairs: new RegExp(`^Start ${leader}$`) });
  await lab.incident.getByRole('button', { name: 'Dismiss' }).click();
  await expect(lab.incident).toHaveCount(0);
  return { name, trouble: { from, to: Date.now() } };
}

/** Destroys the lab that the page shows, and checks that nothing is left. */
export async function destroyFirstLab(page: Page, name: string, timeout: number): Promise<void> {
  const expect = expectSoon.configure({ timeout });
  const lab = new LabPage(page);
  await lab.ofLab('Destroy…');
  await lab.agree(page.getByRole('dialog', { name: `Destroy ${name}?` }));
  await expect(page.getByRole('region', { name: 'Receipt' })).toContainText('No container, network or volume');
  expect(await objectsOf(name)).toEqual([]);
}
