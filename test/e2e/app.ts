import { expect, test as base, type Page } from '@playwright/test';
import type { LabView } from '../../shared/model/lab.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import type { DesktopDriver } from '../desktop/desktop-driver.ts';
import { startElectron } from '../desktop/electron-driver.ts';
import { StandIn } from '../desktop/stand-in.ts';
import { expectTunnels } from '../engine/tunnels.ts';
import { ownState, startBackend, type Backend } from './backend.ts';
import { objectsOf, sweep, tryInNode } from './docker.ts';
import { finished } from './runs.ts';
import { testWindow } from './test-window.ts';
import { allowAllNeeds } from '../engine/allow-needs.ts';

/** Options of a spec file. */
export interface Options {
  /** Added to the environment of the backend. */
  environment: Readonly<Record<string, string>>;
}

/**
 * Starts the desktop app: in Electron if `TEST_WINDOW` says so, and otherwise on the stand-in.
 * @param words further arguments, e.g. a link
 */
export async function startDesktop(
  environment: Readonly<Record<string, string>>,
  ...words: readonly string[]
): Promise<DesktopDriver> {
  if (testWindow === 'electron') return startElectron({ ...ownState, ...environment }, ...words);
  const standIn = await StandIn.create();
  try {
    const driver = await (await standIn.start({ ...ownState, ...environment }, ...words)).drive();
    return { ...driver, close: () => driver.close().finally(() => standIn.remove()) };
  } catch (error) {
    await standIn.remove();
    throw error;
  }
}

/** `page` is a page in Chromium, or the window of the desktop app that `TEST_WINDOW` names. */
export const test = base.extend<Options>({
  environment: [{}, { option: true }],
  page: async ({ page, environment }, use) => {
    if (testWindow === null) return use(page);
    const desktop = await startDesktop(environment);
    await use(desktop.page);
    await desktop.close();
  },
});
export { expect } from '@playwright/test';

/** The backend of a spec file. The labs of the file are removed when it ends. */
export interface App {
  readonly client: Backend['client'];
  readonly log: Backend['log'];
  /** Opens a route of the app in a page. */
  open(page: Page, route?: string): Promise<void>;
  /** Deploys a lab without a page. Returns its name. */
  deploy(input: RequestInput): Promise<string>;
  /** Registers a lab that was deployed on a page, so that it is removed at the end. */
  made(lab: string): void;
  /** Pings between the workloads of a lab. This also happens after each test, for the complete labs that are left. */
  expectTunnels(lab: string): Promise<void>;
}

/** A lab name that no other test run uses. */
export function freshName(word: string): string {
  return `e2e-${word}-${Math.floor(Math.random() * 0xffff).toString(16)}`;
}

/**
 * Waits until the page is loaded. Chromium stops loading when a network is added to or removed from the machine
 * (ERR_NETWORK_CHANGED), which every lab does. The page then says so, and this reloads it as a user would.
 */
export async function loaded(page: Page): Promise<void> {
  const unloaded = page.getByText('Quorate did not load whole.');
  for (let tries = 3; tries > 0; tries--) {
    await expect(unloaded.or(page.getByRole('banner')).first()).toBeVisible();
    if (!(await unloaded.isVisible())) return;
    await page.reload();
  }
  throw new Error('The page did not load whole in three tries.');
}

/** Starts a backend for all tests of a spec file. Call it at the top of the file. */
export function useApp(environment: Readonly<Record<string, string>> = {}): App {
  let backend: Backend | null = null;
  const labs = new Set<string>();
  const running = (): Backend => {
    if (backend === null) throw new Error('The backend runs only while tests do.');
    return backend;
  };
  const ping = (view: LabView) => expectTunnels(view, (node, ...command) => tryInNode(view.name, node, ...command));
  const inspect = (lab: string) => running().client.call('lab.inspect', { lab });
  test.use({ environment });
  test.beforeAll(async () => {
    backend = await startBackend(environment);
  });
  test.afterEach(async ({}, { status }) => {
    if (status !== 'passed') return;
    for (const lab of labs) {
      if (!(await objectsOf(lab)).includes(`network ${lab}-underlay`)) continue;
      const view = await inspect(lab);
      if (view.state === 'complete') await ping(view);
    }
  });
  test.afterAll(async () => {
    try {
      await Promise.all([...labs].map((lab) => sweep(lab)));
      // A snapshot would keep the name of its lab taken.
      const { client } = running();
      for (const lab of labs)
        for (const { name } of await client.call('snapshot.list', { lab }))
          await client.call('snapshot.remove', { lab, name });
    } finally {
      labs.clear();
      await running().close();
      backend = null;
    }
  });
  return {
    get client() {
      return running().client;
    },
    log: () => running().log(),
    open: async (page, route = '/') => {
      if (testWindow !== null) {
        await expect(page.getByRole('banner')).toBeVisible({ timeout: 60_000 });
        await page.evaluate((hash) => (location.hash = hash), route);
      } else {
        // The lab of another test can add a network at this moment, which cancels the request.
        await expect(() => page.goto(running().address(route))).toPass({ timeout: 60_000 });
        await loaded(page);
      }
    },
    deploy: async (input) => {
      await allowAllNeeds(running().client);
      const { lab, runId } = await running().client.call('lab.deploy', input);
      labs.add(lab);
      await finished(running().client, runId);
      return lab;
    },
    expectTunnels: async (lab) => ping(await inspect(lab)),
    made: (lab) => void labs.add(lab),
  };
}
