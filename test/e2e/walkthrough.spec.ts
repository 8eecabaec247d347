import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { resolveWalkthroughPath, readWalkthroughText } from '../../electron/features/walkthroughs/storage/shipped.ts';
import { listCommandBlocks } from '../../electron/features/walkthroughs/tasks.ts';
import { recipes } from '../../electron/products/index.ts';
import type { CommandBlock, WalkthroughStep } from '../../shared/walkthrough/walkthrough.ts';
import type { Page } from '@playwright/test';
import { expect, test, useApp } from './app.ts';
import { expectAccessible } from './axe.ts';
import { ownState } from './backend.ts';

// With the progress of an earlier run, the button would say "Start again".
test.beforeAll(() => rm(join(ownState.XDG_STATE_HOME, 'quorate', 'walkthroughs.json'), { force: true }));
const app = useApp();
const pane = (page: Page) => page.getByRole('region', { name: 'Walkthrough', exact: true });

/** Presses Tab until an element with this name has the focus. */
async function tabTo(page: Page, name: string): Promise<void> {
  const seen: string[] = [];
  while (seen.length < 100) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate(() => {
      const element = document.activeElement;
      return (element?.getAttribute('aria-label') ?? element?.textContent ?? '').replace(/\s+/g, ' ').trim();
    });
    if (focused.startsWith(name)) return;
    seen.push(focused);
  }
  throw new Error(`Tab does not reach "${name}", only: ${[...new Set(seen)].join(' | ')}`);
}

/** Moves the focus into the pane, from anywhere. */
async function toPane(page: Page): Promise<void> {
  for (let presses = 0; presses < 12; presses++) {
    if (await pane(page).evaluate((element) => element === document.activeElement)) return;
    // Leaves a terminal, which takes the focus when it opens. Elsewhere, this does nothing.
    await page.keyboard.press('Control+Shift+ArrowUp');
    await page.keyboard.press('F6');
  }
  throw new Error('F6 does not reach the walkthrough.');
}

async function press(page: Page, name: string): Promise<void> {
  await toPane(page);
  await tabTo(page, name);
  await page.keyboard.press('Enter');
}

/** Runs the command or action at this place in the pane, which knows the nodes that the file only has names for. */
async function run(page: Page, index: number, { action }: CommandBlock): Promise<void> {
  const block = pane(page).locator('.command, .action').nth(index);
  const button = block.getByRole('button', { name: /^(Run on|Do it)/, includeHidden: true });
  if (await button.isHidden()) await press(page, 'Solution');
  const name = (await button.getAttribute('aria-label')) ?? '';
  const asks = (await button.innerText()).endsWith('…');
  await press(page, name.replace(/\s+/g, ' '));
  if (asks) {
    await tabTo(page, action?.verb === 'node' ? name.replace('Do it: ', '') : 'Do it');
    await page.keyboard.press('Enter');
  }
  await expect(block).toHaveAttribute('data-state', 'done', { timeout: 60_000 });
}

async function play(page: Page, step: WalkthroughStep, at: number): Promise<void> {
  await expect(pane(page).getByText(`Step ${at + 1} of`)).toBeVisible();
  for (const [index, command] of listCommandBlocks(step.blocks).entries()) {
    await expect(pane(page).locator('.command, .action').nth(index)).toBeAttached({ timeout: 40_000 });
    await run(page, index, command);
  }
  for (const block of step.blocks) {
    if (block.type !== 'question') continue;
    for (const { right, content } of block.choices) {
      const [first] = content;
      if (right && first?.type === 'text') await press(page, first.text.trim());
    }
  }
  await expect(pane(page).getByRole('img', { name: /^(Not done yet|Could not check|Checking…)$/ })).toHaveCount(0, {
    timeout: 90_000,
  });
}

for (const name of ['first-lab', 'ovn-leaders']) {
  test(`"${name}" can be played with the keyboard alone`, async ({ page }) => {
    test.setTimeout(400_000);
    const { walkthrough } = readWalkthrough(await readWalkthroughText(await resolveWalkthroughPath(name)), recipes);
    if (walkthrough === null) throw new Error(`${name} has mistakes.`);
    await app.open(page);
    await page.getByRole('button', { name: 'All walkthroughs…' }).waitFor();
    await tabTo(page, 'All walkthroughs…');
    await page.keyboard.press('Enter');
    await tabTo(page, `Start: ${walkthrough.title}`);
    await page.keyboard.press('Enter');
    await expect(page).toHaveURL(/#\/lab\//);
    const lab = page.url().split('/').at(-1) ?? '';
    app.made(lab);
    await expect(pane(page)).toBeVisible({ timeout: 120_000 });
    await expect(pane(page).getByRole('button', { name: /^(Next|Skip)$/ })).toBeEnabled({ timeout: 60_000 });
    await expectAccessible(page, name);
    for (const [index, step] of walkthrough.steps.entries()) {
      await play(page, step, index);
      await press(page, index === walkthrough.steps.length - 1 ? 'Finish' : 'Next');
    }
    await expect(pane(page)).toContainText('All steps are done.');
    await press(page, 'Close');
    await expect(pane(page)).toHaveCount(0);
  });
}
