import { chromiumPath } from '../../runner/chromium.ts';
import { chromium, type Page } from '@playwright/test';
import { mkdirSync } from 'node:fs';
import type { LabView } from '../../../shared/model/lab.ts';
import { ScreenServer } from './screen-server.ts';
import { poolRun } from './action-run.ts';
import { documentsFor, followUps } from './lxd-documents.ts';
import { lxdView, type LxdShape } from './lxd-views.ts';
import { addressEvents, pacemakerView } from './pacemaker-view.ts';
import { record } from './record.ts';
import { labView, type Shape } from './views.ts';
import { LabPage } from '../lab-page.ts';

/**
 * Takes screenshots of the lab's screen: `node test/e2e/lab/shots.ts PAGE-FOLDER OUT-FOLDER [state…]`, with Node 22.18
 * or later.
 */
const [, , folder = '', out = '', ...only] = process.argv;

const healthy: Shape = { nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 }, terms: { cluster: 2, nb: 3, sb: 2 } };
const states: Readonly<
  Record<
    string,
    Shape & {
      readonly lxd?: LxdShape;
      readonly select?: string;
      readonly database?: string;
      readonly shells?: number;
      readonly kill?: boolean;
      /** The open Actions menu, the dialog of an action (by its title), or its run. */
      readonly action?: string;
      /** The dialog of preseeds with one of them. With `form`: the form of another lab that is filled in with them. */
      readonly documents?: string;
      /** Actions planned after the deploy are not done. */
      readonly follow?: boolean;
      /** The user's first lab. */
      readonly first?: boolean;
      /** The user types in all terminals. */
      readonly together?: boolean;
      /** A Pacemaker lab. Its address is on this node, or on none. */
      readonly address?: number | null;
    }
  >
> = {
  healthy: { ...healthy, select: 'node-2', shells: 3 },
  'healthy-lab': healthy,
  first: { ...healthy, first: true },
  together: { ...healthy, together: true },
  address: { ...healthy, address: 2 },
  'address-lost': { ...healthy, address: null },
  killed: {
    ...healthy,
    fate: { 1: 'killed' },
    leaders: { cluster: 2, nb: null, sb: 3 },
    candidates: { nb: 2 },
    terms: { cluster: 2, nb: 4, sb: 2 },
    database: 'OVN Northbound',
    shells: 1,
    kill: true,
  },
  lost: {
    ...healthy,
    fate: { 1: 'killed', 3: 'killed' },
    leaders: { cluster: null, nb: null, sb: null },
    terms: { cluster: 2, nb: 4, sb: 2 },
    kill: true,
    select: 'node-1',
  },
  paused: { ...healthy, fate: { 2: 'paused' }, leaders: { cluster: 1, nb: 1, sb: 3 }, select: 'node-2' },
  cut: { ...healthy, fate: { 3: 'cut' }, leaders: { cluster: 2, nb: 1, sb: 1 }, select: 'node-3' },
  silent: { ...healthy, fate: { 2: 'silent' }, leaders: { cluster: 1, nb: 1, sb: 3 } },
  waiting: { ...healthy, nodes: 4, fate: { 4: 'waiting' }, ports: false },
  six: { ...healthy, nodes: 6 },
  nine: { ...healthy, nodes: 9, select: 'node-5' },
  fifty: { ...healthy, nodes: 50, fate: { 17: 'killed' }, select: 'node-17' },
  twohundred: { ...healthy, nodes: 200, fate: { 17: 'killed', 180: 'paused' } },
  long: {
    ...healthy,
    name: 'a-lab-with-a-very-long-name-that-goes-on-and-on-1',
    nodeName: (index) => `node-${String(index)}-with-a-very-long-name-indeed`,
    select: 'node-2-with-a-very-long-name-indeed',
  },
  'lxd-3': { ...healthy, lxd: { nodes: 3, leader: 2 } },
  'lxd-node': { ...healthy, lxd: { nodes: 3, leader: 2 }, select: 'node-2', shells: 1 },
  'lxd-database': { ...healthy, lxd: { nodes: 3, leader: 2 }, database: 'LXD database' },
  'lxd-5': { ...healthy, lxd: { nodes: 5, leader: 1, separate: true, kept: 'little' } },
  'lxd-7': { ...healthy, lxd: { nodes: 7, leader: 3, domains: ['rack-1', 'rack-2', 'rack-3'] } },
  'lxd-offline': { ...healthy, lxd: { nodes: 3, leader: 1, called: { 2: 'Offline', 3: 'Offline' }, separate: true } },
  'lxd-lost': {
    ...healthy,
    lxd: { nodes: 3, leader: null, fate: { 1: 'killed', 3: 'killed' }, kept: 'old' },
    select: 'node-2',
    kill: true,
  },
  'lxd-fresh': { ...healthy, lxd: { nodes: 3, leader: null, fresh: true } },
  'lxd-menu': { ...healthy, lxd: { nodes: 3 }, action: 'menu' },
  'lxd-menu-node': { ...healthy, lxd: { nodes: 3 }, select: 'node-2', action: 'node' },
  'lxd-dialog': { ...healthy, lxd: { nodes: 3 }, action: 'Create a storage pool…' },
  'lxd-loses': { ...healthy, lxd: { nodes: 3 }, action: 'Force-remove a dead member…' },
  'lxd-run': { ...healthy, lxd: { nodes: 3 }, action: 'run', shells: 1 },
  'lxd-run-node': { ...healthy, lxd: { nodes: 5 }, select: 'node-2', action: 'run' },
  'lxd-follow': { ...healthy, lxd: { nodes: 3 }, follow: true },
  'lxd-preseeds': { ...healthy, lxd: { nodes: 3 }, documents: 'bootstrap.yaml' },
  'lxd-preseeds-9': { ...healthy, lxd: { nodes: 9 }, documents: 'join-node-2.yaml' },
  'lxd-preseeds-form': { ...healthy, lxd: { nodes: 3 }, documents: 'form' },
  'lxd-9': { ...healthy, lxd: { nodes: 9 } },
  none: { ...healthy, nodes: 1, leaders: { cluster: 1, nb: 1, sb: 1 }, ports: false },
};

