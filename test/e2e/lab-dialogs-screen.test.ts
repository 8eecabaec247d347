import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, type Download, type Page } from '@playwright/test';
import type { ForwardChoices, ForwardView } from '../../shared/model/forward.ts';
import type { LabFilePreview } from '../../shared/model/lab-file.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { diskFaultsParameter } from '../../electron/core/recipes/disk.ts';
import { LabPage } from './lab-page.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { expectFits } from './layout/layout.ts';
import { test } from './layout/test.ts';
import { lab as labSummary, ready } from './shell/stage.ts';

/** The dialogs that forward ports, move data, lab files and files of nodes, and add a remote. */

const lab = 'microovn-1';
const card: RecipeCard = { ...recipe, loadsData: true, disk: 'can fail', parameters: [diskFaultsParameter] };
const inputsOf = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);
const fromLabMenu = (page: Page, item: string) => new LabPage(page).ofLab(item);
const toBase64 = (text: string) => Buffer.from(text).toString('base64');
const never = () => new Promise(() => undefined);

async function open(
  page: Page,
  answers: ScreenServer['answers'],
  summary: Partial<LabSummary> = {},
  view = labView(healthy),
) {
  const server = await openView(page, view, { 'recipe.list': () => [card], ...answers });
  server.labs([labSummary(lab, ['running', 'running', 'running'], { recipe: card.kind, ...summary })]);
  return server;
}

/** Waits for a toast and closes it, because it would cover the recorder's buttons in the check of the layout. */
const closeToast = (page: Page, text: string) =>
  page.getByRole('status').filter({ hasText: text }).getByRole('button', { name: 'Close' }).click();

async function fromPalette(page: Page, query: string, title: string): Promise<void> {
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').fill(query);
  await expect(page.getByRole('option', { selected: true })).toContainText(title);
  await page.keyboard.press('Enter');
}

const choices: ForwardChoices = {
  machine: 'build-7',
  sshDestination: 'me@10.0.0.5',
  ports: [
    { port: 6641, title: 'OVN Northbound', roles: { leader: 'leader', follower: 'follower' } },
    { port: 6686, title: 'MicroOVN', roles: null },
  ],
};
const forward: ForwardView = {
  id: 'f1',
  lab,
  port: 6641,
  address: '127.0.0.1:16641',
  localPort: 16_641,
  followedRole: 'leader',
  node: 'node-1',
  obstacle: null,
  commands: ['ovn-nbctl --db tcp:127.0.0.1:16641 show'],
};

test('a port is forwarded to the leader, is listed with its machine and its command, and is stopped', async ({
  page,
}) => {
  const server = await open(page, { 'forward.choices': () => choices, 'forward.open': () => forward });
  await fromLabMenu(page, 'Forward a port…');
  const dialog = page.getByRole('dialog', { name: `Forward a port of ${lab}` });
  await expect(dialog).toContainText('127.0.0.1 of build-7');
  await dialog.getByRole('button', { name: 'Forward' }).click();
  await expect.poll(() => inputsOf(server, 'forward.open')).toEqual([{ lab, target: 'leader', port: 6641 }]);

  server.send('forwards', [forward, { ...forward, id: 'f2', lab: 'other', address: '127.0.0.1:9' }]);
  await expect(dialog.getByRole('listitem')).toHaveText(
    /now node-1.*ovn-nbctl --db tcp:127.0.0.1:16641 show.*ssh -N -L \S+ me@10\.0\.0\.5/s,
  );
  server.send('forwards', [{ ...forward, node: null, obstacle: 'No node leads.' }]);
  await expect(dialog.getByRole('listitem')).toContainText('No node leads.');
  await expectFits(page, 'an open forward');
  await dialog.getByRole('button', { name: 'Stop forwarding 127.0.0.1:16641' }).click();
  await expect.poll(() => inputsOf(server, 'forward.close')).toEqual([{ id: 'f1' }]);
});

