import { expect, type Page } from '@playwright/test';
import type { HistoryEntry } from '../../shared/model/history.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Warning } from '../../shared/model/warning.ts';
import type { WritingView } from '../../shared/model/writing.ts';
import { expectAccessible } from './axe.ts';
import { LabPage } from './lab-page.ts';
import { drillRun } from './lab/drill-run.ts';
import { healthy, nodeOn, openView, typed } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { walkthroughAt } from './lab/walkthrough.ts';
import { test } from './layout/test.ts';

const quote = { node: 'node-3', text: 'ovnnb_db.db: write failed (No space left on device)' };
const warnings: readonly Warning[] = [
  { code: 'node/away', node: 'node-1', message: 'node-1 is not running.' },
  { code: 'replica/offline', node: 'node-1', message: 'The leader gets no heartbeat from node-1.' },
  { code: 'replica/cannot-write', node: 'node-3', message: 'The disk of node-3 is full.', quote },
];
const broken = (nodes = 3): LabView => ({
  ...labView({ nodes, fate: { 1: 'killed' }, leaders: { cluster: 2, nb: 2, sb: 2 } }),
  warnings,
});

/** The part of the window that the canvas has. */
async function canvasShare(page: Page): Promise<number> {
  const box = await page.locator('[data-region="canvas"]').boundingBox();
  return ((box?.width ?? 0) * (box?.height ?? 0)) / (1440 * 900);
}

test('two faults are one story with one button, and what follows from them is folded', async ({ page }) => {
  const server = await openView(page, broken());
  const { incident } = new LabPage(page);
  await expect(incident.getByRole('heading', { level: 2 })).toHaveText('2 faults at once');
  await expect(incident.locator('ol li')).toHaveText([/1\s*node-1 was killed/, /2\s*The disk of node-3 is full/]);
  await expect(incident.getByRole('blockquote')).toHaveText(quote.text);
  await expect(incident).toContainText('Writes can stop if node-2 or node-3 fails.');
  await expect(page.locator('.primary')).toHaveText(['Start node-1']);
  await expect(incident.getByText('no heartbeat')).toBeHidden();
  await incident.getByText('Warnings that follow from this').click();
  await expect(incident.getByText('no heartbeat')).toBeVisible();
  server.push(labView(healthy));
  await incident.getByRole('button', { name: 'Dismiss' }).click();
  await expect(incident).toHaveCount(0);
  expect(server.complaints).toEqual([]);
});

for (const nodes of [3, 50])
  test(`the incident stays open beside a terminal of 16 rows: ${nodes} nodes`, async ({ page }) => {
    await openView(page, broken(nodes));
    const lab = new LabPage(page);
    await expect(lab.incident).toContainText('node-1 was killed');
    expect(await canvasShare(page)).toBeGreaterThanOrEqual(0.5);
    const shell = await lab.openShell('node-2');
    await expect(lab.side).toHaveCount(0);
    await expect(lab.incident.getByRole('button', { name: 'Fold the incident' })).toBeVisible();
    expect(await shell.rows.locator('> div').count()).toBeGreaterThanOrEqual(16);
  });

test('a slow double-click opens the shell and closes the side panel again', async ({ page }) => {
  await openView(page, labView(healthy));
  const lab = new LabPage(page);
  const box = await nodeOn(page, 'node-3').boundingBox();
  await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) - 8, (box?.y ?? 0) + 8);
  await expect(lab.side).toBeVisible();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await lab.shell('node-3').says('root@node-3');
  await expect(lab.side).toHaveCount(0);
});

test('the keyboard folds the incident and keeps its place', async ({ page }) => {
  await openView(page, broken());
  await page.getByRole('button', { name: 'Fold the incident' }).press('Enter');
  await expect(page.getByRole('button', { name: 'Show the incident' })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('button', { name: 'Fold the incident' })).toBeFocused();
});

