import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { driveElectron } from '../desktop/electron-driver.ts';
import {
  buildDeployLink,
  deployAndType,
  isNodeRunning,
  quitDuringRun,
  startLongExperiment,
} from '../desktop/lab-steps.ts';
import { withPackagedApp } from '../desktop/packaged-app.ts';
import { expect, freshName, startDesktop, test } from './app.ts';
import { objectsOf, sweep } from './docker.ts';
import { electronBinary } from './electron-binary.ts';

const binary = electronBinary();
const noElectron = 'Electron is not installed on this machine, so the tests of the desktop app are skipped.';
/** The program of an installed package, e.g. `/opt/Quorate/quorate-desktop`. Its `quorate` must be on the PATH. */
const packagedApp = process.env['QUORATE_PACKAGED_APP'] ?? '';

test('the desktop app opens on Home, connects to its backend, and asks before it follows a link', async () => {
  test.skip(binary === null, noElectron);
  const desktop = await startDesktop({}, 'quorate://deploy/ovn-raft?name=e2e-desktop');
  try {
    const { page } = desktop;
    await expect(page.getByRole('dialog', { name: 'Deploy OVN on Raft' })).toContainText('Filled in from a link.');
    await page.getByRole('button', { name: 'Cancel' }).click();
    await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible();
    expect(await page.evaluate(() => ['quorate' in window, 'require' in window, 'process' in window])).toEqual([
      true,
      false,
      false,
    ]);
  } finally {
    await desktop.close();
  }
});

test('the desktop app deploys a lab, opens a terminal, and rolls back a run when it quits', async () => {
  test.skip(binary === null, noElectron);
  test.setTimeout(900_000);
  const lab = freshName('desktop');
  const desktop = await startDesktop({}, buildDeployLink(lab));
  try {
    await deployAndType(desktop.page, lab);
    await quitDuringRun(await driveElectron(desktop.app, desktop.page), lab);
  } finally {
    await desktop.close().finally(() => sweep(lab));
  }
});

test('the packaged app deploys a lab, opens a terminal, rolls back at SIGTERM, and has a working `quorate`', async () => {
  test.skip(packagedApp === '', 'QUORATE_PACKAGED_APP names no installed app.');
  test.setTimeout(1_200_000);
  const lab = freshName('packaged');
  const quorate = async (...words: readonly string[]) => (await promisify(execFile)('quorate', words)).stdout;
  try {
    await withPackagedApp([packagedApp, buildDeployLink(lab)], async (page, app) => {
      await deployAndType(page, lab);
      await startLongExperiment(page, lab);
      app.kill('SIGTERM');
      await once(app, 'exit');
    });
    expect(await isNodeRunning(lab, 'node-2')).toBe(true);
    await quorate('wait', lab, '--for', 'healthy');
    expect((await quorate('exec', lab, 'node-1', '--', 'hostname')).trim()).toBe('node-1');
    await quorate('destroy', lab, '--yes');
    expect(await objectsOf(lab)).toEqual([]);
  } finally {
    await sweep(lab);
  }
});
