import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { healthy, nodeOn, openScreen } from './lab/screen.ts';
import { labView } from './lab/views.ts';

/** Breaking nodes on the lab's screen: nothing happens before it is confirmed. */

const node = 'node-1';
const list = (page: Page) => page.getByRole('menu', { name: `Break ${node}` });
const requests = (server: ScreenServer) =>
  server.calls.filter(({ name }) => name === 'node.act' || name === 'lab.drill');

async function openList(page: Page): Promise<void> {
  await nodeOn(page, node).focus();
  await page.keyboard.press('Space');
  await page.keyboard.press('b');
  await expect(list(page)).toBeVisible();
}

/** The recipe says whose leader is meant, and can arrive after the nodes. The switch needs it too. */
async function openForLeader(page: Page): Promise<void> {
  await expect(page.getByRole('switch', { name: 'Keep writing' })).toBeEnabled();
  await page.keyboard.press('b');
}

const commands = [
  ...['kubectl get pods', 'microovn cluster list', 'ovn-nbctl show', 'lxc cluster add node-4'],
  'grep -b cut lab \t ',
];
for (const command of commands)
  test(`typing ${JSON.stringify(command)} on the canvas changes nothing`, async ({ page }) => {
    const server = await openScreen(page);
    await nodeOn(page, node).focus();
    await page.keyboard.press('Space');
    const before = server.calls.length;
    // At the speed of a person a menu or a question that a letter opens has the focus before the next letter.
    await page.keyboard.type(command, { delay: 80 });
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
    // The dialog of Add node asks for its forecast, which changes nothing.
    expect(server.calls.slice(before).filter(({ name }) => name !== 'member.previewAdd')).toEqual([]);
  });

test('the Break menu has a forecast in each row, and each confirmation starts on the safe button', async ({ page }) => {
  const server = await openScreen(page);
  await openList(page);
  await expect(list(page).getByRole('menuitem')).toHaveText([
    /^\s*Kill…\s*OVN NB: about 1 to 2\ss without writes/,
    /^\s*Stop…\s*Hands over at once/,
    /^\s*Pause…\s*OVN NB: .*; its clients hang/,
    /^\s*Kill database server…\s*OVN NB: .*; the node stays up/,
    /^\s*Disconnect…\s*OVN NB: .*; it keeps running/,
    /^\s*Isolate from the others…\s*Clients on node-1 cannot write/,
    /^\s*Partition…/,
    /^\s*Slow or lossy link to/,
  ]);
  const pause = list(page).getByRole('menuitem', { name: 'Pause…' });
  await pause.hover();
  await expect(pause).toHaveAccessibleDescription(/is frozen.*OVN NB keeps quorum \(2 of 3\) and elects a new leader/);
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
  expect(requests(server)).toEqual([]);
});

test('a confirmed break is carried out, and the question shows its command', async ({ page }) => {
  const server = await openScreen(page);
  await openList(page);
  await list(page).getByRole('menuitem', { name: 'Pause…' }).click();
  const question = page.getByRole('dialog', { name: 'Pause node-1?' });
  await expect(question.locator('code')).toHaveText('docker pause microovn-1-node-1');
  await question.getByRole('button', { name: 'Pause node-1' }).click();
  await expect
    .poll(() => requests(server).map(({ input }) => input))
    .toEqual([{ lab: 'microovn-1', node: 'node-1', action: 'pause' }]);
});

test('the forecast follows the lab while the menu is open', async ({ page }) => {
  const server = await openScreen(page);
  await openList(page);
  server.push(labView({ ...healthy, fate: { 3: 'killed' }, leaders: { cluster: 2, nb: 1, sb: 2 } }));
  await expect(list(page).getByRole('menuitem', { name: 'Kill…' })).toContainText('Writes stop');
  await expect(list(page).getByRole('menuitemradio')).toHaveText([/node-1$/, /node-2$/]);
});

test('the palette and the menu of the lab ask as well', async ({ page }) => {
  const server = await openScreen(page);
  const questions = [
    ['Disconnect node-2', 'Disconnect node-2?'],
    ['Restart node-2', 'Restart node-2?'],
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
  expect(server.calls.filter(({ name }) => name === 'lab.act')).toEqual([]);
  expect(requests(server)).toEqual([]);
});

test('a repair needs no confirmation', async ({ page }) => {
  const server = await openScreen(page);
  server.push(labView({ ...healthy, fate: { 1: 'paused' } }));
  await nodeOn(page, node).click({ position: { x: 4, y: 4 } });
  await page.getByRole('complementary', { name: node }).getByRole('button', { name: 'Resume' }).click();
  await expect
    .poll(() => requests(server).map(({ input }) => input))
    .toEqual([{ lab: 'microovn-1', node: 'node-1', action: 'resume' }]);
});

test('without a selection the menu begins with the leader, and the arrow keys choose another node', async ({
  page,
}) => {
  await openScreen(page);
  await openForLeader(page);
  await expect(list(page).getByRole('menuitemradio', { name: 'node-1, leads OVN NB' })).toBeChecked();
  await expect(list(page).getByRole('menuitem').first()).toBeFocused();
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('dialog', { name: 'Kill node-3?' })).toBeVisible();
});

test('one of 50 nodes is chosen from a list', async ({ page }) => {
  await openScreen(page, { ...healthy, nodes: 50 });
  await openForLeader(page);
  await page.getByRole('menuitem', { name: /^Node to break/ }).click();
  await page.getByRole('menuitemradio', { name: 'node-47' }).click();
  await page.getByRole('menuitem', { name: 'Pause…' }).click();
  await expect(page.getByRole('dialog', { name: 'Pause node-47?' })).toBeVisible();
});