test('a drill stays in view beside a walkthrough and a selected node', async ({ page }) => {
  const server = await openView(page, broken());
  server.walkthrough(walkthroughAt('microovn-1', 1));
  server.listRun(drillRun(3400, true));
  await nodeOn(page, 'node-2').click({ position: { x: 4, y: 4 } });
  await expect(page.getByRole('complementary', { name: 'node-2' })).toBeInViewport();
  await expect(page.locator('.watch time')).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole('region', { name: 'Walkthrough', exact: true })).toBeVisible();
});

for (const colorScheme of ['light', 'dark'] as const)
  test(`axe finds nothing in the incident, the Break menu and the Test sheet, ${colorScheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await openView(page, broken());
    const lab = new LabPage(page);
    await expectAccessible(page, 'the incident');
    await lab.openBreak();
    await expectAccessible(page, 'the Break menu');
    await page.keyboard.press('Escape');
    await lab.test('Drill');
    await expectAccessible(page, 'the Test sheet');
  });

test('Keep writing is switched on by keyboard, and the incident says what it has counted, but no more', async ({
  page,
}) => {
  const server = await openView(page, broken(), { 'writing.start': () => undefined });
  const { incident, strip } = new LabPage(page);
  const counts = { acknowledged: 1284, failed: 205, atRisk: 0, lost: 0, unchecked: 0 };
  const times = { startedAt: Date.now(), endedAt: null, lastPause: { from: Date.now(), to: null }, longestPause: null };
  const rest = { waitsFor: null, atRiskGroups: [], clients: [], spans: [], problem: null };
  const show = (more: Partial<WritingView>) =>
    server.send('writing', { state: 'writing', ...counts, ...times, ...rest, ...more });
  await page.getByRole('switch', { name: 'Keep writing' }).press('Space');
  await expect.poll(() => server.calls.map(({ name }) => name)).toContain('writing.start');
  show({});
  await expect(page.getByRole('switch')).toBeChecked();
  await expect(incident).toContainText('No acknowledged write is lost.');
  const client = { node: 'node-1', side: ['node-1'], ...counts, writes: 'acknowledged', intervalMs: 200 } as const;
  const nothing = { error: null, server: null, took: null, reads: null, staleSince: null, readError: null };
  show({ clients: [{ ...client, ...nothing }] });
  await expect(strip).toContainText('One side fails');
  show({ lastPause: { from: 0, to: 43_800 } });
  await expect(strip).toContainText('Last outage 43.8 s');
  show({ lost: null, atRisk: null });
  await expect(strip).toContainText(/lost\s*\?/);
  await expect(incident).not.toContainText('acknowledged');
  show({ lost: 2, atRisk: 36, atRiskGroups: [{ nodes: ['node-1'], count: 36 }] });
  await expect(incident).toContainText(/2 acknowledged writes were lost.*36 acknowledged writes are only on node-1/s);
  await expectAccessible(page, 'Keep writing');
});

const command = 'psql -c "alter system reset default_transaction_read_only" -c "select pg_reload_conf()"';
const refusing = (): LabView => {
  const remedies = [{ do: 'type', node: 'node-2', command }] as const;
  const warning: Warning = { code: 'client/refused', node: 'node-2', message: 'node-2 refuses clients.', remedies };
  return { ...labView(healthy), warnings: [warning] };
};

test('a folded card shows the command that it types, and that waits for a shell that is restarting', async ({
  page,
}) => {
  const server = await openView(page, refusing());
  const lab = new LabPage(page);
  await lab.openShell('node-2');
  await lab.incident.getByRole('button', { name: 'Fold the incident' }).click();
  await expect(lab.incident.getByRole('code')).toHaveText(command);
  const type = lab.incident.getByRole('button', { name: 'Type the command on node-2' });
  const restart = async () => {
    server.shells('waiting');
    await expect(page.locator('[data-region="dock"]')).toContainText('The shell reopens');
    await type.click();
    await expect(page.locator('.xterm-helper-textarea')).toBeFocused();
  };
  await restart();
  expect(typed(server)).toEqual([]);
  server.shells('open');
  await expect.poll(() => typed(server)).toEqual([`node-2: ${command}`]);

  await restart();
  await page.clock.setSystemTime(Date.now() + 60_000);
  server.shells('open');
  await expect(page.locator('[data-region="dock"]')).not.toContainText('The shell reopens');
  await page.keyboard.type('x');
  await expect.poll(() => typed(server).slice(1)).toEqual(['node-2: x']);
});

test('in a small window, the card names what is out of view, and the keyboard gets there', async ({ page }) => {
  await page.setViewportSize({ width: 1024, height: 560 });
  const message = `The disk of node-3 is full.${' Its servers cannot store anything.'.repeat(20)}`;
  await openView(page, {
    ...broken(),
    warnings: warnings.map((one) => (one.quote === quote ? { ...one, message } : one)),
  });
  const { incident } = new LabPage(page);
  const more = incident.getByRole('button', { name: /^More below/ });
  await expect(more).toBeVisible();
  await expectAccessible(page, 'a card that scrolls');
  await expect(async () => {
    await more.press('Enter', { timeout: 1000 });
    await expect(more).toHaveCount(0, { timeout: 500 });
  }).toPass();
  for (const text of ['Warnings that follow from this', 'Writes can stop if'])
    await expect(incident.getByText(text)).toBeInViewport({ ratio: 1 });
  await expect(incident.getByRole('group', { name: '2 faults at once' })).toBeFocused();
});

/** Opens a lab whose command history has one entry, which began five seconds ago. */
async function openAfter(page: Page, view: LabView, entry: Partial<HistoryEntry>) {
  const server = await openView(page, view);
  const times = { startedAt: view.at - 5000, endedAt: view.at - 4000 };
  server.history = {
    entries: [{ id: 'a', kind: 'action', title: 'A change', state: 'done', rows: [], ...times, ...entry }],
  };
  await page.reload();
  return new LabPage(page).incident;
}

test('a wipe is told as what the user did, and neither its warning nor its repair appears twice', async ({ page }) => {
  const crash: Warning = {
    code: 'replica/crashing',
    node: 'node-3',
    message: 'OVN NB keeps crashing on node-3.',
    fix: 'It has lost its data. Replace node-3: `quorate member replace microovn-1 node-3`',
    remedies: [{ do: 'replace-member', node: 'node-3' }],
    quote,
  };
  const view = { ...labView(healthy), warnings: [crash, { ...crash, database: 'nb' }] };
  const incident = await openAfter(page, view, { act: { verb: 'wipe', nodes: ['node-3'] } });
  await expect(incident).toContainText(/You wiped the data of node-3.*An empty node takes its place/s);
  const text = await incident.innerText();
  for (const phrase of ['keeps crashing', 'Replace node-3', 'lost its data', quote.text])
    expect(text.split(phrase), phrase).toHaveLength(2);
});

test('a drill of another process is named, and has no repair', async ({ page }) => {
  const incident = await openAfter(page, broken(), { kind: 'drill', state: 'running', endedAt: null });
  await expect(incident).toContainText(/Quorate is running a drill.*node-1 was killed in a drill/s);
  await expect(incident.getByRole('button', { name: 'Start node-1' })).toHaveCount(0);
});

test('a walkthrough has no repair button beside it, and no step after a failed deploy', async ({ page }) => {
  const server = await openView(page, broken());
  const start = page.getByRole('button', { name: 'Start node-1' });
  await expect(start).toBeVisible();
  server.walkthrough(walkthroughAt('microovn-1', 1));
  await expect(start).toBeHidden();
  const error = { code: 'internal', message: 'No space is left.' } as const;
  server.walkthrough(walkthroughAt('microovn-1', 0, { error, hasDeployFailed: true }));
  await expect(page.getByText('The lab could not be deployed')).toBeVisible();
  await expect(page.getByRole('button', { name: /^Run/ })).toHaveCount(0);
  await page.getByRole('button', { name: 'Deploy again' }).click();
  await expect.poll(() => server.calls.map(({ name }) => name)).toContain('walkthrough.jump');
});
