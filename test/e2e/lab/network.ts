import { readFileSync } from 'node:fs';
import type { Locator, Page } from '@playwright/test';
import { addWorkloadAction } from '../../../electron/products/ovn/workloads/add-workload.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { PacketTrace } from '../../../shared/network/trace.ts';
import type { ScreenServer } from './screen-server.ts';
import { healthy, openView } from './screen.ts';
import { labView, recipe } from './views.ts';

const recorded = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../fixtures/network/${name}.json`, import.meta.url), 'utf8'));

/** As the backend sent it for a real lab: a router, four switches, a gateway, NAT, ACLs and load balancers. */
export const tenant = recorded('tenant') as LogicalNetwork;

/** The real traces from web-1 to db-2 in {@link tenant}: to port 22, and to port 5432 with a real packet. */
export const traceOf = (result: 'dropped' | 'delivered'): PacketTrace => ({
  ...(recorded(`trace-${result}`) as PacketTrace),
  at: Date.now() - 4000,
});

/** Opens a lab with this network, still in the Cluster view. */
export async function openLabWith(page: Page, network: LogicalNetwork): Promise<ScreenServer> {
  const card = { ...recipe, hasNetwork: true, actions: [addWorkloadAction('microovn.').info] };
  const server = await openView(page, labView(healthy), { 'recipe.list': () => [card] });
  server.network(network);
  return server;
}

/** Opens a lab with this network in the Network view. */
export async function openNetwork(page: Page, network: LogicalNetwork): Promise<ScreenServer> {
  const server = await openLabWith(page, network);
  await page.getByRole('button', { name: 'Network', exact: true }).click();
  return server;
}

/** A part of the picture by the start of its name, e.g. `Switch web` or `Port web-1`. */
export const drawn = (page: Page, name: string): Locator =>
  page.locator(`rect[role="button"]:is([aria-label="${name}"], [aria-label^="${name},"])`);
