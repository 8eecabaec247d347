import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { RunView, StepView } from '../../shared/model/run.ts';
import { expectAccessible } from './axe.ts';
import { root } from './backend.ts';
import { drillRun } from './lab/drill-run.ts';
import { healthy, nodeOn, openScreen } from './lab/screen.ts';
import { changedTimers, changedTimerText } from './lab/timers.ts';
import { labView, type Shape } from './lab/views.ts';
import { LabPage } from './lab-page.ts';

const electing: Shape = {
  ...healthy,
  fate: { 1: 'killed' },
  leaders: { cluster: 2, nb: null, sb: 3 },
  candidates: { nb: 2 },
  terms: { cluster: 2, nb: 4, sb: 2 },
};
const panel = (page: Page) => page.getByRole('complementary', { name: 'Drill: kill node-1' });

/** The run that brings the node back. */
const restoring = (ended: boolean): RunView => {
  // 12 s after the fault.
  const restored = { restored: true, restoredAt: Date.now() - 3400 + 12_000 };
  const run = drillRun(3400, true, ended ? restored : {});
  const step: StepView = {
    id: 'restore',
    title: 'Bring node-1 back',
    on: 'engine',
    state: ended ? 'done' : 'running',
    startedAt: 0,
    endedAt: null,
    commands: [],
    note: 'node-1 does not answer yet.',
  };
  return { ...run, id: 'run-10', state: ended ? 'done' : 'running', steps: [step] };
};

async function startDrill(page: Page) {
  const server = await openScreen(page);
  server.answers['lab.drill'] = () => ({ runId: 'run-9' });
  server.run(drillRun(940, false));
  await new LabPage(page).drill('node-1', false);
  await expect(panel(page)).toBeVisible();
  expect(server.calls.filter(({ name }) => name === 'lab.drill').map(({ input }) => input)).toEqual([
    { lab: 'microovn-1', fault: 'kill', target: 'node-1', restore: false, limit: 120 },
  ]);
  return server;
}

test('a drill is started from the Test sheet, and shown beside the lab until it is closed', async ({ page }) => {
  const server = await startDrill(page);
  server.push(labView(electing));
  await expect(panel(page)).toContainText('since node-1 was killed');
  await expect(panel(page).locator('li')).toHaveText([
    /Last good write\s*-0\.02 s/,
    /Connection to node-1 closed\s*0\.04 s/,
    /node-1 is killed\s*0\.12 s/,
    /node-2 asks for votes, term 4\s*0\.91 s/,
    /New leader\s*…/,
    /First good write\s*–/,
  ]);
  await expect(panel(page)).toContainText('stale, from node-2 and node-3; no response from node-1');
  await expect(panel(page)).toContainText(/failing since \d\d:\d\d:\d\d/);
  await expect(panel(page)).toContainText('not checked yet');
  await expect(panel(page).getByRole('button', { name: 'Close the drill' })).toHaveCount(0);

  server.run(drillRun(3400, true));
  await expect(panel(page)).toContainText('without an acknowledged write');
  await expect(panel(page).getByRole('region', { name: 'What still worked' })).toContainText(
    /until 3\.40 s after the fault.*none.*at 3\.60 s/,
  );
  await expect(panel(page)).toContainText('vm2 → vm3: 17 of 17 pings');

  await expect(panel(page).getByRole('listitem').last()).toHaveText(/engine\s*docker start microovn-1-node-1/);
  server.answers['drill.repair'] = () => ({ runId: 'run-10' });
  server.run(restoring(false));
  await panel(page).getByRole('button', { name: 'Start node-1' }).click();
  await expect
    .poll(() => server.calls.findLast(({ name }) => name === 'drill.repair')?.input)
    .toEqual({ runId: 'run-9' });
  await expect(panel(page).getByRole('status')).toContainText('Bring node-1 back');
  await expect(panel(page).getByRole('status')).toContainText('node-1 does not answer yet.');
  await expect(panel(page).getByRole('button', { name: 'Start node-1' })).toHaveCount(0);
  server.run(restoring(true));
  await expect(panel(page)).toContainText('node-1 is back, after 12.0 s');

  await nodeOn(page, 'node-2').click({ position: { x: 4, y: 4 } });
  await expect(page.getByRole('complementary', { name: 'node-2' })).toBeVisible();
  await page.keyboard.press('Escape');
  await panel(page).getByRole('button', { name: 'Close the drill' }).click();
  await expect(panel(page)).toHaveCount(0);
  expect(server.complaints).toEqual([]);
});

