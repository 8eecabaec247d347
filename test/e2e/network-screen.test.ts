import { readFile } from 'node:fs/promises';
import { expect, type Page } from '@playwright/test';
import { contentSecurityPolicy } from '../../electron/lib/security-policy.ts';
import {
  buildTestNetwork,
  buildMultiTenantNetwork,
  buildTestSwitch,
  workloadSwitchPort,
} from '../fakes/shared/networks.ts';
import type { LogicalNetwork } from '../../shared/network/network.ts';
import { expectAccessible } from './axe.ts';
import { drawn, openLabWith, openNetwork, tenant, traceOf } from './lab/network.ts';
import { healthy, typed } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { expectFits } from './layout/layout.ts';
import { test } from './layout/test.ts';
import { close } from './layout/walk.ts';

test.use({ reducedMotion: 'reduce' });

const side = (page: Page) => page.getByRole('complementary');
const section = (page: Page, name: string) => side(page).getByRole('region', { name, exact: true });
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const withSwitch = (name: string): LogicalNetwork => ({
  ...tenant,
  switches: [...tenant.switches, buildTestSwitch(name)],
});

/** As the backend sends it after node-2 has died, before another node has taken the gateway. */
const withoutNode2 = JSON.parse(
  JSON.stringify(tenant)
    .replaceAll('"node":"node-2","runs":true},"state":"up"', '"node":"node-2","runs":false},"state":"node-down"')
    .replaceAll('"node":"node-2","runs":true', '"node":"node-2","runs":false'),
) as LogicalNetwork;

async function openTrace(page: Page): Promise<void> {
  const tab = page.getByRole('tab', { name: 'Trace' });
  await expect(tab).toHaveCount(0);
  await button(page, 'Network').click();
  await tab.click();
}

async function saved(page: Page, item: string): Promise<Buffer> {
  await button(page, 'Export the picture').click();
  const download = page.waitForEvent('download');
  await page.getByRole('menuitem', { name: item }).click();
  return readFile(await (await download).path());
}

test('the network is loaded when it is opened, even if requests are cancelled, and can be selected and saved', async ({
  page,
}) => {
  const server = await openLabWith(page, tenant);
  let requests = 0;
  await page.route(/elk-worker/, (route) => (++requests <= 2 ? route.abort('failed') : route.fallback()));
  await page.evaluate((content) => {
    const policy = Object.assign(document.createElement('meta'), { httpEquiv: 'Content-Security-Policy', content });
    document.head.append(policy);
  }, contentSecurityPolicy);
  await expect(page.getByRole('main')).toContainText('1 switch: ls0');
  await expectFits(page, 'the Cluster view');
  expect([page.workers().length, server.networkTopics.size]).toEqual([0, 0]);

  await button(page, 'Show the network').click();
  await drawn(page, 'Router edge').click();
  expect(requests).toBe(3);
  await expect(section(page, 'Gateway chassis').getByRole('listitem')).toHaveText([
    /node-2\s*active\s*BFD up\s*priority 30/,
    /node-3\s*standby/,
    /node-1\s*standby/,
  ]);
  await expect(section(page, 'NAT')).toContainText('10.1.0.12 ↔ 203.0.113.21');
  await expectFits(page, 'a router');
  await expectAccessible(page, 'a router');

  const flow = { pipeline: 'ingress', table: 0, stage: 'lr_in_admission', priority: 50, actions: 'next;' };
  const flows = ['inport == "edge-web"', 'inport == "edge-db"'].map((match) => ({ ...flow, match }));
  server.answers['network.flows'] = () => ({ flows, command: 'ovn-sbctl lflow-list edge', node: 'node-1' });
  await button(page, 'Logical flows').click();
  await page.getByLabel('Filter by stage').fill('edge-db');
  await expect(page.getByRole('dialog')).toContainText('1 of 2 flows');
  await expectFits(page, 'the logical flows');
  await close(page, page.getByRole('dialog'));

  await drawn(page, 'Switch web').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await expect(drawn(page, 'Port web-2')).toBeFocused();
  await expect(section(page, 'Details')).toContainText(/State\s*up\s*Bound to\s*node-2/);
  server.network(withoutNode2);
  await expect(section(page, 'Details')).toContainText('down: node-2 does not run');
  await expect(drawn(page, 'Port web-2')).toHaveAccessibleName('Port web-2, 10.1.0.12, node-2 down');
  await expect(drawn(page, 'Connection edge-public to public-edge')).toHaveAccessibleName(/node-2 down$/);
  await button(page, 'microovn.ovn-nbctl list Logical_Switch_Port web-2').click();
  await expect.poll(() => typed(server).join('')).toBe('node-1: microovn.ovn-nbctl list Logical_Switch_Port web-2');

  server.network(withSwitch('<b>"x"</b>'));
  await expect(page.locator('g.switch')).toHaveCount(5);
  const svg = (await saved(page, 'Save as SVG')).toString();
  expect(svg).toContain('>&#60;b&#62;&#34;x&#34;&#60;/b&#62;</text>');
  expect(svg).not.toContain('var(');
  const png = await saved(page, 'Save as PNG');
  expect([png.toString('latin1', 1, 4), png.readUInt32BE(16)]).toEqual([
    'PNG',
    2 * Number(/width="(\d+)"/.exec(svg)?.[1]),
  ]);
  await drawn(page, 'Switch db').click();
  await expect(section(page, 'ACLs')).toContainText('outport == @pg_db && ip');
});

