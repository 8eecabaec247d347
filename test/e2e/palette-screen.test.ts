import { expect, type Page } from '@playwright/test';
import { test as base } from './shell/test.ts';
import { labView } from './lab/views.ts';
import { realRecipes } from './shell/real-cards.ts';
import { lab, setScene } from './shell/stage.ts';

const running = ['running', 'running', 'running'] as const;

/**
 * The screen of `this-lab`, beside a lab that is listed first and has a shorter name. `changes` are the calls that
 * would change a lab.
 */
const test = base.extend<{ changes: unknown[] }>({
  changes: [
    async ({ page, servers }, use) => {
      const changes: unknown[] = [];
      const view = labView({ name: 'this-lab', nodes: 3, leaders: { cluster: 2, nb: 1, sb: 3 } });
      const server = await setScene({
        labs: [lab('other', running), lab('this-lab', running)],
        view,
        calls: {
          'recipe.list': () => Promise.resolve(realRecipes),
          'lab.act': (input) => Promise.resolve(void changes.push(input)),
        },
      });
      servers.push(server);
      await page.goto(`${server.url}&/lab/this-lab`);
      await expect(page.locator('[data-node]').first()).toBeVisible();
      await use(changes);
    },
    { auto: true },
  ],
});

const selected = (page: Page) => page.getByRole('option', { selected: true });

test('the palette selects what is meant, in this lab', async ({ page }) => {
  await page.keyboard.press('Control+Shift+P');
  for (const [query, title] of [
    ['', /^Open a shell on node-1/],
    ['destroy', /^Destroy this-lab…/],
    ['add node', /^Add node/],
    ['delete', /^Destroy this-lab…/],
    ['snapshot', /^Take a snapshot of this-lab/],
    ['stop all', /^Stop all nodes of this-lab…/],
    ['restore', /^Restore.* this-lab/],
    ['terminal node-3', /^Open a shell on node-3/],
    ['terminal', /^Open a shell on node-1/],
    ['failover', /^Drill/],
    ['application failover', /^Test my application/],
    ['kill primary', /^Kill node-1…/],
    ['kill leader', /^Kill node-1…\s*node-1, leads OVN NB/],
    ['kill sb leader', /^Kill node-3…\s*node-3, leads OVN SB/],
    ['drill kill leader', /^Drill/],
    ['psql', /^Open a shell on node-1/],
    ['unplug', /^Disconnect node-1…/],
    ['netsplit', /^Partition: /],
    ['logs', /^Show the logs of node-1/],
    ['help', /^Manual /],
    ['keys', /^Show the keyboard shortcuts/],
    ['other', /^Open other/],
  ] as const) {
    await page.getByRole('combobox').fill(query);
    await expect.soft(selected(page), `"${query}"`).toHaveText(title, { timeout: 5000 });
  }
});

test('Enter does not change another lab until its entry is selected', async ({ page, changes }) => {
  await page.keyboard.press('Control+Shift+P');
  for (const query of ['destroy other', 'snapshot other', 'stop other', 'restore other', 'start other']) {
    await page.getByRole('combobox').fill(query);
    await expect(page.getByRole('option').first()).toContainText('other');
    await expect(selected(page)).toHaveCount(0);
    await page.keyboard.press('Enter');
    await expect(page.getByText('These change another lab')).toBeVisible();
  }
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await expect.poll(() => changes).toEqual([{ lab: 'other', action: 'start' }]);
});

test('? lists every key, but is a character in a field', async ({ page }) => {
  await page.addInitScript(() => Object.defineProperty(navigator, 'platform', { get: () => 'Linux x86_64' }));
  const list = page.getByRole('dialog', { name: 'Keyboard shortcuts' });
  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').press('?');
  await expect(page.getByRole('combobox')).toHaveValue('?');
  await expect(list).toHaveCount(0);
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await page.keyboard.press('?');
  await expect(list.locator('kbd')).toContainText([
    'Ctrl+Shift+P',
    'B',
    'Shift+F10',
    'Ctrl+1…9',
    'Ctrl+Shift+F',
    'Delete',
  ]);
});

test('the manual searches its whole text, and opens the section', async ({ page }) => {
  await page.getByRole('button', { name: 'Manual' }).click();
  const manual = page.getByRole('dialog', { name: 'Manual' });
  const field = manual.getByRole('searchbox', { name: 'Search the manual' });
  await field.fill('xyzzy');
  await expect(manual.getByText('No section has all these words.')).toBeVisible();
  await field.fill('KEYBOARD cmd');
  await manual.getByRole('button', { name: /^Palette and keys/ }).click();
  await expect(manual.getByRole('heading', { name: 'Palette and keys' })).toBeInViewport();
  await field.fill('never run');
  await field.press('Enter');
  await expect(manual.getByRole('heading', { name: 'Never run' })).toBeInViewport();
});

test('the search of the manual works with the keyboard alone', async ({ page }) => {
  await page.keyboard.press('F1');
  const manual = page.getByRole('dialog', { name: 'Manual' });
  await expect(manual.getByRole('article')).toBeFocused();
  await page.keyboard.type('/timers');
  await expect(manual.getByRole('searchbox')).toHaveValue('timers');
  for (const key of ['ArrowDown', 'ArrowDown', 'ArrowUp']) await page.keyboard.press(key);
  await expect(manual.getByRole('button', { name: /^Timers A lab and a real machine/ })).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(manual.getByRole('heading', { name: 'Timers' })).toBeInViewport();
  await page.keyboard.type('/docs/labs.md#break-a-disk');
  await page.keyboard.press('Enter');
  await expect(manual.getByRole('heading', { name: 'Break a disk' })).toBeInViewport();
});

test('the manual opens with one click, shows its pictures and follows its links, without any other request', async ({
  page,
}) => {
  const requests: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  await page.getByRole('button', { name: 'Manual' }).click();
  const manual = page.getByRole('dialog', { name: 'Manual' });
  await expect(manual.getByRole('heading', { name: 'Walkthroughs' })).toBeAttached();
  await manual.getByRole('button', { name: 'Quorate', exact: true }).click();
  await expect(manual.getByRole('img', { name: /^A MicroOVN lab/ })).toHaveJSProperty('naturalWidth', 1440);
  await manual.getByRole('button', { name: 'Engines' }).click();
  await manual.locator('a[title="tested-and-measured.md#never-run"]').click();
  await expect(manual.getByRole('group', { name: 'Concepts' }).locator('[aria-current]')).toHaveText('What is tested');
  await expect(manual.getByRole('heading', { name: 'Never run' })).toBeInViewport();
  await expect(page).toHaveURL(/#\/lab\/this-lab$/);
  expect(
    requests.filter((url) => !url.startsWith(new URL('assets/', page.url()).href) || !url.endsWith('.png')),
  ).toEqual([]);
});