function viewOf({ lxd, address, ...shape }: (typeof states)[string]): LabView {
  if (address !== undefined) return pacemakerView(address);
  return lxd === undefined ? labView(shape) : lxdView(lxd);
}

/** Opens the Actions menu of the lab or of the selected node, the dialog of an action, or its run. */
async function showAction(page: Page, server: ScreenServer, action: string): Promise<void> {
  if (action === 'node')
    return page
      .getByRole('complementary')
      .getByRole('button', { name: /^Actions/ })
      .click();
  await new LabPage(page).openActions();
  if (action === 'menu') return;
  const isRun = action === 'run';
  await page.getByRole('menuitem', { name: isRun ? 'Create a storage pool…' : action }).click();
  if (!isRun) return;
  server.run(poolRun('done'));
  server.answers['lab.action'] = () => ({ runId: 'run-7' });
  await page.getByRole('dialog').getByRole('button', { name: 'Create a storage pool' }).click();
  await page.getByRole('button', { name: 'Close the steps' }).waitFor();
}

async function showDocuments(page: Page, which: string): Promise<void> {
  await page
    .getByRole('banner')
    .getByRole('button', { name: /^More about/ })
    .click();
  await page.getByRole('menuitem', { name: 'Preseeds…' }).click();
  if (which !== 'form') return page.getByRole('tab', { name: which, exact: true }).click();
  await page.getByRole('button', { name: /^Deploy another lab/ }).click();
  await page.getByRole('dialog', { name: 'Deploy LXD' }).waitFor();
}

mkdirSync(out, { recursive: true });
const browser = await chromium.launch({ executablePath: chromiumPath });
for (const [name, shape] of Object.entries(states)) {
  if (only.length > 0 && !only.includes(name)) continue;
  for (const [width, height] of [
    [1440, 900],
    [1024, 700],
  ] as const) {
    for (const scheme of ['light', 'dark'] as const) {
      if (scheme === 'dark' && width === 1024 && name !== 'killed') continue;
      const page = await browser.newPage({ viewport: { width, height }, colorScheme: scheme });
      page.on('console', (message) => message.type() === 'error' && console.log(name, message.text()));
      page.on('pageerror', (error) => console.log(name, error.message));
      const made = viewOf(shape);
      const asked = followUps.map(({ do: action, with: settings }) => ({ do: action, with: settings }));
      const view = shape.follow === true ? { ...made, request: { ...made.request, then: asked } } : made;
      const server = new ScreenServer(view, record(view, shape.kill === true ? (view.nodes[0]?.name ?? null) : null));
      server.answers['lab.documents'] = () => documentsFor(view);
      server.answers['lab.followUps'] = () => followUps;
      server.answers['lab.check'] = () => ({ ...view.request, name: 'lxd-2' });
      if (shape.first === true)
        await page.addInitScript((lab) => localStorage.setItem('quorate.firstLab', lab), view.name);
      await server.open(page, folder);
      if (shape.address !== undefined) server.record(addressEvents());
      await page.locator('[data-node]').first().waitFor();
      for (let index = 1; index <= (shape.shells ?? 0); index += 1)
        await page
          .locator(`[data-node="node-${String(index)}"] header, [data-node="node-${String(index)}"] b`)
          .first()
          .dblclick();
      if (shape.select !== undefined)
        await page.locator(`[data-node="${shape.select}"]`).click({ position: { x: 4, y: 4 } });
      if (shape.database !== undefined) await page.getByRole('button', { name: shape.database }).first().click();
      if (shape.together === true) await page.getByRole('button', { name: 'Type in all terminals' }).click();
      if (shape.action !== undefined) await showAction(page, server, shape.action);
      if (shape.documents !== undefined) await showDocuments(page, shape.documents);
      await page.mouse.move(5, height - 5);
      await page.waitForFunction(() =>
        document
          .getAnimations()
          .every((one) => one.playState !== 'running' || one.effect?.getTiming().iterations === Infinity),
      );
      await page.screenshot({ path: `${out}/${name}-${String(width)}-${scheme}.png` });
      await page.close();
    }
  }
}
await browser.close();