test('a trace shows its path and the ACL that decides, until the network changes', async ({ page }) => {
  const server = await openLabWith(page, tenant);
  const dock = page.getByRole('tabpanel', { name: 'Trace' });
  server.answers['network.trace'] = () => traceOf('dropped');
  await openTrace(page);
  await dock.getByLabel('From').selectOption('web-1');
  await dock.getByLabel('To', { exact: true }).selectOption('db-2');
  await dock.getByLabel('Protocol').selectOption('TCP');
  await dock.getByLabel('Port').fill('22');
  await page.keyboard.press('Enter');
  await expect(dock).toContainText(/Dropped at db\s*simulated [\d.]+ s ago/);
  await expect(dock.getByRole('region', { name: 'ACLs of db' }).getByRole('listitem')).toHaveText([
    /db-ping.*no match/s,
    /db-postgres.*no match.*tcp.dst == 5432/s,
    /db-default.*matches/s,
  ]);
  await expect(page.locator('g.switch', { has: drawn(page, 'Switch db') })).toContainText('Dropped by db-default');
  await expect(page.locator('g.line:has(.hop)')).toHaveCount(2);
  await expectFits(page, 'a trace');
  await expectAccessible(page, 'a trace');
  await button(page, 'Show output').click();
  await expect(page.getByRole('dialog')).toContainText('ls_out_acl_eval');
  await expectFits(page, 'the output of a trace');
  await close(page, page.getByRole('dialog'));

  server.network(withSwitch('new'));
  await expect(dock).toContainText('The network has changed since.');
  await expect(page.locator('.hop')).toHaveCount(0);

  server.answers['network.trace'] = () => {
    throw { code: 'input/invalid', message: 'nowhere is no port and no IP address.' };
  };
  await dock.getByLabel('To', { exact: true }).selectOption('An IP address…');
  await dock.getByLabel('Address').fill('nowhere');
  await button(page, 'Trace').click();
  await expect(dock.getByRole('alert')).toContainText('nowhere is no port');

  server.answers['network.trace'] = () => traceOf('delivered');
  await dock.getByLabel('Address').fill(' 10.2.0.12');
  await dock.getByLabel('Port').fill('5432');
  await button(page, 'Send for real').click();
  await expect(dock).toContainText('A real packet arrived at db-2 on node-2, as the trace says.');
  const packet = { lab: 'microovn-1', from: 'web-1', protocol: 'tcp' };
  expect(server.calls.filter(({ name }) => name === 'network.trace').map(({ input }) => input)).toEqual([
    { ...packet, to: 'db-2', port: 22, send: false },
    { ...packet, to: 'nowhere', port: 22, send: false },
    { ...packet, to: '10.2.0.12', port: 5432, send: true },
  ]);
});

