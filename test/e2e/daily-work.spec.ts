import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import pg from 'pg';
import { ScriptedIncus, type IncusReply } from '../fakes/engines/scripted-incus.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { inNode, objectsOf } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';

/** What `quorate forward`, `data`, `cp`, `export` and `apply` do, done in the app, with a real client of a real lab. */

// A remote is stored in the state folder, where the deploy dialogs of other tests would find it.
const stateFolder = join(tmpdir(), freshName('state'));
const app = useApp({ XDG_STATE_HOME: stateFolder });
test.afterAll(() => rmSync(stateFolder, { recursive: true, force: true }));
// The backend's own clean-up, which comes first, lists the snapshots on all remotes.
let scriptedRemote: ScriptedIncus | undefined;
test.afterAll(() => scriptedRemote?.close());

async function chooseFile(page: Page, click: () => Promise<void>, name: string, buffer: Buffer): Promise<void> {
  const chooser = page.waitForEvent('filechooser');
  await click();
  await (await chooser).setFiles({ name, mimeType: 'application/octet-stream', buffer });
}

async function download(page: Page, click: () => Promise<void>): Promise<string> {
  const started = page.waitForEvent('download', { timeout: 60_000 });
  await click();
  return (await started).path();
}

test('a lab is used from the app as from the command line @browser', async ({ page }) => {
  test.setTimeout(900_000);
  const lab = await app.deploy({ recipe: 'postgres', name: freshName('parity'), nodes: 2 });
  const password = await inNode(lab, 'node-1', 'sed', '-n', 's/^.*:app://p', '/root/.pgpass');
  const screen = new LabPage(page);
  const dialog = page.getByRole('dialog');
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click({ timeout: 120_000 });
  let localPort = 0;
  const query = async (sql: string) => {
    const client = new pg.Client({ host: '127.0.0.1', port: localPort, user: 'app', password, database: 'app' });
    await client.connect();
    try {
      return (await client.query<Record<string, unknown>>(sql)).rows;
    } finally {
      await client.end();
    }
  };
  await app.open(page, `/lab/${lab}`);
  await expect(screen.node('node-2')).toBeVisible();

  await test.step('a client writes through a port that is forwarded to the primary', async () => {
    await screen.ofLab('Forward a port…');
    await press('Forward');
    await expect(dialog.getByRole('listitem')).toContainText('now node-1');
    localPort = Number((await dialog.getByRole('listitem').getAttribute('aria-label'))?.replace('127.0.0.1:', ''));
    await expect(dialog.getByRole('listitem')).toContainText(new RegExp(`psql .*${localPort}`));
    await query('CREATE TABLE orders AS SELECT n, md5(n::text) FROM generate_series(1, 30000) n');
    await press('Close');
  });

  await test.step('saved data brings deleted rows back', async () => {
    await screen.ofLab('Save data…');
    const saved = readFileSync(await download(page, () => press('Save as…')));
    await query('DELETE FROM orders');
    await screen.ofLab('Load data…');
    await chooseFile(page, () => press('Choose files…'), `${lab}.backup`, saved);
    await press(`Load into ${lab}`);
    await expect(page.getByText('This command brings it back')).toBeVisible({ timeout: 180_000 });
    expect(await query('SELECT count(*)::int AS count FROM orders')).toEqual([{ count: 30_000 }]);
    await page.getByRole('button', { name: 'Close the steps' }).click();
  });

  await test.step('a file and a folder are copied out of a node', async () => {
    await inNode(lab, 'node-2', 'sh', '-c', 'mkdir /root/out && head -c 5000000 /dev/urandom >/root/out/random');
    const [checksum] = (await inNode(lab, 'node-2', 'sha256sum', '/root/out/random')).split(' ');
    const hash = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex');
    const copy = async (path: string) => {
      await screen.node('node-2').click({ button: 'right' });
      await page.getByRole('menuitem', { name: 'Copy a file from here…' }).click();
      await dialog.getByLabel('File or folder').fill(path);
      const file = await download(page, () => press('Save as…'));
      await expect(dialog).toBeHidden();
      return file;
    };
    expect(hash(readFileSync(await copy('/root/out/random')))).toBe(checksum);
    const archive = await copy('/root/out');
    expect(hash(execFileSync('tar', ['-xOf', archive, 'out/random'], { maxBuffer: 10_000_000 }))).toBe(checksum);
  });

  await test.step('a lab file cannot remove the primary', async () => {
    const file = Buffer.from('recipe: postgres\nthen:\n  - do: remove-member\n    on: node-1\n');
    await chooseFile(page, () => screen.ofLab('Apply a lab file…'), 'lab.yaml', file);
    await press(`Apply to ${lab}`);
    const refusal = page.getByRole('alert').filter({ hasText: /node-1.*primary/ });
    await refusal.getByRole('button', { name: 'Close' }).click({ timeout: 60_000 });
    expect(await objectsOf(lab)).toContain(`container ${lab}-node-1`);
  });

  await test.step('an edited lab file adds a node and switches over, and the forward follows', async () => {
    await screen.ofLab('Save the lab file…');
    const text = readFileSync(await download(page, () => press('Save')), 'utf8');
    await press('Close');
    const edited = `${text.replace('nodes: 2', 'nodes: 3')}then:\n  - do: promote\n    on: node-2\n`;
    await chooseFile(page, () => screen.ofLab('Apply a lab file…'), 'lab.yaml', Buffer.from(edited));
    await expect(dialog.getByRole('listitem')).toHaveText(['add 1 node', /run promote node-2/]);
    await press(`Apply to ${lab}`);
    await expect(page.getByText(`Applied lab.yaml to ${lab}`)).toBeVisible({ timeout: 300_000 });
    expect(await objectsOf(lab)).toContain(`container ${lab}-node-3`);
    await screen.ofLab('Forward a port…');
    await expect(dialog.getByRole('listitem')).toContainText('now node-2');
    await expect(dialog.getByRole('listitem')).toContainText(`${lab} node-2 --`);
    expect(await query('INSERT INTO orders VALUES (0) RETURNING n')).toEqual([{ n: 0 }]);
  });

  await test.step('a forward ends when it is stopped, and with its lab', async () => {
    await press(`Stop forwarding 127.0.0.1:${localPort}`);
    await expect(dialog.getByRole('listitem')).toHaveCount(0);
    await expect(query('SELECT 1')).rejects.toThrow('ECONNREFUSED');
    await dialog.getByRole('combobox', { name: 'Node' }).selectOption('node-3');
    await dialog.getByLabel('Local port').fill(String(localPort));
    await press('Forward');
    await expect(dialog.getByRole('listitem')).toContainText('of node-3');
    expect(await query('SELECT pg_is_in_recovery() AS standby')).toEqual([{ standby: true }]);
    await finished(app.client, (await app.client.call('lab.destroy', { lab })).runId);
    await expect(dialog.getByRole('listitem')).toHaveCount(0);
    await expect(query('SELECT 1')).rejects.toThrow('ECONNREFUSED');
  });
});