test("a forward from a node's menu validates its ports, and shows a port in use at its field", async ({ page }) => {
  const inUse = { code: 'input/taken', message: 'Port 8080 of this computer is in use.', field: 'localPort' };
  const server = await open(page, { 'forward.choices': () => choices, 'forward.open': () => Promise.reject(inUse) });
  await nodeOn(page, 'node-2').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Forward a port…' }).click();
  await page.getByRole('combobox', { name: 'Port' }).selectOption('Another port');
  await page.getByLabel('Port number').fill('70000');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Port number')).toHaveAccessibleDescription(/1 to 65535/);
  await page.getByLabel('Port number').fill('80');
  await page.getByLabel('Local port').fill('8080');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Local port')).toHaveAccessibleDescription(/is in use/);
  expect(inputsOf(server, 'forward.open')).toEqual([{ lab, target: 'node-2', port: 80, localPort: 8080 }]);
});

test('a challenge offers no roles to forward to', async ({ page }) => {
  await open(page, { 'forward.choices': () => choices }, { concealed: true });
  await page.getByRole('button', { name: `More about ${lab}` }).click();
  await expectFits(page, 'the menu of a lab');
  await page.getByRole('menuitem', { name: 'Forward a port…' }).click();
  await expect(page.getByRole('combobox', { name: 'Node' }).getByRole('option')).toHaveText([
    'node-1',
    'node-2',
    'node-3',
  ]);
});

const contents = { database: 'OVN Northbound', format: 'standalone database', leftOut: [], notes: [] };
const has = [{ kind: 'Logical_Switch', count: 2, text: '2 switches' }];

test('data becomes a download, which is not called saved, and a failed or cancelled save starts none', async ({
  page,
}) => {
  let parts: unknown[] = [toBase64('first '), toBase64('second'), null].map((base64) => ({ base64 }));
  const server = await open(page, {
    'data.open': () => ({ id: 'd' }),
    'data.save': () => ({ ...contents, has }),
    'data.read': () => parts.shift() ?? never(),
  });
  const downloads: Download[] = [];
  page.on('download', (download) => downloads.push(download));
  await fromPalette(page, 'save data', `Save the data of ${lab}…`);
  await expect(page.getByRole('dialog')).toContainText('2 switches');
  await page.getByRole('button', { name: 'Save as…' }).click();
  await closeToast(page, `Started the download of ${lab}.backup`);
  await expect.poll(() => downloads.length).toBe(1);
  expect(readFileSync((await downloads[0]?.path()) ?? '', 'utf8')).toBe('first second');
  await expect(page.getByRole('dialog')).toBeHidden();

  const { 'data.read': readPart } = server.answers;
  server.answers['data.read'] = () => Promise.reject({ code: 'node/not-running', message: 'node-1 is stopped.' });
  await fromLabMenu(page, 'Save data…');
  await page.getByRole('button', { name: 'Save as…' }).click();
  await expect(page.getByRole('dialog')).toContainText('node-1 is stopped.');

  Object.assign(server.answers, { 'data.read': readPart });
  parts = [{ base64: toBase64('first ') }];
  await page.getByRole('button', { name: 'Try again' }).click();
  await page.getByRole('button', { name: 'Save as…' }).click();
  await expect(page.getByRole('dialog')).toContainText('Writing the file');
  await expectFits(page, 'a save of data');
  await page.getByRole('button', { name: 'Cancel' }).click();
  await expect.poll(() => inputsOf(server, 'data.close')).toHaveLength(3);
  expect(downloads).toHaveLength(1);
});

test('Load data… sends a chosen folder as a drop would', async ({ page }, info) => {
  const preview = { ...contents, has, replaces: [], errors: [], fix: null, memoryMiB: 1 };
  const server = await open(page, { 'data.open': () => ({ id: 'd' }), 'data.preview': () => preview });
  for (const path of ['dump/tables', 'dump/.git']) {
    mkdirSync(info.outputPath(path), { recursive: true });
    writeFileSync(info.outputPath(path, 'a.sql'), 'SELECT 1;');
  }
  await fromLabMenu(page, 'Load data…');
  await expectFits(page, 'the choice of data');
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Choose a folder…' }).click();
  await (await chooser).setFiles(info.outputPath('dump'));
  await expect(page.getByRole('dialog', { name: `Load dump into ${lab}?` })).toContainText('2 switches');
  expect(inputsOf(server, 'data.write').flatMap((input) => (input as { entry?: unknown }).entry ?? [])).toEqual([
    { path: '0', isFolder: true },
    { path: '0/tables', isFolder: true },
    { path: '0/tables/a.sql', isFolder: false },
  ]);
});