test('a trace offers to ask only the rules, and shows the way of an answer that does not get back', async ({
  page,
}) => {
  const server = await openLabWith(page, tenant);
  const dock = page.getByRole('tabpanel', { name: 'Trace' });
  server.answers['network.trace'] = () => ({ ...traceOf('dropped'), rulesMayDiffer: true });
  await openTrace(page);
  await button(page, 'Trace').click();
  await expect(button(page, 'Ask only the rules')).toBeVisible();

  const there = traceOf('delivered');
  const [port, at] = there.hops.toReversed();
  const answer = [
    { ...port, text: 'Answers to 10.1.0.11' },
    { ...at, state: 'unknown', text: 'It may count as new here' },
  ];
  const headline = 'The rules let it through to db-2, but the answer is not known beyond db';
  server.answers['network.trace'] = () =>
    ({ ...there, answer, headline, verdict: 'unknown', sent: null }) as typeof there;
  await button(page, 'Ask only the rules').click();
  await expect(dock).toContainText(headline);
  expect(server.calls.at(-1)).toMatchObject({ name: 'network.trace', input: { rules: true, send: false } });
  await expect(dock.getByRole('list', { name: 'Path of the packet' }).getByRole('listitem').last()).toContainText(
    /not known.*back, switch/s,
  );
  await expectAccessible(page, 'an answer');
});

test('the hop that drops an answer is selected, and stays in view in a smaller window', async ({ page }) => {
  const server = await openLabWith(page, tenant);
  const there = traceOf('delivered');
  const [port, at, router] = there.hops.toReversed();
  const answer = [port, { ...at, matched: [] }, { ...router, state: 'dropped', text: 'Policy 100 drops the packet' }];
  const headline = 'Delivered to db-2, but the answer is dropped at edge';
  server.answers['network.trace'] = () => ({ ...there, answer, headline, verdict: 'fails' }) as typeof there;
  await openTrace(page);
  await button(page, 'Trace').click();
  const selected = page.getByRole('list', { name: 'Path of the packet' }).locator('.explained');
  await expect(selected).toContainText('Policy 100 drops the packet');
  await expect(drawn(page, 'Router edge, Answer dropped')).toBeVisible();
  await page.setViewportSize({ width: 1024, height: 700 });
  await expect(selected).toBeInViewport({ ratio: 0.9 });
  await expectFits(page, 'a dropped answer');
});

test('Trace keeps asking only the rules until the sender is bound', async ({ page }) => {
  const boundTo = (node: string | null) =>
    buildTestNetwork({
      switches: [
        buildTestSwitch('app', [workloadSwitchPort('a', '10.0.0.1', node), workloadSwitchPort('b', '10.0.0.2', null)]),
      ],
    });
  const server = await openLabWith(page, boundTo(null));
  server.answers['network.trace'] = () => ({ ...traceOf('dropped'), rulesMayDiffer: true });
  const press = async (name: string) => {
    await button(page, name).click();
    await button(page, 'Show output').waitFor();
  };
  await openTrace(page);
  for (const name of ['Trace', 'Ask only the rules', 'Trace', 'Send for real', 'Trace']) await press(name);
  server.network(boundTo('node-1'));
  await page.getByText('The network has changed since.').waitFor();
  await press('Trace');
  const traces = server.calls.filter(({ name }) => name === 'network.trace');
  expect(traces.map(({ input }) => 'rules' in (input as object))).toEqual([false, true, true, false, true, false]);
});