test('the time of the first good write does not overlap with the end of the axis', async ({ page }) => {
  const server = await startDrill(page);
  server.run(drillRun(19_000, true, { laps: [{ id: 'first-write', title: 'First good write', ms: 18_800 }] }));
  const times = panel(page).locator('.axis + p span');
  await expect(times).toHaveText(['-1.00 s', '18.8 s']);
  const edges = await times.evaluateAll((all) => all.map((one) => one.getBoundingClientRect().right));
  const axis = await panel(page)
    .locator('.axis')
    .evaluate((one) => one.getBoundingClientRect().right);
  expect(Math.max(...edges)).toBeLessThanOrEqual(axis);
});

for (const [what, fault, lines, name] of [
  ['a server that nobody restarts', 'process', [{ on: 'node-1', line: 'ovn-ctl start_ovsdb' }], 'Bring node-1 back'],
  [
    'a node that another was promoted for',
    'kill',
    [
      { on: 'engine', line: 'docker start microovn-1-node-1' },
      { on: 'node-1', line: 'ovs-appctl ovsdb-server/connect-active-ovsdb-server' },
    ],
    'Bring node-1 back',
  ],
] as const)
  test(`one button repairs ${what}`, async ({ page }) => {
    const server = await startDrill(page);
    const target = { asked: 'leader', node: 'node-1', led: true };
    server.push(labView(fault === 'kill' ? electing : { ...healthy, fate: { 1: 'paused' } }));
    server.run(drillRun(3400, true, { fault, target, remedy: lines }));
    await expect(panel(page).getByRole('button', { name })).toBeVisible();
    await expect(panel(page).locator('code')).toHaveText(lines.map(({ line }) => line));
  });

test('a drill that could not begin says why, and can be tried again or closed', async ({ page }) => {
  const server = await startDrill(page);
  const run = drillRun(0, false, { at: null, laps: [], outcome: null });
  const error = { code: 'step/timeout', message: 'The canary could not begin: none leads.' } as const;
  server.run({ ...run, state: 'undone', error });
  await expect(panel(page).getByRole('alert')).toHaveText('The canary could not begin: none leads.');
  await expect(panel(page).getByRole('button', { name: 'Close the drill' })).toBeVisible();
  await expect(panel(page)).toContainText('nothing was broken');
  await expectAccessible(page, 'a drill that could not begin');
  await panel(page).getByRole('button', { name: 'Try again' }).click();
  await expect.poll(() => server.calls.filter(({ name }) => name === 'lab.drill')).toHaveLength(2);
});

for (const colorScheme of ['light', 'dark'] as const)
  test(`axe finds no serious problem in a drill, ${colorScheme}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    const server = await startDrill(page);
    server.push(labView(electing));
    await expect(panel(page)).toContainText('since node-1 was killed');
    await expectAccessible(page, `a drill, ${colorScheme}`);
    const folder = join(root, 'test', 'output', 'screenshots');
    await page.screenshot({ path: join(folder, `drill-${colorScheme}.png`) });
    server.run(drillRun(3400, true));
    await expect(panel(page)).toContainText('without an acknowledged write');
    await expectAccessible(page, `a drill, ${colorScheme}`);
    await page.screenshot({ path: join(folder, `drill-ended-${colorScheme}.png`) });
  });

test('a drill names the timers that differ from their defaults', async ({ page }) => {
  const server = await startDrill(page);
  server.run(drillRun(3400, true, { timers: changedTimers }));
  await expect(panel(page)).toContainText(changedTimerText);
});
