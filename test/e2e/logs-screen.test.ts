import { expect, type Page } from '@playwright/test';
import { logBatch } from './lab/logs.ts';
import { healthy, nodeOn, openScreen } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { test } from './layout/test.ts';

async function openLogs(page: Page) {
  const server = await openScreen(page);
  await page.getByRole('tab', { name: 'Logs' }).click();
  const lines = page.getByRole('log', { name: /^Logs of/ }).locator('.line');
  await expect(lines).toHaveCount(3);
  return { server, lines };
}

test('merges all nodes by time, and filters by node, log, level and text', async ({ page }) => {
  const { server, lines } = await openLogs(page);
  server.log(logBatch([{ at: Date.now() - 15_000, text: '<b>late</b>' }]));
  await expect(lines).toHaveText([/node-1.*connected/, /node-2.*dropped/, /<b>late<\/b>/, /node-3.*elected/]);
  for (const [name, option, all, shown] of [
    ['Node', 'node-3', 'All nodes', [/elected/]],
    ['Log', 'chassis', 'All logs', [/connected/, /late/]],
    ['Level', 'Warnings and errors', 'All levels', [/dropped/]],
  ] as const) {
    const select = page.getByRole('combobox', { name, exact: true });
    await select.selectOption({ label: option });
    await expect(lines).toHaveText([...shown]);
    await select.selectOption({ label: all });
  }
  await page.getByRole('searchbox', { name: 'Filter' }).fill('LEADER term');
  await expect(lines).toHaveText([/elected/]);
  await page.getByRole('searchbox', { name: 'Filter' }).fill('nothing');
  await expect(page.getByText('No line matches.')).toBeVisible();
});

test('follows new lines until the user scrolls up', async ({ page }) => {
  const { server, lines } = await openLogs(page);
  server.log(logBatch(Array.from({ length: 400 }, (_, index) => ({ text: `line ${index}` }))));
  await expect(page.getByText('line 399')).toBeInViewport();
  await page.getByRole('button', { name: /earlier/ }).click();
  await expect(lines).toHaveCount(403);
  server.log(logBatch([{ text: 'newest' }], { notes: [{ node: 'node-2', text: 'Cannot read it.', failed: true }] }));
  await expect(page.getByText('Cannot read it.')).toBeVisible();
  await expect(page.getByText('line 100')).toBeInViewport();
  await expect(page.getByText('newest', { exact: true })).toHaveCount(0);
  await page.getByRole('button', { name: 'Go to the newest line' }).click();
  await expect(page.getByText('newest', { exact: true })).toBeInViewport();
});

test('ends where the recorder is, and shows no line twice after a reconnect', async ({ page }) => {
  const { server, lines } = await openLogs(page);
  server.past = () => ({ view: labView(healthy), from: 0, until: Date.now() });
  const at = Date.now() - 240_000;
  await page.getByRole('tab', { name: 'Recorder' }).click();
  const tracks = await page.getByRole('slider').boundingBox();
  await page.getByRole('slider').click({ position: { x: (tracks?.width ?? 0) / 2, y: (tracks?.height ?? 0) / 2 } });
  await page.getByRole('tab', { name: 'Logs' }).click();
  await expect(page.getByText(/^Until \d\d:/)).toBeVisible();
  server.log(logBatch([{ at, text: 'early' }]));
  await expect(lines).toHaveText([/early/]);
  await page.getByRole('button', { name: 'Back to live', exact: true }).click();
  await expect(lines).toHaveCount(4);
  server.log(logBatch([{ at: at - 1000, text: 'again' }], { first: true }));
  await expect(lines).toHaveText([/again/]);
});

test('fits in half of a narrow dock', async ({ page }) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  await openLogs(page);
  await nodeOn(page, 'node-1').locator('b').first().dblclick();
  await page.getByRole('tab', { name: 'Logs' }).click();
  await page.getByRole('button', { name: 'Split' }).click();
  await expect(page.getByText('elected leader')).toBeInViewport();
});

test('a warning quotes its error, and leads to that line even if it is old and filtered out', async ({ page }) => {
  const { server, lines } = await openLogs(page);
  const at = Date.now() - 3_600_000;
  const log = { node: 'node-2', file: 'ovn-ovsdb-server-nb' } as const;
  const text = '00412|raft|ERR|<b>write</b> to `ovnnb_db.db` failed: No space left on device';
  const around = Array.from({ length: 900 }, (_, index) => ({ ...log, at: at - 400 + index, text: `line ${index}` }));
  server.longLog = logBatch(around.toSpliced(401, 0, { ...log, at, text }), { first: true });
  const quote = { node: log.node, text, log: { file: log.file, at } };
  const warning = { code: 'replica/cannot-write', message: 'node-2 cannot write to OVN NB.', database: 'nb' } as const;
  const view = labView(healthy);
  const clientCheck = { from: 'node-2', address: 'ssl:172.28.31.11:6641', works: true };
  const show = (shown: typeof quote) =>
    server.push({
      ...view,
      databases: view.databases.map((database) => ({ ...database, clientCheck })),
      warnings: [{ ...warning, fix: 'The cause is not known.', quote: shown }],
    });
  show(quote);
  await page.getByRole('searchbox', { name: 'Filter' }).fill('elected');
  await page.locator('[data-region="strip"]').getByRole('button', { name: /OVN N/ }).click();
  await expect(page.getByText('ssl:172.28.31.11:6641')).toBeVisible();
  await page.getByRole('button', { name: 'Show the incident' }).click();
  await expect(page.getByRole('note').getByRole('blockquote')).toHaveText(text);
  await page.getByRole('button', { name: 'Show in Logs' }).click();
  const marked = lines.and(page.locator('[aria-current]'));
  await expect(marked).toContainText(text);
  await expect(marked).toBeInViewport();
  server.log(logBatch([{ ...log, text: 'newest' }]));
  await expect(marked).toBeInViewport();
  await page.getByRole('button', { name: 'Go to the newest line' }).click();
  await expect(page.getByText('newest', { exact: true })).toBeInViewport();

  show({ ...quote, log: { file: log.file, at: 1 } });
  await page.getByRole('button', { name: 'Show in Logs' }).click();
  await expect(page.getByText('The quoted line is no longer in this log.')).toBeVisible();
});
