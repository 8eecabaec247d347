import { expect, type Page } from '@playwright/test';
import type { LabView } from '../../../shared/model/lab.ts';
import type { WritingView } from '../../../shared/model/writing.ts';
import { LabPage } from '../lab-page.ts';
import { poolRun } from '../lab/action-run.ts';
import { withFaults } from '../lab/links.ts';
import { lxdView } from '../lab/lxd-views.ts';
import { pacemakerView } from '../lab/pacemaker-view.ts';
import { healthy, openView } from '../lab/screen.ts';
import { labView } from '../lab/views.ts';
import { walkthroughAt } from '../lab/walkthrough.ts';
import { expectFits } from './layout.ts';
import { test } from './test.ts';

const windows = [
  { width: 1440, height: 900 },
  { width: 1280, height: 672 },
];

const writing: WritingView = {
  state: 'writing',
  acknowledged: 1284,
  failed: 205,
  atRisk: 193,
  lost: 37,
  unchecked: 0,
  startedAt: Date.now(),
  endedAt: null,
  lastPause: { from: 0, to: 43_800 },
  longestPause: null,
  waitsFor: null,
  atRiskGroups: [],
  clients: [],
  spans: [],
  problem: null,
};

const warnings = [{ code: 'node/away', node: 'node-1', message: 'node-1 is not running.' }] as const;
const killed = labView({ nodes: 3, fate: { 1: 'killed' }, leaders: { cluster: 2, nb: 2, sb: 2 } });
const zones = { nodes: 3, leader: 1, domains: ['rack-a', 'rack-b', 'rack-c'] };
const slowLink = { from: 'node-2', to: 'node-3', delayMs: 20, loss: 0 };

/** Each fault also takes something else from the canvas or adds it: ports, objects, a latency or an address. */
const labs: Readonly<Record<string, readonly [before: LabView, after: LabView]>> = {
  MicroOVN: [labView(healthy), { ...killed, logical: { ...killed.logical, ports: [] }, warnings }],
  'LXD in zones': [
    lxdView({ ...zones, kept: 'full' }),
    {
      ...withFaults(lxdView({ ...zones, leader: 2, fate: { 1: 'killed' }, kept: 'nothing' }), [
        slowLink,
        { ...slowLink, from: 'node-3', to: 'node-2' },
      ]),
      warnings,
    },
  ],
  Pacemaker: [pacemakerView(1), { ...pacemakerView(null), nodes: killed.nodes, warnings }],
};

/** Measures the nodes. Returns a function that expects them in the same places, and the page to fit. */
async function measureNodes(page: Page): Promise<(moment: string) => Promise<void>> {
  const measure = () =>
    page
      .locator('[data-node]')
      .evaluateAll((nodes) => nodes.map((node) => JSON.stringify(node.getBoundingClientRect())));
  await expectFits(page, 'the healthy lab');
  const places = await measure();
  expect(places).toHaveLength(3);
  return async (moment) => {
    await expectFits(page, moment);
    expect(await measure(), `the nodes with ${moment}`).toEqual(places);
  };
}

for (const size of windows) {
  for (const [name, [before, after]] of Object.entries(labs))
    test(`no node moves for a terminal, a receipt, a fault or a panel: ${name}, ${size.width}`, async ({ page }) => {
      await page.setViewportSize(size);
      const server = await openView(page, before);
      const lab = new LabPage(page);
      const expectInPlace = await measureNodes(page);

      server.send('writing', writing);
      await expect(lab.strip).toContainText('1,284');
      await lab.openShell('node-2');
      await expectInPlace('a terminal and Keep writing');
      server.listRun({ ...poolRun('done'), lab: before.name });
      await expect(page.getByRole('heading', { name: 'Create a storage pool' })).toBeVisible();
      await expectInPlace('a receipt');

      server.push(after);
      await expect(lab.incident.getByRole('button', { name: 'Fold the incident' })).toBeVisible();
      await expectInPlace('an incident above the receipt');
      await lab.dock.getByRole('tab', { name: 'Recorder' }).click();
      await expectInPlace('the recorder');
      const lanes = lab.recorder.locator('.lane');
      const shown = size.height < 760 ? after.databases.filter(({ id }) => /nb|dqlite/.test(id)) : after.databases;
      await expect(lanes).toContainText([...shown.map(({ title }) => title), 'Writes']);
      if (size.height < 760) await expect(lanes).toHaveCount(2);
      await lab.select('node-3');
      await expectInPlace('a panel');

      await page.keyboard.press('Escape');
      server.push(before);
      await expect(lab.node('node-1')).not.toHaveAccessibleName(/killed/);
      await expectInPlace('the repaired lab');
    });

  for (const guide of ['the first steps', 'a walkthrough'])
    test(`no node moves for a fault beside ${guide}, ${size.width}`, async ({ page }) => {
      await page.setViewportSize(size);
      await page.addInitScript(() => localStorage.setItem('quorate.firstLab', 'microovn-1'));
      const server = await openView(page, labView(healthy));
      const lab = new LabPage(page);
      await lab.shell('node-2').says('root@node-2');
      if (guide === 'a walkthrough') {
        server.walkthrough(walkthroughAt('microovn-1', 0));
        await expect(page.getByRole('heading', { name: 'Look around' })).toBeVisible();
      }
      const expectInPlace = await measureNodes(page);
      server.push({ ...killed, warnings });
      await expect(lab.incident).toBeVisible();
      await expectInPlace('an incident');
      if (guide === 'the first steps') await expect(lab.incident.getByText('Now', { exact: true })).toBeInViewport();
      await lab.dock.getByRole('tab', { name: 'Recorder' }).click();
      await expectInPlace('the recorder');
    });
}
