import { expect, type Page } from '@playwright/test';
import { docker } from '../e2e/docker.ts';
import { LabPage } from '../e2e/lab-page.ts';
import type { DesktopDriver } from './desktop-driver.ts';
import { deployed } from '../e2e/home-page.ts';

/** Returns the link with which an app must be started for {@link deployAndType}. */
export const buildDeployLink = (lab: string) => `quorate://deploy/ovn-raft?name=${lab}`;

/** Asks Docker, not Quorate, whether a node is running. */
export const isNodeRunning = async (lab: string, node: string) =>
  (await docker('inspect', '--format', '{{.State.Running}}', `${lab}-${node}`)) === 'true';

/** Confirms the deploy that the link asks for, and runs a command in a terminal of the new lab. */
export async function deployAndType(page: Page): Promise<void> {
  const form = page.getByRole('dialog', { name: 'Deploy OVN on Raft' });
  await expect(form).toContainText('Filled in from a link.', { timeout: 60_000 });
  await form.getByRole('button', { name: /^Deploy/ }).click({ timeout: 60_000 });
  // A machine without the node image builds it first.
  await deployed(page, { timeout: 600_000 });
  const labPage = new LabPage(page);
  await labPage.ready();
  const shell = await labPage.openShell('node-1');
  expect(await shell.ask('hostname')).toBe('node-1');
}

/** Starts an experiment that kills node-2 and leaves it down for `duration`. Returns when the node is down. */
export async function startLongExperiment(page: Page, lab: string, duration = '10m'): Promise<void> {
  const labPage = new LabPage(page);
  await labPage.ready();
  const sheet = await labPage.test('Experiment');
  await sheet.getByRole('radio', { name: 'From a file' }).check();
  const buffer = Buffer.from(`experiment: Long outage\nsteps:\n  - kill: node-2\n  - wait: ${duration}\n  - recover\n`);
  const chooser = page.waitForEvent('filechooser');
  await sheet.getByRole('button', { name: 'Choose file…' }).click();
  await (await chooser).setFiles({ name: 'long.experiment.yaml', mimeType: 'application/yaml', buffer });
  await sheet.getByRole('button', { name: 'Run the experiment' }).click({ timeout: 60_000 });
  await expect.poll(() => isNodeRunning(lab, 'node-2'), { timeout: 120_000, intervals: [1000] }).toBe(false);
}

/** Quits during a run. The user first chooses to wait, then stays, and finally has the run rolled back. */
export async function quitDuringRun(app: DesktopDriver, lab: string): Promise<void> {
  const { page } = app;
  await startLongExperiment(page, lab);

  await app.requestQuit();
  expect((await app.answer('Wait, Then Quit')).detail).toContain('Long outage');
  expect((await app.answer('Keep Running')).detail).toContain(lab);
  const notice = page.getByRole('status').filter({ hasText: 'Quorate will quit when this has ended' });
  await expect(notice).toContainText('Long outage');
  await notice.getByRole('button', { name: 'Stay' }).click();
  await expect(notice).toBeHidden();
  expect(await isNodeRunning(lab, 'node-2')).toBe(false);

  await app.requestQuit();
  await app.answer('Cancel and Roll Back');
  await app.answer('Keep Running');
  await app.exited;
  expect(await isNodeRunning(lab, 'node-2')).toBe(true);
}