test('the lab file is shown with its warnings, and saved', async ({ page }) => {
  const text = `recipe: microovn\nname: ${lab}\nnodes: 3\n`;
  await open(page, { 'labFile.export': () => ({ text, warnings: ['This file needs an edit.'] }) });
  await fromPalette(page, 'export lab file', `Save the lab file of ${lab}…`);
  await expect(page.getByRole('dialog')).toContainText('This file needs an edit.');
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  expect((await download).suggestedFilename()).toBe(`${lab}.quorate.yaml`);
  expect(readFileSync(await (await download).path(), 'utf8')).toBe(text);
});

const noChanges: LabFilePreview = {
  problems: [],
  notes: [],
  changes: [],
  losses: [],
  refusal: null,
  interruptedAction: null,
  fingerprint: 'print',
};
const labFile = { name: 'lab.yaml', mimeType: 'application/yaml', buffer: Buffer.from('nodes: 2\n') };

async function chooseLabFile(page: Page, click: () => Promise<void>): Promise<void> {
  const chooser = page.waitForEvent('filechooser');
  await click();
  await (await chooser).setFiles(labFile);
}

test('a lab file is applied only after its changes and losses were shown', async ({ page }) => {
  const preview: LabFilePreview = {
    ...noChanges,
    changes: [
      { kind: 'remove', text: 'remove node-3' },
      { kind: 'action', text: 'run add-workload name=vm9' },
    ],
    losses: ['node-3 is deleted with its data.'],
    interruptedAction: 'add-workload name=vm9',
  };
  const server = await open(page, { 'labFile.preview': () => preview });
  await chooseLabFile(page, () => fromLabMenu(page, 'Apply a lab file…'));
  const dialog = page.getByRole('dialog', { name: `Apply lab.yaml to ${lab}?` });
  await expect(dialog.getByRole('listitem')).toHaveText(['remove node-3', 'run add-workload name=vm9']);
  await expect(dialog.getByRole('alert')).toContainText('node-3 is deleted with its data.');
  await expect(dialog.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await expect(dialog.getByRole('button', { name: `Apply to ${lab}` })).toBeDisabled();
  await dialog.getByRole('radio', { name: 'Skip it' }).check();
  await expectFits(page, 'the changes of a lab file');
  expect(inputsOf(server, 'labFile.apply')).toEqual([]);
  await dialog.getByRole('button', { name: `Apply to ${lab}` }).click();
  await closeToast(page, `Applied lab.yaml to ${lab}`);
  expect(inputsOf(server, 'labFile.apply')).toEqual([
    {
      lab,
      fileName: 'lab.yaml',
      content: labFile.buffer.toString('base64'),
      fingerprint: 'print',
      interrupted: 'skip',
    },
  ]);
});

test('a lab file is applied once the markers of its new actions have values', async ({ page }) => {
  const changes = [{ kind: 'action', text: 'run login password=<secret:password>' }] as const;
  const server = await open(page, { 'labFile.preview': () => ({ ...noChanges, changes, secretNames: ['password'] }) });
  await chooseLabFile(page, () => fromLabMenu(page, 'Apply a lab file…'));
  const apply = page.getByRole('button', { name: `Apply to ${lab}` });
  await expect(page.getByLabel('password')).toBeVisible();
  await expect(apply).toBeDisabled();
  await page.getByLabel('password').fill('abc');
  await apply.click();
  await closeToast(page, `Applied lab.yaml to ${lab}`);
  expect(inputsOf(server, 'labFile.apply')).toMatchObject([{ secrets: { password: 'abc' } }]);
});

test('the losses of a lab file with many changes are in view in the smallest window', async ({ page }) => {
  const changes = Array.from({ length: 20 }, (_, n) => ({ kind: 'remove', text: `remove node-${n + 3}` }));
  await page.setViewportSize({ width: 1024, height: 560 });
  await open(page, { 'labFile.preview': () => ({ ...noChanges, changes, losses: ['20 nodes are deleted.'] }) });
  await chooseLabFile(page, () => fromLabMenu(page, 'Apply a lab file…'));
  await expect(page.getByText('20 nodes are deleted.')).toBeInViewport({ ratio: 1 });
});

test('a lab file that has mistakes, changes nothing or needs a new lab cannot be applied', async ({ page }) => {
  const refusal = { code: 'input/invalid', message: `${lab} cannot be changed in this way.` } as const;
  const changes = [{ kind: 'needs-new-lab', text: 'memoryMiB: 256 in the lab, 300 in the file' }] as const;
  const previews: readonly (readonly [Partial<LabFilePreview>, string])[] = [
    [{ problems: [{ line: 2, column: 8, message: 'Not a number.' }] }, 'lab.yaml:2:8'],
    [{}, 'does not differ'],
    [{ changes, refusal }, refusal.message],
  ];
  const server = await open(page, {});
  for (const [index, [preview, text]] of previews.entries()) {
    server.answers['labFile.preview'] = () => ({ ...noChanges, ...preview });
    await chooseLabFile(page, () =>
      index === 0
        ? fromPalette(page, 'apply', `Apply a lab file to ${lab}…`)
        : page.getByRole('button', { name: 'Choose another file…' }).click(),
    );
    await expect(page.getByRole('dialog')).toContainText(text);
    await expect(page.getByRole('button', { name: `Apply to ${lab}` })).toBeDisabled();
  }
});

test('a folder of a node becomes a download, and what was left out is said', async ({ page }) => {
  const missing = {
    code: 'command/failed',
    message: 'The copy has failed on node-2.',
    detail: '/nothing: No such file',
  };
  const parts = [
    { base64: toBase64('archive') },
    { base64: null, remarks: ['/run/a.sock is a socket, and was left out.'] },
  ];
  const server = await open(page, {
    'download.open': () => Promise.reject(missing),
    'download.read': () => parts.shift(),
  });
  await fromPalette(page, 'download node-2', 'Copy a file from node-2…');
  await page.getByLabel('File or folder').fill('/nothing');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('No such file');

  server.answers['download.open'] = () => ({ id: 'c', fileName: 'run.tar', bytes: null });
  await page.getByLabel('File or folder').fill('/run');
  const download = page.waitForEvent('download');
  await page.keyboard.press('Enter');
  expect(readFileSync(await (await download).path(), 'utf8')).toBe('archive');
  await expect(page.getByRole('alert', { name: /^run.tar is not an exact copy/ })).toContainText('a.sock is a socket');
  expect(inputsOf(server, 'download.open').at(-1)).toEqual({ lab, node: 'node-2', path: '/run' });
  await expect.poll(() => inputsOf(server, 'download.close')).toEqual([{ id: 'c' }]);
});

test('a remote is added with a token that is never shown', async ({ page }) => {
  const expired = { code: 'input/invalid', message: 'This token has expired.', field: 'token' };
  const server = await open(page, { 'remote.add': () => Promise.reject(expired) });
  await fromPalette(page, 'remote', 'Add a remote…');
  await page.getByLabel('Name').fill('rack');
  await page.getByLabel('Trust token').fill('secret');
  await expect(page.getByLabel('Trust token')).toHaveAttribute('type', 'password');
  await page.keyboard.press('Enter');
  await expect(page.getByLabel('Trust token')).toHaveAccessibleDescription(/has expired/);
  await expectFits(page, 'a refused remote');

  const notes = [{ message: 'The project has no network.', why: 'Nodes need one.', fix: 'incus network create labs' }];
  server.answers['remote.add'] = () => ({ target: 'incus:rack', health: { ...ready, notes } });
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toContainText(/Added incus:rack.*incus network create labs/s);
  expect(inputsOf(server, 'remote.add').at(-1)).toEqual({ name: 'rack', token: 'secret' });
});

test('Break shows the disk faults disabled with their setting, unless the lab has it', async ({ page }) => {
  const view = labView(healthy);
  const server = await open(page, {}, {}, { ...view, request: { ...view.request, settings: { diskFaults: true } } });
  await new LabPage(page).openBreak();
  const rows = ['Cut the power…', 'Bad disk'].map((name) => page.getByRole('menuitem', { name }));
  for (const row of rows) await expect(row).toBeEnabled();
  server.push(view);
  for (const row of rows) {
    await expect(row).toBeDisabled();
    await expect(row).toContainText('Faults of disks');
  }
  await expect(page.getByRole('menuitem', { name: 'Wipe the data…' })).toBeEnabled();
  await page.getByRole('menuitem', { name: 'Bad disk' }).hover({ force: true });
  await expect(page.getByRole('menu')).toContainText('its key is diskFaults');
});
