import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { DesktopDriver } from '../desktop/desktop-driver.ts';
import {
  buildDeployLink,
  deployAndType,
  isNodeRunning,
  quitDuringRun,
  startLongExperiment,
} from '../desktop/lab-steps.ts';
import { withPackagedApp } from '../desktop/packaged-app.ts';
import { expect, freshName, startDesktop, test } from './app.ts';
import { root } from './backend.ts';
import { objectsOf, sweep } from './docker.ts';
import { testWindow } from './test-window.ts';

/** The program of an installed package, e.g. `/opt/Quorate/quorate-desktop`. Its `quorate` must be on the PATH. */
const packagedApp = process.env['QUORATE_PACKAGED_APP'] ?? '';

/** These tests run on the stand-in, and with `TEST_WINDOW=electron` in real Electron on every system. */
test.describe('the desktop app without an engine', () => {
  test.describe.configure({ mode: 'serial' });
  const releasedState = join(root, 'test', 'fixtures', 'released', 'ea21df4a', 'state');
  let folder = '';
  let app: DesktopDriver;

  test.beforeAll(async () => {
    folder = await realpath(await mkdtemp(join(tmpdir(), 'quorate-window-')));
    // A stored result is something to save that needs no lab.
    await cp(releasedState, join(folder, 'state', 'quorate'), { recursive: true });
    const environment = { XDG_STATE_HOME: join(folder, 'state'), DOCKER_HOST: `unix://${join(folder, 'none.sock')}` };
    app = await startDesktop(environment, buildDeployLink('e2e-desktop'));
  });
  test.afterAll(() => app.close().finally(() => rm(folder, { recursive: true, force: true, maxRetries: 10 })));

  test('asks before it follows a link, and gives its page no access to Node', async () => {
    const { page } = app;
    const form = page.getByRole('dialog', { name: 'Deploy OVN on Raft' });
    await expect(form).toContainText('Filled in from a link.', { timeout: 60_000 });
    await form.getByRole('button', { name: 'Cancel' }).click();
    await expect(page.getByRole('heading', { name: 'Deploy a cluster' })).toBeVisible();
    expect(await page.evaluate(() => ['quorate', 'require', 'process'].filter((name) => name in window))).toEqual([
      'quorate',
    ]);
  });

  test('opens a lab file that is dropped on it', async () => {
    await writeFile(join(folder, 'dropped.yaml'), 'recipe: ovn-raft\nnodes: 5\n');
    await app.drop(join(folder, 'dropped.yaml'));
    const form = app.page.getByRole('dialog', { name: 'Deploy OVN on Raft' });
    await expect(form).toContainText('dropped.yaml');
    await expect(form.getByLabel('Nodes')).toHaveValue('5');
    await form.getByRole('button', { name: 'Cancel' }).click();
  });

  test('approves a recipe with a subfolder', async () => {
    const recipe = join(folder, 'dropped');
    await cp(join(root, 'resources', 'recipes', 'etcd'), recipe, { recursive: true });
    const text = await readFile(join(recipe, 'recipe.yaml'), 'utf8');
    await writeFile(
      join(recipe, 'recipe.yaml'),
      text.replace('name: etcd\ntitle: etcd', 'name: dropped\ntitle: Dropped'),
    );
    await app.drop(recipe);
    const review = app.page.getByRole('dialog', { name: 'Add the recipe Dropped?' });
    await expect(review).toContainText('data/etcd-data');
    // The dialog only offers this if it knows the folder's path.
    await expect(review.getByRole('checkbox', { name: /^I am the author/ })).toBeVisible();
    await review.getByRole('button', { name: 'Approve and add' }).click();
    await expect(review).toBeHidden();
    await expect(app.page.getByRole('group', { name: 'Your recipes' })).toContainText('Dropped');
  });

  test('says whether a file was saved, but only after the user has chosen it', async () => {
    const { page } = app;
    const capture = 'capture-demo-myehwx4s';
    const saved = join(folder, 'saved');
    await mkdir(saved);
    await page.evaluate((id) => (location.hash = `#/results/${id}`), capture);
    const saveAs = async (path: string | null) => {
      await page.getByRole('button', { name: 'Save', exact: true }).click();
      await page.getByRole('menuitem', { name: 'Save as pcap' }).click();
      return app.saveAs(path);
    };
    const success = page.getByRole('status').filter({ hasText: /^\s*Saved / });

    const { title, defaultPath } = await saveAs(null);
    expect([title, basename(defaultPath)]).toEqual([`Save ${capture}.pcap`, `${capture}.pcap`]);

    await saveAs(join(saved, 'missing', 'a.pcap'));
    const failure = page.getByRole('alert').filter({ hasText: 'Cannot write' });
    await expect(failure).toContainText('a.pcap: no such file or directory.');
    expect([await success.count(), await readdir(saved)]).toEqual([0, []]);

    await writeFile(join(saved, 'mine.pcap'), 'an older file');
    await saveAs(join(saved, 'mine.pcap'));
    await expect(success).toHaveText('Saved mine.pcap');
    await expect(failure).toBeHidden();
    const packets = await readFile(join(releasedState, 'results', 'packets', `${capture}.pcap`));
    expect(await readFile(join(saved, 'mine.pcap'))).toEqual(packets);
    expect(await readdir(saved)).toEqual(['mine.pcap']);
  });
});

test('the desktop app deploys a lab, opens a terminal, and rolls back a run when it quits', async () => {
  test.skip(testWindow === null, 'Without TEST_WINDOW, the long tests take these steps on the stand-in.');
  test.setTimeout(900_000);
  const lab = freshName('desktop');
  const app = await startDesktop({}, buildDeployLink(lab));
  try {
    await deployAndType(app.page);
    await quitDuringRun(app, lab);
  } finally {
    await app.close().finally(() => sweep(lab));
  }
});

test('the packaged app deploys a lab, opens a terminal, rolls back at SIGTERM, and has a working `quorate`', async () => {
  test.skip(packagedApp === '', 'QUORATE_PACKAGED_APP names no installed app.');
  test.setTimeout(1_200_000);
  const lab = freshName('packaged');
  const quorate = async (...words: readonly string[]) => (await promisify(execFile)('quorate', words)).stdout;
  try {
    await withPackagedApp([packagedApp, buildDeployLink(lab)], async (page, app) => {
      await deployAndType(page);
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
