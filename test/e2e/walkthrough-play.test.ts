import { expect, type Page } from '@playwright/test';
import { test } from './layout/test.ts';
import type { WalkthroughCommandView, WalkthroughView } from '../../shared/walkthrough/view.ts';
import { expectAccessible } from './axe.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { poolRun } from './lab/action-run.ts';
import { lxdView } from './lab/lxd-views.ts';
import { openScreen, openView, typed } from './lab/screen.ts';
import { walkthroughAt } from './lab/walkthrough.ts';
import { LabPage } from './lab-page.ts';

const pane = (page: Page) => page.getByRole('region', { name: 'Walkthrough', exact: true });
const button = (page: Page, name: string | RegExp) => pane(page).getByRole('button', { name, exact: true });
const lab = 'microovn-1';
const inputsOf = ({ calls }: ScreenServer, call: string) =>
  calls.filter(({ name }) => name === call).map(({ input }) => input);

/** A step with changes to its commands, in their order. */
function withCommands(view: WalkthroughView, ...changes: readonly Partial<WalkthroughCommandView>[]): WalkthroughView {
  const commands = Object.entries(view.commands).map(([id, one], at) => [id, { ...one, ...changes[at] }] as const);
  return { ...view, commands: Object.fromEntries(commands) };
}

const values = [{ name: 'token', maskedValue: 'eyJzZWNyZXQiOi…', step: 2 }];
const tried = withCommands(
  walkthroughAt(lab, 2),
  { state: 'done', note: 'The last run failed. `$token` keeps its value from the earlier one.' },
  { state: 'done', note: 'It timed out, with exit code 124 and without a message.', values },
  { state: 'failed', note: 'It failed with exit code 1.', output: 'ovn-nbctl: no such switch', values },
);

test('only a command that succeeded is ticked, and one that failed offers a way out', async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(tried);
  const blocks = pane(page).locator('.command');
  await expect(blocks).toHaveText([
    /Ran on node-2.*keeps its value/s,
    /Failed as expected on node-3.*timed out/s,
    /Problem on node-3.*ls-del \$token.*exit code 1.*no such switch/s,
  ]);
  await expect(blocks.locator('.mark.ok')).toHaveCount(1);
  await expectAccessible(page, 'commands that were tried');
  await button(page, 'Restart this step…').click();
  await page.getByRole('button', { name: 'Restore the lab' }).click();
  await expect.poll(() => inputsOf(server, 'walkthrough.jump')).toEqual([{ lab, step: 2 }]);

  server.walkthrough(
    withCommands(walkthroughAt(lab, 2), {}, {}, { values: [{ name: 'token', maskedValue: null, step: 0 }] }),
  );
  await expect(button(page, /^Run on node-3: ovn-nbctl/)).toBeDisabled();
  await button(page, 'Show step 1').click();
  await expect.poll(() => inputsOf(server, 'walkthrough.show')).toEqual([{ lab, step: 0 }]);

  const error = { code: 'command/failed', message: '`ovn-nbctl show` failed.', detail: 'no database' } as const;
  server.walkthrough(walkthroughAt(lab, 2, { error }));
  await expect(pane(page).getByRole('alert')).toContainText('no database');
  await expect(pane(page).getByRole('alert').getByRole('button', { name: 'Restart this step…' })).toBeInViewport();
});

test('each step shows the terminal of its node, and so does each command of "Do it for me"', async ({ page }) => {
  const server = await openScreen(page);
  const shown = page.getByRole('tab', { selected: true });
  server.walkthrough(walkthroughAt(lab, 0));
  await expect(shown).toHaveText('node-1');
  server.walkthrough(walkthroughAt(lab, 2));
  await expect(shown).toHaveText('node-2');
  server.walkthrough(walkthroughAt(lab, 0));
  await expect(shown).toHaveText('node-1');
  const terminal = { node: 'node-3', key: null };
  server.walkthrough(walkthroughAt(lab, 0, { work: { kind: 'solve', message: 'node-3: ls', runId: null, terminal } }));
  await expect(shown).toHaveText('node-3');
  await expect.poll(() => inputsOf(server, 'terminal.open')).toHaveLength(3);
});

test("one of Quorate's own commands is shown as what it does, and works once", async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(walkthroughAt(lab, 1));
  await expect(button(page, 'Do it: Kill node-1')).toBeEnabled();
  await expect(pane(page)).not.toContainText('quorate kill');
  server.walkthrough(withCommands(walkthroughAt(lab, 1), { state: 'done' }));
  await expect(button(page, 'Done: Kill node-1')).toBeDisabled();
});

test('Run types once after a double click, and not into a program that is open', async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(walkthroughAt(lab, 0));
  await expect.poll(() => server.terminals.size).toBe(1);
  const busy = [...server.terminals.values()].map(({ key }) => key);
  server.answers['walkthrough.fill'] = () => ({ node: 'node-1', text: 'ls', busy });
  await button(page, /^Run on node-1/).dblclick();
  await expect(page.getByRole('tab', { selected: true })).toHaveText('node-1 (2)');
  await expect.poll(() => typed(server)).toHaveLength(1);
  expect(server.terminals.get('t1')?.screen).not.toContain('ls');
  expect(inputsOf(server, 'walkthrough.fill')).toHaveLength(1);
});

