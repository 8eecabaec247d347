import type { Page } from '@playwright/test';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildCli } from '../engine/quorate.ts';
import { isAlive, StandIn } from './stand-in.ts';

/** Tests the bundled main process and preload script, with a stand-in for Electron that opens real Chromium. */
let standIn: StandIn;
beforeAll(async () => {
  await buildCli();
  standIn = await StandIn.create();
}, 300_000);
afterEach(() => standIn.reset(), 120_000);
afterAll(() => standIn.remove());

// With labs on the machine, the app would open one of them instead of Home.
const start = (environment: NodeJS.ProcessEnv = {}, ...words: readonly string[]) =>
  standIn.start({ DOCKER_HOST: `unix://${join(standIn.folder, 'no-engine.sock')}`, ...environment }, ...words);
const engineStatus = (page: Page) => page.getByText(/Docker is not responding|No container engine/).first();
const limits = { timeout: 120_000 };

test('the app connects its page, passes links to the first instance, and leaves only its bounds', limits, async () => {
  const first = await start();
  const page = await first.getPage();
  expect(first.events.filter((event) => !['show', 'menu', 'permissions'].includes(event)).slice(0, 7)).toEqual([
    'schemes',
    'lock',
    'deep links',
    'ready',
    'handle',
    'window',
    'load',
  ]);
  expect(await first.waitFor('schemes')).toMatchObject([
    { scheme: 'quorate-app', privileges: { standard: true, secure: true } },
  ]);
  // Only the backend knows this, so it came through the backend's process, the port and the preload script.
  await engineStatus(page).waitFor();
  expect(page.url()).not.toContain('token');
  await expect.poll(() => standIn.readLog(), { timeout: 30_000 }).toContain('The page has connected.');

  // On a slow machine, the app has offered the browser until now.
  const earlierEventCount = first.events.length;
  const listLaterEvents = () => first.events.slice(earlierEventCount);

  const second = await start({}, 'quorate://deploy/ovn-raft?nodes=1');
  expect(await second.exited).toBe(0);
  expect(second.events).toEqual(['schemes', 'second instance', 'quit']);
  const form = page.getByRole('dialog', { name: /OVN on Raft/ });
  await form.waitFor();
  expect(await form.getByLabel('Nodes').inputValue()).toBe('1');
  // The link disappears from the address, so that a reload does not ask again.
  expect(page.url()).not.toContain('link');
  expect(listLaterEvents().filter((event) => ['show', 'focus'].includes(event))).toEqual(['show', 'focus']);

  first.send({ do: 'choose', label: 'Quorate Manual' });
  await page.getByRole('dialog', { name: /Manual/i }).waitFor();

  const bounds = { x: 30, y: 40, width: 1100, height: 700 };
  first.send({ do: 'move', bounds });
  first.send({ do: 'close-window' });
  expect(await first.exited).toBe(0);
  expect(listLaterEvents()).not.toContain('dialog');
  expect(standIn.readLog()).toContain('The backend has exited with 0.');
  expect(standIn.listBackends().filter(isAlive)).toEqual([]);
  expect(await (await start({ DOUBLE_CHROMIUM: '' })).waitFor('window')).toMatchObject(bounds);
});

test('from a clone, the app takes no links, and reports and restarts a backend that dies', limits, async () => {
  const app = await start({ DOUBLE_PACKAGED: 'no' });
  const page = await app.getPage();
  await engineStatus(page).waitFor();
  process.kill(standIn.listBackends()[0] as number, 'SIGKILL');
  await page.getByText('The Quorate backend stopped unexpectedly (it was killed').waitFor();
  await expect.poll(() => standIn.listBackends(), { timeout: 30_000 }).toHaveLength(2);
  await page.getByText('The Quorate backend is not responding').waitFor({ state: 'hidden' });
  expect(app.events).not.toContain('deep links');

  await page.getByRole('button', { name: 'Save diagnostics…' }).click();
  const driver = await app.drive();
  await driver.saveAs('/dev/full');
  expect(await app.answer('OK')).toMatchObject({
    message: 'The diagnostics were not saved.',
    detail: 'Cannot write /dev/full: no space left on device.',
  });
  app.send({ do: 'choose', label: 'Save Diagnostics…' });
  await driver.saveAs(join(standIn.folder, 'diagnostics.txt'));
  expect((await app.answer('Show File')).message).toBe('The diagnostics were saved.');
  const diagnostics = await readFile((await app.waitFor('show file')) as string, 'utf8');
  expect(diagnostics).toContain('Quorate 0.0.0, from a clone');
  expect(diagnostics).toContain('no-engine.sock');
  expect(diagnostics).toContain('The backend has exited with SIGKILL.');

  app.send({ do: 'close-window' });
  expect(await app.exited).toBe(0);
  expect(standIn.listBackends().filter(isAlive)).toEqual([]);
});