test('a remote is added in the deploy dialog, which then chooses it @browser', async ({ page }) => {
  // The cluster is a scripted HTTPS server. test/engine/hosts.test.ts adds a real one, with the same code.
  const incus = await ScriptedIncus.open();
  scriptedRemote = incus;
  const restrictions = { restricted: 'true', 'restricted.cluster.target': 'allow', 'restricted.networks.access': 'n1' };
  const member = { server_name: 'm1', url: `https://${incus.remote.addresses[0]}`, status: 'Online', message: '' };
  const replies: Readonly<Record<string, IncusReply>> = {
    'POST /1.0/certificates': { metadata: null },
    'GET /1.0': { metadata: { auth: 'trusted', api_version: '1.0', environment: { server_version: '6.0.4' } } },
    'GET /1.0/cluster/members': { metadata: [member] },
    'GET /1.0/projects/labs': { metadata: { config: restrictions } },
  };
  incus.answer = ({ line }) =>
    replies[line] ?? { metadata: line.includes('/certificates/') ? { restricted: true, projects: ['labs'] } : [] };
  const { addresses, fingerprint } = incus.remote;
  const token = Buffer.from(JSON.stringify({ client_name: 'e2e', addresses, fingerprint, secret: 's' })).toString(
    'base64',
  );
  await app.open(page);
  await page
    .getByRole('button', { name: /^Options.*PostgreSQL/ })
    .first()
    .click();
  await page.getByRole('button', { name: 'Add a remote…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add a remote' });
  await dialog.getByLabel('Name').fill('rack');
  await dialog.getByLabel('Trust token').fill(token);
  await page.keyboard.press('Enter');
  await expect(dialog).toContainText('Incus 6.0.4 is ready');
  await dialog.getByRole('button', { name: 'Close' }).click();
  await expect(page.getByRole('option', { name: 'Incus cluster rack', selected: true })).toBeAttached();
  expect(await app.client.call('engine.places', {})).toContainEqual(expect.objectContaining({ name: 'incus:rack' }));
  expect(app.log()).not.toContain(token);
});
