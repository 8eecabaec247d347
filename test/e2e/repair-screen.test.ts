import { join } from 'node:path';
import { expect, type Locator, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { PostgresServerFacts } from '../../electron/products/postgres/observe/server-facts.ts';
import { postgresPrimaryFacts, postgresStandbyFacts } from '../fakes/products/postgres-servers.ts';
import { evaluateAfterDebounce } from '../fakes/products/after-lasting.ts';
import { buildPostgresWarnings } from '../../electron/products/postgres/observe/warnings.ts';
import { postgres } from '../../electron/products/postgres/postgres.ts';
import { ovnPacemaker } from '../../electron/products/ovn/pacemaker/ovn-pacemaker.ts';
import { requireConsentForLosses } from '../../electron/core/recipes/guard/accept.ts';
import { toWireError } from '../../shared/errors.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { expectAccessible } from './axe.ts';
import { root } from './backend.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { poolRun } from './lab/action-run.ts';
import { postgresView } from './lab/postgres-view.ts';
import { healthy, nodeOn, openScreen, openView, typed } from './lab/screen.ts';
import { labView, recipe } from './lab/views.ts';
import { LabPage } from './lab-page.ts';

const buttons = (page: Page) => page.getByRole('group', { name: 'Repairs' }).getByRole('button');
const risky = async (page: Page) => (await new LabPage(page).showWays('Risky ways')).getByRole('button');
const inputsOf = (server: ScreenServer, call: string) =>
  server.calls.filter(({ name }) => name === call).map(({ input }) => input);
const killed = (facts: PostgresServerFacts): PostgresServerFacts => ({
  ...facts,
  node: { ...facts.node, state: 'stopped' },
  answers: false,
});

/** With the states of the nodes, and with the warnings that the observer has after some seconds. */
function viewOf(all: readonly PostgresServerFacts[]): LabView {
  const view = postgresView(all);
  const warnings = view.databases.flatMap((database) =>
    evaluateAfterDebounce(10_000, (lasts) => buildPostgresWarnings({ lab: view.name, database, servers: all }, lasts)),
  );
  const nodes = view.nodes.map((node, index) => ({ ...node, state: all[index]?.node.state ?? node.state }));
  return { ...view, nodes, warnings };
}

const open = (page: Page, all: readonly PostgresServerFacts[]) =>
  openView(page, viewOf(all), {
    'recipe.list': () => [{ ...recipe, actions: postgres.info.actions }],
    'lab.possibleActions': () => [],
    'lab.action': () => ({ runId: 'run-1' }),
  });

const noPrimary = [
  killed(postgresPrimaryFacts('node-1', [2, 3])),
  postgresStandbyFacts('node-2', 1, { received: '0/3000000' }),
  postgresStandbyFacts('node-3', 1, { received: '0/3000100' }),
];

test('without a primary, the incident offers to start it, and apart from that to promote the standby that has most', async ({
  page,
}) => {
  const server = await open(page, noPrimary);
  await expect(buttons(page)).toHaveText(['Start node-1']);
  await buttons(page).click();
  await expect
    .poll(() => inputsOf(server, 'node.act'))
    .toEqual([{ lab: 'microovn-1', node: 'node-1', action: 'start' }]);

  const ways = await new LabPage(page).showWays('Risky ways');
  server.push(viewOf(noPrimary));
  await expect(ways).toContainText('Writes that node-1 has not replicated stay on it, and will be missing on node-3.');
  await ways.getByRole('button', { name: 'Promote node-3…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Promote node-3' });
  await expect(dialog).toContainText('node-1, which was the primary, is down');
  await dialog.getByRole('button', { name: 'Promote node-3' }).click();
  await expect
    .poll(() => inputsOf(server, 'lab.action'))
    .toEqual([{ lab: 'microovn-1', action: 'promote', node: 'node-3', settings: { others: true, force: false } }]);
  expect(server.complaints).toEqual([]);
});

test('a start that the guard refuses says why, and offers the way forward', async ({ page }) => {
  const loss = {
    description:
      'Because of the constraint cli-prefer-ovndb_servers-master, Pacemaker would promote node-1 at once, and erase all that node-2 has acknowledged without it',
    advice: 'Remove it first: `quorate do microovn-1 clear`.',
  };
  const consent = { force: false, howToForce: '`quorate start microovn-1 node-1 --force` in a shell' };
  await openView(page, viewOf(noPrimary), {
    'recipe.list': () => [{ ...recipe, actions: ovnPacemaker.info.actions }],
    'lab.possibleActions': () => [],
    'node.act': () =>
      Promise.resolve()
        .then(() => requireConsentForLosses([loss], consent, null))
        .catch((error: unknown) => Promise.reject(toWireError(error))),
  });
  await buttons(page).first().click();
  const refusal = page.getByRole('alert').filter({ hasText: 'Data would be lost' });
  await expect(refusal).toContainText(loss.description);
  await expect(refusal.getByRole('button', { name: 'Clear leftover move constraints…' })).toBeVisible();
  await expect(refusal).toContainText('quorate start microovn-1 node-1 --force');
  await expect(refusal).toBeInViewport({ ratio: 1 });
  await refusal.getByRole('button', { name: 'Close' }).click();
});

const promoted = postgresPrimaryFacts('node-2', [], { timeline: 2 });
const back = 'Bring node-1 back as a standby';
const primaryIn = (where: Locator) => where.locator('.primary, .danger-primary');

test('after a failover, the primary button brings the old primary back as a standby', async ({ page }) => {
  const server = await open(page, [killed(postgresPrimaryFacts('node-1', [])), promoted]);
  await expect(buttons(page)).toHaveText([back]);
  await expect(await risky(page)).toHaveText(['Start node-1…']);
  await nodeOn(page, 'node-1').click({ position: { x: 4, y: 4 } });
  await expect(primaryIn(page.locator('body'))).toHaveText([back, back]);
  await buttons(page).first().click();
  await expect
    .poll(() => inputsOf(server, 'lab.action'))
    .toEqual([{ lab: 'microovn-1', action: 'rejoin', node: 'node-1' }]);
  expect(inputsOf(server, 'node.act')).toEqual([]);
});

test('every start of an old primary asks, and offers the safe way first', async ({ page }) => {
  const server = await open(page, [killed(postgresPrimaryFacts('node-1', [])), promoted]);
  const question = page.getByRole('dialog', { name: /^Start (node-1|all nodes)\?$/ });
  const fromPalette = async (text: string) => {
    await page.keyboard.press('Control+Shift+P');
    await page.keyboard.type(text);
    await page.keyboard.press('Enter');
  };
  await nodeOn(page, 'node-1').click({ position: { x: 4, y: 4 } });
  await page.getByRole('complementary').waitFor();
  await page.getByRole('button', { name: 'Show the incident' }).click();
  const riskyStart = await risky(page);
  for (const start of [
    () => page.getByRole('button', { name: 'Start…' }).click(),
    () => fromPalette('Start node-1…'),
    () => riskyStart.click(),
  ]) {
    await start();
    await expect(question).toContainText('although node-2 is the primary now');
    await expect(primaryIn(question)).toHaveText(back);
    await question.getByRole('button', { name: 'Cancel' }).click();
  }
  expect(inputsOf(server, 'node.act')).toEqual([]);
  await riskyStart.click();
  await question.getByRole('button', { name: 'Start node-1 anyway' }).click();
  await expect.poll(() => inputsOf(server, 'node.act')).toHaveLength(1);
  server.push(viewOf([postgresPrimaryFacts('node-1', []), promoted]));
  await expect(riskyStart).toHaveText(['Make node-1 a standby…']);
  await expect(buttons(page)).toHaveCount(0);
});

test('a promotion that splits the lab says so, and is not the primary button', async ({ page }) => {
  await open(page, [postgresPrimaryFacts('node-1', [2]), postgresStandbyFacts('node-2', 1)]);
  await page.keyboard.press('Control+Shift+P');
  await page.keyboard.type('Promote node-2');
  await page.keyboard.press('Enter');
  const dialog = page.getByRole('dialog', { name: 'Promote node-2' });
  await expect(dialog).toContainText('node-1 stops taking writes first, and will follow node-2');
  await expect(primaryIn(dialog)).toHaveText('Promote node-2');
  await dialog.getByRole('checkbox', { name: 'Let the others follow it' }).uncheck();
  await expect(dialog).toContainText('node-1 stays the primary, so the lab will be split');
  await expect(dialog).not.toContainText('refused');
  await expect(primaryIn(dialog)).toHaveText('Cancel');
});

test('a warning has buttons instead of commands, with their values', async ({ page }) => {
  const view = viewOf([postgresPrimaryFacts('node-1', [2]), postgresStandbyFacts('node-2', 1)]);
  const fix =
    'Copy: `quorate do microovn-1 rejoin node-2 --set how=copy --set force=true`. Start it: `quorate exec microovn-1 node-2 -- sv up x`';
  const server = await open(page, noPrimary);
  server.push({ ...view, warnings: [{ code: 'database/split', message: 'It is broken.', fix }] });
  const warning = page.getByRole('note');
  await expect(warning.getByRole('button')).toHaveText(['Make node-2 a standby by force…', 'Type sv up x']);
  await expect(warning).not.toContainText('quorate');
  await warning.getByRole('button').last().click();
  await expect.poll(() => typed(server)).toEqual(['node-2: sv up x']);
  await warning.getByRole('button').first().click();
  await page.getByRole('dialog').getByRole('button', { name: 'Make node-2 a standby' }).click();
  await expect.poll(() => inputsOf(server, 'lab.action')).toMatchObject([{ settings: { how: 'copy', force: true } }]);
});

test('a refusal shows its reason first, and the question before a forced repair repeats it', async ({ page }) => {
  const server = await open(page, [
    postgresPrimaryFacts('node-1', []),
    postgresPrimaryFacts('node-2', [], { timeline: 2 }),
  ]);
  const fix = 'To accept the loss: `quorate do microovn-1 rejoin node-1 --set force=true`';
  const error = { code: 'input/invalid', message: 'Data would be lost. node-1 has 1 transaction.', fix } as const;
  const [first] = poolRun('done').steps;
  const steps = first === undefined ? [] : [{ ...first, state: 'failed', error } as const];
  server.listRun({ ...poolRun('done'), lab: 'microovn-1', state: 'failed', steps, error });
  const pane = page.locator('[data-region="steps"]');
  await expect(pane.getByRole('alert')).toContainText('node-1 has 1 transaction');
  await expect(pane.locator('header')).toContainText('Refused');
  await expect(pane).not.toContainText(/failed|Retry/);
  await expect(primaryIn(pane)).toHaveText('Close');
  await page.getByRole('button', { name: 'Make node-1 a standby by force…' }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog.getByRole('group', { name: 'What will be lost' })).toContainText('node-1 has 1 transaction');
  await expect(dialog.getByRole('button', { name: 'Make node-1 a standby by force' })).toBeVisible();
});

test('a healthy lab has no card, even if it is too small to lose a node', async ({ page }) => {
  const server = await openScreen(page);
  await expect(buttons(page)).toHaveCount(0);
  server.push(labView({ nodes: 2 }));
  await expect(nodeOn(page, 'node-3')).toHaveCount(0);
  await expect(new LabPage(page).incident).toHaveCount(0);
});

for (const [colorScheme, width] of [
  ['light', 1440],
  ['dark', 1024],
] as const)
  test(`the incident fits, with one database and with three, ${colorScheme}, ${width}`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    const server = await open(page, noPrimary);
    const three = labView({
      ...healthy,
      fate: { 1: 'killed', 2: 'paused' },
      leaders: { cluster: null, nb: null, sb: null },
    });
    for (const [name, view] of [
      ['one', viewOf(noPrimary)],
      ['three', three],
    ] as const) {
      server.push(view);
      await expect(page.locator('[data-database]')).toHaveCount(view.databases.length);
      await expect(buttons(page)).toBeInViewport({ ratio: 1 });
      expect((await page.getByRole('region', { name: 'Quorum' }).boundingBox())?.height).toBeLessThanOrEqual(73);
      await expectAccessible(page, `repairs beside ${name}, ${colorScheme}`);
      await page.screenshot({
        path: join(root, 'test', 'output', 'screenshots', `repairs-${name}-${colorScheme}.png`),
      });
    }
  });

test('a repair with a long command leaves the canvas its room', async ({ page }) => {
  const view = viewOf([
    postgresPrimaryFacts('node-1', [2, 3]),
    postgresStandbyFacts('node-2', 1),
    postgresStandbyFacts('node-3', 1),
  ]);
  const command = `psql -c "ALTER SYSTEM SET default_transaction_read_only = off" -c "SELECT pg_reload_conf()"`;
  const remedies = [{ do: 'type', node: 'node-1', command }] as const;
  const why = 'node-1 refuses clients: cannot execute INSERT in a read-only transaction';
  await page.setViewportSize({ width: 1024, height: 720 });
  await openView(page, {
    ...view,
    databases: view.databases.map((database) => ({ ...database, outage: { why } })),
    warnings: [{ code: 'client/refused', message: why, node: 'node-1', database: 'postgres', remedies }],
  });
  await expect(buttons(page)).toHaveAttribute('title', `Type ${command}`);
  await expect(buttons(page)).toHaveText('Type the command on node-1');
  await expect(page.getByRole('group', { name: 'Repairs' }).locator('code')).toHaveText(command);
  await expect(nodeOn(page, 'node-1')).toBeInViewport();
});