test('a backend that crashes at its start says why, and is then only started on request', limits, async () => {
  const script = join(standIn.folder, 'dist', 'backend.js');
  const original = await readFile(script);
  onTestFinished(() => writeFile(script, original));
  await writeFile(script, 'throw new TypeError("cannot log in with pass" + "word=hunter" + 2);');
  const app = await start();
  const page = await app.getPage();
  await page.getByText('keeps crashing at its start (TypeError: cannot log in with password=$PASSWORD)').waitFor();
  expect(standIn.listBackends()).toHaveLength(3);
  expect(standIn.readLog()).toContain('backend: TypeError: cannot log in');
  expect(standIn.readLog()).not.toContain('hunter2');

  await writeFile(script, original);
  await page.getByRole('status').getByRole('button', { name: 'Try again' }).click();
  await engineStatus(page).waitFor();
  expect(await page.getByText('keeps crashing').count()).toBe(0);
  app.process.kill('SIGTERM');
  expect(await app.exited).toBe(0);
  expect(standIn.readLog()).toMatch(/Quitting because of SIGTERM\.\n.*The backend has exited with 0\./);
});

test.each([
  ['before Electron is ready', 'setAboutPanelOptions'],
  ['after Electron is ready', 'setApplicationMenu'],
])('an error %s is shown, and the app exits with 1', limits, async (_when, call) => {
  const app = await start({ DOUBLE_CHROMIUM: '', DOUBLE_FAILS: call });
  expect(await app.waitFor('error box')).toEqual({
    title: 'Quorate could not start.',
    content: `TypeError: ${call} has failed\n\nThe log is ${join(standIn.stateFolder, 'logs', 'desktop.log')}.`,
  });
  expect(await app.exited).toBe(1);
  expect(app.errorLines).toContain(`TypeError: ${call} has failed`);
  expect(standIn.readLog()).toContain(`The start has failed: TypeError: ${call} has failed\n    at `);
});

test('a profile that cannot be locked is not taken for another instance', limits, async () => {
  const profile = join(standIn.folder, 'userData');
  await rm(profile, { recursive: true, force: true });
  await writeFile(profile, '');
  onTestFinished(() => rm(profile));
  const app = await start({ DOUBLE_CHROMIUM: '' });
  expect(await app.waitFor('error box')).toMatchObject({ content: expect.stringContaining(profile) });
  expect(await app.exited).toBe(1);
});

test.each([
  ['cannot be parsed', 'export {', 'SyntaxError'],
  ['needs what Electron lacks', 'import { nothing } from "electron";', 'nothing'],
  ['throws', 'throw new Error("pass" + "word=hunter" + 2);', 'password=$PASSWORD'],
  ['throws in a callback', 'export const launch = () => new Promise(() => setImmediate(() => { throw 7; }));', '7'],
])('a main module that %s is reported too', limits, async (_what, source, text) => {
  const script = join(standIn.folder, 'dist', 'launch.js');
  const original = await readFile(script);
  onTestFinished(() => writeFile(script, original));
  await writeFile(script, source);
  const app = await start({ DOUBLE_CHROMIUM: '' });
  const { content } = (await app.waitFor('error box')) as { content: string };
  expect(content.split('\n')[0]).toContain(text);
  expect(await app.exited).toBe(1);
});