test('the view follows the recorder, finds a hidden port, and says what it cannot draw or know', async ({ page }) => {
  const server = await openNetwork(page, withSwitch('new'));
  const view = page.getByRole('group', { name: 'Logical network' });
  await drawn(page, 'Switch new').click();
  server.past = (at) => ({ view: labView(healthy), from: at - 1000, until: at + 1000 });
  server.answers['network.past'] = () => tenant;
  await page.getByRole('slider', { name: /^Time/ }).press('ArrowLeft');
  await expect(side(page)).toContainText('This object did not exist at');
  await expect(page.locator('g.switch')).toHaveCount(4);
  await expectFits(page, 'a past network');
  await button(page, 'Back to live').click();
  await expect(drawn(page, 'Switch new')).toBeVisible();

  server.network(buildMultiTenantNetwork(3));
  await expect(side(page)).toContainText('This object does not exist any more.');
  await page.getByLabel('Find a name or address').fill('10.2.4.15');
  await page.keyboard.press('Enter');
  await expect(drawn(page, 'Port p2-4-15')).toBeInViewport();
  await expect(side(page).getByRole('heading', { level: 2 })).toHaveText('p2-4-15');
  await page.keyboard.press('Escape');

  const left = async () => Math.round((await drawn(page, 'Port p2-4-15').boundingBox())?.x ?? NaN);
  const before = await left();
  await drawn(page, 'Switch net2-4').hover();
  await page.mouse.down();
  await view.hover({ position: { x: 200, y: 200 }, force: true });
  await page.mouse.up();
  await expect.poll(left).toBeLessThan(before - 100);
  await expect(side(page).getByRole('heading', { level: 2 })).toHaveText('p2-4-15');
  await button(page, 'Show everything').click();
  await expect(drawn(page, 'Switch net0-1')).toBeInViewport();
  await button(page, 'Show as a list').click();
  await expect(view.getByRole('listitem')).toHaveCount(16);
  await button(page, 'Show as a list').click();

  server.network(buildTestNetwork({}));
  await expect(view).toContainText('Try: microovn.ovn-nbctl ls-add ls0');

  const switches = Array.from({ length: 601 }, (_, number) => buildTestSwitch(`s${number}`));
  server.network(buildTestNetwork({ switches, northbound: { ...tenant.northbound, answers: false } }));
  await expect(view).toContainText('OVN Northbound does not respond. This is the last known network.');
  await expect(view).toContainText('too large to draw. The limit is 600 switches and routers');
  await page.getByLabel('Find a name or address').fill('s600');
  await view.getByRole('button', { name: /^s600/ }).click();
  await expect(side(page)).toContainText('logical switch · last known');
});

test('a switch gets a workload, the node of a gateway is broken, and the palette changes the view', async ({
  page,
}) => {
  const server = await openLabWith(page, tenant);
  const sent = (call: string) => server.calls.filter(({ name }) => name === call).map(({ input }) => input);
  const choose = async (title: string) => {
    await page.keyboard.press('Control+Shift+P');
    await page.getByRole('dialog').getByRole('combobox').fill(title);
    await page.getByRole('option', { name: title }).click();
    await expect(page.getByRole('dialog')).toHaveCount(0);
  };
  await expect(page.getByRole('main')).toContainText('1 switch: ls0');
  await choose('Show the network');

  server.answers['lab.action'] = () => ({ runId: 'run-1' });
  await drawn(page, 'Switch db').click();
  await button(page, 'Add a workload…').click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByLabel('Logical switch')).toHaveValue('db');
  await dialog.getByLabel('Node', { exact: true }).selectOption('node-3');
  await expectFits(page, 'a new workload');
  await dialog.getByLabel('Name of the port').fill('replica');
  await page.keyboard.press('Enter');
  await expect
    .poll(() => sent('lab.action'))
    .toMatchObject([{ action: 'add-workload', node: 'node-3', settings: { switch: 'db', name: 'replica' } }]);

  await drawn(page, 'Router edge').click();
  await button(page, 'Break node-2…').click();
  await expectFits(page, 'the ways to break a gateway');
  await page.getByRole('menuitem', { name: /^Kill…/ }).click();
  await button(page, 'Kill node-2').click();
  await expect.poll(() => sent('node.act')).toEqual([{ lab: 'microovn-1', node: 'node-2', action: 'kill' }]);

  await choose('Show the cluster');
  await expect(page.locator('[data-node]')).toHaveCount(3);
  await choose('Trace a packet');
  await expect(page.getByRole('tabpanel', { name: 'Trace' })).toBeVisible();
  await expect(drawn(page, 'Router edge')).toBeVisible();
});
