import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  buildDeployLink,
  deployAndType,
  isNodeRunning,
  quitDuringRun,
  startLongExperiment,
} from '../desktop/lab-steps.ts';
import { isAlive, StandIn, type StandInApp } from '../desktop/stand-in.ts';
import { expect, freshName, test } from './app.ts';
import { sweep } from './docker.ts';
import { LabPage } from './lab-page.ts';

/** The steps of electron.spec.ts on the stand-in for Electron, and the ways to quit that follow from them. */
test.describe.configure({ mode: 'serial', timeout: 900_000 });
// A test that quits must not stop the labs of other tests, so its lab has an owner of its own.
const lab = freshName('desktop');
const environment = { SUDO_USER: lab };
let standIn: StandIn;
test.beforeAll(async () => {
  standIn = await StandIn.create();
});
test.afterAll(async () => {
  await standIn.remove().finally(() => sweep(lab));
});

async function openLab(app: StandInApp) {
  const page = await app.getPage();
  await expect(page.getByRole('banner')).toBeVisible({ timeout: 60_000 });
  await page.evaluate((name) => (location.hash = `#/lab/${name}`), lab);
  return page;
}

test('the app deploys a lab, opens a terminal, and rolls back a run when it quits @browser', async () => {
  const app = await standIn.start(environment, buildDeployLink(lab));
  const driver = await app.drive();
  await deployAndType(driver.page);
  await quitDuringRun(driver, lab);
  expect(await app.exited).toBe(0);
});

test('the backend rolls back a run after the main process was killed @browser', async () => {
  const app = await standIn.start(environment);
  await startLongExperiment(await openLab(app), lab);
  const backend = standIn.listBackends().at(-1) as number;
  app.process.kill('SIGKILL');
  await expect.poll(() => isAlive(backend), { timeout: 180_000 }).toBe(false);
  expect(await isNodeRunning(lab, 'node-2')).toBe(true);
  await standIn.reset();
});

test('the app saves the data of a lab, and a full disk costs only another try @browser', async () => {
  const app = await standIn.start(environment);
  const page = await openLab(app);
  const { saveAs, close } = await app.drive();
  const labPage = new LabPage(page);
  await labPage.ready();
  await labPage.ofLab('Save data…');
  const dialog = page.getByRole('dialog');
  const press = (name: string) => dialog.getByRole('button', { name }).click({ timeout: 120_000 });
  await press('Save as…');
  await saveAs(null);
  await press('Save as…');
  await saveAs('/dev/full');
  await expect(dialog).toContainText('Cannot write /dev/full: no space left on device.');

  await press('Try again');
  await press('Save as…');
  await saveAs(join(standIn.folder, 'mine.backup'));
  await expect(page.getByText(`Saved the data of ${lab} as mine.backup`)).toBeVisible();
  expect(await readFile(join(standIn.folder, 'mine.backup'), 'utf8')).toContain('OVN_Northbound');
  await close();
});

test('the app notifies of the end of a run, and stops the lab when it quits @browser', async () => {
  const app = await standIn.start({ ...environment, DOUBLE_FAILS: 'notification' });
  const page = await openLab(app);
  await startLongExperiment(page, lab, '12s');
  await page.evaluate(() => (location.hash = '#/results'));
  expect(await app.waitFor('notification')).toEqual({
    title: expect.stringContaining('Long outage'),
    body: 'Finished.',
  });
  await app.waitFor('bounce');
  expect(standIn.readLog()).toContain('A notification was not shown: The app is not signed.');
  app.send({ do: 'click-notification' });
  await expect(page).toHaveURL(new RegExp(`#/lab/${lab}$`));

  app.send({ do: 'close-window' });
  expect(await app.answer('Stop the Lab')).toMatchObject({
    message: 'A lab keeps running after Quorate quits.',
    detail: expect.stringContaining(lab),
  });
  expect(await app.exited).toBe(0);
  const running = await Promise.all(['node-1', 'node-2', 'node-3'].map((node) => isNodeRunning(lab, node)));
  expect(running).toEqual([false, false, false]);
});