test('the steps of an action are shown beside the pane until it is done', async ({ page }) => {
  const server = await openView(page, lxdView({ nodes: 3 }));
  server.walkthrough(walkthroughAt('lxd-1', 2, { missedStepIndices: [0, 1] }));
  await expect(pane(page).getByRole('note')).toContainText('You skipped steps 1 and 2');
  server.run(poolRun('running'));
  server.answers['lab.action'] = () => ({ runId: poolRun('running').id });
  await new LabPage(page).openActions();
  await page.getByRole('menuitem', { name: 'Create a storage pool…' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Create a storage pool' }).click();
  const steps = page.getByRole('region', { name: 'Create a storage pool' });
  await expect(steps).toContainText('Step 3 of 3');
  await expect(pane(page)).toBeVisible();
  server.run(poolRun('done'));
  await expect(steps).toHaveCount(0);
});

test('a command of Quorate that a walkthrough only quotes is no button', async ({ page }) => {
  const server = await openScreen(page);
  const command = 'quorate start other-lab node-1';
  const error = { code: 'command/failed', message: `\`${command}\` failed.` } as const;
  const problems = [{ line: 1, column: 1, message: `Write \`${command}\`.` }];
  server.walkthrough(walkthroughAt(lab, 3, { error, problems, end: { learned: [`Run \`${command}\`.`], next: null } }));
  await expect(pane(page).locator('code', { hasText: command })).toHaveCount(3);
  await expect(pane(page).locator('[data-remedy]')).toHaveCount(0);
});

for (const width of [1440, 1024]) {
  test(`with long titles at ${width} px, Run and Next are in the pane, and no option is broken`, async ({ page }) => {
    await page.setViewportSize({ width, height: 700 });
    const server = await openScreen(page);
    const title = `${'Voters and how to recover without them '.repeat(9)}${'W'.repeat(80)}`;
    server.walkthrough({ ...tried, title, step: { ...tried.step, title } });
    await expect(button(page, 'Skip')).toBeVisible();
    const box = await pane(page).boundingBox();
    for (const name of ['Skip', 'Do it for me', 'Hide the walkthrough', /^Run again on node-2/]) {
      await button(page, name).click({ trial: true });
      const own = await button(page, name).boundingBox();
      expect((own?.x ?? 0) + (own?.width ?? 0)).toBeLessThanOrEqual((box?.x ?? 0) + (box?.width ?? 0));
    }
    const rows = await pane(page)
      .locator('code')
      .first()
      .evaluate((code) =>
        [...code.children]
          .filter((word) => word.textContent.length < 20)
          .map((word) => Math.round(word.getBoundingClientRect().height / 16)),
      );
    expect([...new Set(rows)]).toEqual([1]);
  });
}

test('the end has a summary, the next walkthrough and Destroy, and no second introduction follows', async ({
  page,
}) => {
  await page.addInitScript(`localStorage.setItem('quorate.firstLab', '${lab}')`);
  const server = await openScreen(page);
  const introduction = page.getByText(/^Your first lab is running/);
  await expect(introduction).toBeVisible();
  const needs = { recipe: 'microovn', nodes: 3 };
  const card = { name: 'second', title: 'By hand', summary: 'Form a cluster.', minutes: 6, recipeTitle: 'MicroOVN' };
  server.walkthroughs([{ ...card, needs, steps: ['One'], shipped: true, progress: null }]);
  server.walkthrough(walkthroughAt(lab, 3));
  await button(page, 'Finish').click();
  await expect.poll(() => inputsOf(server, 'walkthrough.finish')).toEqual([{ lab }]);

  server.walkthrough(walkthroughAt(lab, 3, { end: { learned: ['Three copies can lose one.'], next: 'second' } }));
  await expect(pane(page)).toContainText('Three copies can lose one.');
  await expect(button(page, '4. How many nodes can it lose now?')).toBeVisible();
  await expectAccessible(page, 'the end of a walkthrough');
  server.answers['walkthrough.start'] = () => ({ lab, runId: null });
  await button(page, 'Start: By hand').click();
  await expect.poll(() => inputsOf(server, 'walkthrough.start')).toMatchObject([{ name: 'second' }]);
  await button(page, 'Destroy the lab…').click();
  await page
    .getByRole('dialog', { name: `Destroy ${lab}?` })
    .getByRole('button', { name: 'Cancel' })
    .click();

  await button(page, 'Close').click();
  await expect.poll(() => inputsOf(server, 'walkthrough.leave')).toEqual([{ lab }]);
  server.walkthrough(null);
  await expect(pane(page)).toHaveCount(0);
  await expect(introduction).toHaveCount(0);
});
