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
  const page = await app.getPage();
  await deployAndType(page, lab);
  const requestQuit = async () => app.send({ do: 'close-window' });
  await quitDuringRun({ page, requestQuit, answer: (button) => app.answer(button), exited: app.exited }, lab);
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

test('the app notifies of the end of a run, and stops the lab when it quits @browser', async () => {
  const app = await standIn.start(environment);
  const page = await openLab(app);
  await startLongExperiment(page, lab, '12s');
  await page.evaluate(() => (location.hash = '#/results'));
  expect(await app.waitFor('notification')).toEqual({
    title: expect.stringContaining('Long outage'),
    body: 'Finished.',
  });
  app.send({ do: 'click-notification' });
  await expect(page).toHaveURL(new RegExp(`#/lab/${lab}$`));

  app.send({ do: 'close-window' });
  expect(await app.waitFor('dialog')).toMatchObject({ message: 'A lab keeps running after Quorate quits.' });
  expect((await app.answer('Stop the Lab')).detail).toContain(lab);
  expect(await app.exited).toBe(0);
  const running = await Promise.all(['node-1', 'node-2', 'node-3'].map((node) => isNodeRunning(lab, node)));
  expect(running).toEqual([false, false, false]);
});
