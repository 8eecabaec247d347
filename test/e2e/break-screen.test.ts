import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { Door } from './lab/door.ts';
import { healthy, nodeOn, openScreen } from './lab/screen.ts';
import { labView } from './lab/views.ts';

/** Breaking nodes on the lab's screen: nothing happens before it is confirmed. */

const node = 'node-1';
const list = (page: Page) => page.getByRole('menu', { name: `Break ${node}` });
const requests = (door: Door) => door.calls.filter(({ name }) => name === 'node.act' || name === 'lab.drill');

async function openList(page: Page): Promise<void> {
  await nodeOn(page, node).focus();
  await page.keyboard.press('Space');
  await page.keyboard.press('b');
  await expect(list(page)).toBeVisible();
}

const commands = [
  ...['kubectl get pods', 'microovn cluster list', 'ovn-nbctl show', 'lxc cluster add node-4'],
  'grep -b cut lab \t ',
];
for (const command of commands)
  test(`typing ${JSON.stringify(command)} on the canvas sends no request`, async ({ page }) => {
    const door = await openScreen(page);
    await nodeOn(page, node).focus();
    await page.keyboard.press('Space');
    const before = door.calls.length;
    // At the speed of a person a menu or a question that a letter opens has the focus before the next letter.
    await page.keyboard.type(command, { delay: 80 });
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
    expect(door.calls.slice(before)).toEqual([]);
  });

test('the Break menu shows one forecast, and each confirmation starts on the safe button', async ({ page }) => {
  const door = await openScreen(page);
  await openList(page);
  await expect(list(page)).toHaveAccessibleDescription(/OVN NB keeps quorum \(2 of 3\) and elects a new leader/);
  await expect(list(page).getByRole('menuitem')).toHaveText([
    /^\s*Kill…/,
    /^\s*Stop…/,
    /^\s*Pause…/,
    /^\s*Disconnect…/,
    /^\s*Kill database server…/,
    /^\s*Partition…/,
    /^\s*Bad link to/,
  ]);
  const questions = [
    ['Kill…', 'Kill node-1?'],
    ['Stop…', 'Stop node-1?'],
    ['Pause…', 'Pause node-1?'],
    ['Disconnect…', 'Disconnect node-1?'],
    ['Kill database server…', 'Kill the database server on node-1?'],
  ] as const;
  for (const [way, title] of questions) {
    if (!(await list(page).isVisible())) await openList(page);
    await list(page).getByRole('menuitem', { name: way }).click();
    const question = page.getByRole('dialog', { name: title });
    await expect(question).toHaveAccessibleDescription(/^node-1 leads OVN NB\. .*OVN NB keeps quorum \(2 of 3\)/);
    await expect(question.getByRole('button', { name: 'Cancel' })).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(question).toHaveCount(0);
  }
  expect(requests(door)).toEqual([]);
});

test('a confirmed break is carried out, and the question shows its command', async ({ page }) => {
  const door = await openScreen(page);
  await openList(page);
  await list(page).getByRole('menuitem', { name: 'Pause…' }).click();
  const question = page.getByRole('dialog', { name: 'Pause node-1?' });
  await expect(question.locator('code')).toHaveText('docker pause microovn-1-node-1');
  await question.getByRole('button', { name: 'Pause node-1' }).click();
  await expect
    .poll(() => requests(door).map(({ input }) => input))
    .toEqual([{ lab: 'microovn-1', node: 'node-1', action: 'pause' }]);
});

test('the switch turns a break into a drill', async ({ page }) => {
  const door = await openScreen(page);
  door.answers['lab.drill'] = () => ({ runId: 'run-9' });
  await openList(page);
  const toggle = list(page).getByRole('menuitemcheckbox', { name: 'Measure the failover' });
  await expect(toggle).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(toggle).toBeChecked();
  await expect(list(page).getByRole('menuitem', { name: 'Stop…' })).toContainText('not measured');
  await list(page).getByRole('menuitem', { name: 'Disconnect…' }).click();
  await page.getByRole('button', { name: 'Disconnect node-1 and measure' }).click();
  await expect
    .poll(() => requests(door))
    .toEqual([
      {
        name: 'lab.drill',
        input: { lab: 'microovn-1', fault: 'cut', target: 'node-1', restore: false, limit: 120 },
      },
    ]);
});

test('the palette and the menu of the lab ask as well', async ({ page }) => {
  const door = await openScreen(page);
  const questions = [
    ['Disconnect node-2', 'Disconnect node-2?'],
    ['Restart node-2', 'Restart node-2?'],
    ['Drill on the OVN NB leader: kill', 'Kill node-1?'],
  ] as const;
  for (const [words, title] of questions) {
    await page.keyboard.press('Control+Shift+P');
    await page.getByRole('combobox').fill(words);
    await page.keyboard.press('Enter');
    await expect(page.getByRole('dialog', { name: title }).getByRole('button', { name: 'Cancel' })).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(page.getByRole('dialog')).toHaveCount(0);
  }
  await page.getByRole('banner').getByRole('button', { name: 'More about microovn-1' }).click();
  await page.getByRole('menuitem', { name: 'Stop all nodes…' }).click();
  await expect(page.getByRole('dialog', { name: 'Stop all nodes of microovn-1?' })).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  expect(door.calls.filter(({ name }) => name === 'lab.act')).toEqual([]);
  expect(requests(door)).toEqual([]);
});

test('a repair needs no confirmation', async ({ page }) => {
  const door = await openScreen(page);
  door.push(labView({ ...healthy, fate: { 1: 'paused' } }));
  await nodeOn(page, node).click({ position: { x: 4, y: 4 } });
  await page.getByRole('complementary', { name: node }).getByRole('button', { name: 'Resume' }).click();
  await expect
    .poll(() => requests(door).map(({ input }) => input))
    .toEqual([{ lab: 'microovn-1', node: 'node-1', action: 'resume' }]);
});

test('without a chosen node the list offers the nodes, and says who leads what', async ({ page }) => {
  await openScreen(page);
  await page.getByRole('button', { name: 'Break a node' }).click();
  await page.getByRole('menuitem', { name: 'node-1 leads OVN NB' }).click();
  await expect(list(page)).toBeVisible();
});
