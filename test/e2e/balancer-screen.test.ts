import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import { activeBackup } from '../fakes/shared/replicas.ts';
import type { EntityView } from '../../shared/model/entity.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeView } from '../../shared/model/node.ts';
import { expectAccessible } from './axe.ts';
import { healthy, nodeOn, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';

const side = (page: Page) => page.getByRole('complementary');
const backend = (name: string, short: string, up: readonly string[]): EntityView => ({
  kind: 'backend',
  name,
  state: up.length > 0 ? 'UP' : 'DOWN',
  pending: false,
  on: up.map((node) => ({ node, state: 'UP' })),
  facts: [
    { id: 'database' as const, label: 'Database', value: short },
    { label: 'node-1', value: 'UP since 12:03:04, L7OK, 3 sessions' },
    { label: 'node-2', value: 'DOWN since 12:01:04, L7TOUT' },
  ],
});

/** Active-backup behind a load balancer, which sends clients to the servers in `up`. */
function view(up: readonly string[], facts: Partial<NodeView> = {}, more: Partial<LabView> = {}): LabView {
  const base = labView({ ...healthy, nodes: 2 });
  const [first] = base.nodes;
  if (first === undefined) throw new Error('The lab has no nodes.');
  const balancer: NodeView = {
    ...first,
    name: 'balancer',
    id: 'ba1a',
    auxiliary: 'balancer',
    entry: true,
    services: ['haproxy'],
    addresses: [{ network: 'microovn-1-mgmt', address: '172.28.31.100', connected: true }],
    ...facts,
  };
  const databases = [
    activeBackup(['active', 'backup'], 1, { id: 'nb', short: 'OVN NB', title: 'OVN Northbound' }),
    activeBackup(['active', 'backup'], 1, { id: 'sb', short: 'OVN SB', title: 'OVN Southbound' }),
  ].map((one) => ({
    ...one,
    promotedBy: 'Pacemaker',
    replicas: one.replicas.map((replica) => ({ ...replica, observedAt: base.at })),
  }));
  const entities = [backend('nb', 'OVN NB', up), backend('sb', 'OVN SB', up)];
  return {
    ...base,
    nodes: [balancer, ...base.nodes],
    members: [],
    tunnels: [],
    warnings: [],
    databases,
    entities: { source: 'show stat of HAProxy', observedAt: base.at, answers: true, entities },
    ...more,
  };
}

test("the load balancer's card and panel show where traffic goes, and the check of each server", async ({ page }) => {
  const server = await openView(page, view(['node-1']));
  const card = nodeOn(page, 'balancer');
  await expect(card).toHaveAccessibleName('balancer, running, OVN NB to node-1, OVN SB to node-1');
  await expect(card.locator('.route.lead')).toHaveText([/OVN NB\s*node-1/, /OVN SB\s*node-1/]);
  await expect(card).not.toContainText('not a member');
  await expect(page.getByText('but not balancer: all clients connect through it')).toBeVisible();

  await card.click({ position: { x: 40, y: 10 } });
  await expect(side(page)).toContainText('Traffic goes to');
  await expect(side(page)).toContainText('node-2 DOWN since 12:01:04, L7TOUT');
  await side(page).getByRole('button', { name: 'More about balancer' }).click();
  await expect(page.getByRole('menuitem', { name: /Remove/ })).toHaveCount(0);
  await page.keyboard.press('Escape');
  await expectAccessible(page, 'the panel of the balancer');

  server.push(view(['node-1', 'node-2']));
  await expect(card.locator('.route.warn')).toHaveText([/OVN NB\s*node-1 and node-2/, /OVN SB\s*node-1 and node-2/]);
  server.push(view([]));
  await expect(card).toHaveAccessibleName(/OVN NB to no server/);
  expect(server.complaints).toEqual([]);
});

test('if the load balancer is down, the databases are shown as unreachable although their servers work', async ({
  page,
}) => {
  const message = 'balancer does not run, so clients cannot reach the databases, and standbys do not replicate.';
  const warnings = [
    { code: 'balancer/away', traits: ['cause', 'absence'], message, fix: 'Start balancer', node: 'balancer' },
  ] as const;
  const server = await openView(page, view(['node-1']));
  const silent = { source: 'show stat of HAProxy', observedAt: Date.now(), answers: false };
  const ended = { state: 'stopped' as const, ended: 'killed' as const, exitCode: 137, usage: null, answers: silent };
  const unknown = [backend('nb', 'OVN NB', []), backend('sb', 'OVN SB', [])].map((one) => ({
    ...one,
    state: 'unknown',
    facts: [{ label: 'Why', value: 'balancer does not run' }],
  }));
  const entities = { source: 'crm_mon', observedAt: Date.now(), answers: true, entities: unknown };
  server.push(view([], ended, { warnings, entities }));
  await expect(page.getByRole('heading', { name: 'Clients cannot reach the databases' })).toBeVisible();
  const card = nodeOn(page, 'balancer');
  await expect(card).toContainText('killed');
  await expect(card.locator('.route.off em')).toHaveText(['unknown', 'unknown']);
  await expect(page.getByRole('region', { name: 'Incident' })).toContainText(message);
  await card.click({ position: { x: 40, y: 10 } });
  await expect(side(page)).not.toContainText('since 12:03:04');
  await expect(side(page).getByRole('button', { name: 'Start' })).toBeVisible();
});
