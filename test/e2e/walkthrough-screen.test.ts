import { expect, type Page } from '@playwright/test';
import { test } from './shell/test.ts';
import type { WalkthroughBlock, WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
import { expectAccessible, ofColours } from './axe.ts';
import type { ScreenServer } from './lab/screen-server.ts';
import { nodeOn, openScreen, typed } from './lab/screen.ts';
import { firstLab, walkthroughAt } from './lab/walkthrough.ts';

const pane = (page: Page) => page.getByRole('region', { name: 'Walkthrough' });
const lab = 'microovn-1';
const inputsOf = ({ calls }: ScreenServer, call: string) =>
  calls.filter(({ name }) => name === call).map(({ input }) => input);

test('a command is typed into the terminal of its node, and runs only if the learner wants it', async ({ page }) => {
  const server = await openScreen(page);
  await expect(pane(page)).toHaveCount(0);
  server.answers['walkthrough.fill'] = () => ({ node: 'node-1', text: 'ovn-nbctl ls-add my-switch' });
  server.walkthrough(walkthroughAt(lab, 0));
  await expect(pane(page).getByRole('heading', { name: 'Look around' })).toBeVisible();
  await expectAccessible(page, 'a walkthrough');

  await pane(page)
    .getByRole('button', { name: /^Type into the terminal of node-1/ })
    .click();
  await expect.poll(() => typed(server).join('')).toBe('node-1: \x05\x15ovn-nbctl ls-add my-switch');
  await pane(page)
    .getByRole('button', { name: /^Run on node-1/ })
    .click();
  await expect.poll(() => typed(server).at(-1)).toBe('node-1: \x05\x15ovn-nbctl ls-add my-switch\r');
});

test('a check shows what was seen, and the learner goes on when it is done', async ({ page }) => {
  const server = await openScreen(page);
  const view = walkthroughAt(lab, 0);
  const [id = ''] = Object.keys(view.checks);
  server.walkthrough(view);
  const check = pane(page).getByRole('region', { name: 'Checks' }).getByRole('listitem');
  await expect(check).toContainText('There is no switch yet');
  await expect(check.getByRole('img', { name: 'Not done yet' })).toBeVisible();
  await expect(pane(page).getByRole('button', { name: 'Skip' })).toBeVisible();

  server.walkthrough({ ...view, checks: { [id]: { state: 'unknown', message: 'node-1 does not respond', since: 0 } } });
  await expect(check).toContainText('Could not check: node-1 does not respond');

  const done = { state: 'done', message: 'There is one switch', since: Date.now() } as const;
  server.walkthrough({ ...view, checks: { [id]: done }, complete: true });
  await expect(check.getByRole('img', { name: 'Done' })).toBeVisible();
  await pane(page).getByRole('button', { name: 'Next' }).click();
  await expect.poll(() => server.calls.at(-1)).toEqual({ name: 'walkthrough.show', input: { lab, step: 1 } });
});

test('a reference in the text points at the current leader', async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(walkthroughAt(lab, 1));
  await pane(page).getByRole('button', { name: 'the leader' }).hover();
  const box = await nodeOn(page, 'node-1').boundingBox();
  const highlight = page.locator('.highlight');
  await expect
    .poll(async () => Math.round((await highlight.boundingBox())?.x ?? 0))
    .toBe(Math.round((box?.x ?? 0) - 4));
  await pane(page).getByRole('button', { name: 'Back' }).hover();
  await expect(highlight).toHaveCount(0);
});

test('a command that kills a node asks first', async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(walkthroughAt(lab, 1));
  await pane(page)
    .getByRole('button', { name: /^Do it: Kill/ })
    .click();
  const question = page.getByRole('dialog', { name: 'Kill node-1?' });
  await question.getByRole('button', { name: 'Cancel' }).click();
  expect(server.calls.some(({ name }) => name === 'walkthrough.run')).toBe(false);
  await pane(page)
    .getByRole('button', { name: /^Do it: Kill/ })
    .click();
  await question.getByRole('button', { name: 'Kill node-1' }).click();
  await expect.poll(() => server.calls.some(({ name }) => name === 'walkthrough.run')).toBe(true);
});

test('a question shows whether the answer is right, and the pane can be hidden and shown again', async ({ page }) => {
  const server = await openScreen(page);
  const view = walkthroughAt(lab, 3);
  server.walkthrough(view);
  await pane(page).getByRole('button', { name: /^None/ }).click();
  await expect.poll(() => server.calls.at(-1)?.name).toBe('walkthrough.answer');
  const id = view.step.blocks.flatMap((block) => (block.type === 'question' ? [block.id] : []))[0] ?? '';
  server.walkthrough({ ...view, answers: { [id]: [1, 0] }, complete: true });
  await expect(pane(page).getByRole('img', { name: 'Right' })).toBeVisible();
  await expect(pane(page).getByRole('img', { name: 'Not quite' })).toBeVisible();
  await page.emulateMedia({ colorScheme: 'dark' });
  await expectAccessible(page, 'a question, dark', ofColours);

  await pane(page).getByRole('button', { name: 'Hide the walkthrough' }).click();
  await expect(pane(page)).toHaveCount(0);
  await page.getByRole('button', { name: 'Walkthrough', exact: true }).click();
  await expect(pane(page)).toBeVisible();
});

test('a lab is recorded until the menu or the top bar ends it, and the draft is shown', async ({ page }) => {
  const server = await openScreen(page);
  const path = `/home/me/${lab}.md`;
  server.answers['walkthrough.endRecording'] = () => ({ text: '## Kill node-1\n', path });
  await page.getByRole('button', { name: `More about ${lab}` }).click();
  await page.getByRole('menuitem', { name: 'Record a walkthrough' }).click();
  await expect.poll(() => server.calls.at(-1)).toEqual({ name: 'walkthrough.record', input: { lab } });
  server.recording(Date.now());
  await page.getByRole('button', { name: 'Recording' }).click();
  const draft = page.getByRole('dialog', { name: `Draft from ${lab}` });
  await expect(draft).toContainText('## Kill node-1');
  await expect(draft).toContainText(path);
  await expectAccessible(page, 'the draft of a walkthrough');
  const saving = page.waitForEvent('download');
  await draft.getByRole('button', { name: 'Save…' }).click();
  expect((await saving).suggestedFilename()).toBe(`${lab}.md`);
});

test('a walkthrough of somebody else shows all its commands before it starts', async ({ page, show }) => {
  const on = 'node-1';
  const walkthrough = firstLab();
  if (walkthrough === null) throw new Error('The first walkthrough has mistakes.');
  await show({
    walkthroughs: [
      {
        name: '/home/me/own.md',
        title: 'My own',
        summary: '',
        minutes: 1,
        recipeTitle: 'OVN on Raft',
        needs: { recipe: 'ovn-raft', nodes: 3 },
        steps: ['One'],
        shipped: false,
        progress: null,
      },
    ],
    walkthroughFile: {
      walkthrough: { ...walkthrough, title: 'My own' },
      problems: [],
      shipped: false,
      commands: [
        { on, text: 'ovn-nbctl show', runsAutomatically: false },
        { on, text: 'ovn-nbctl ls-add own', runsAutomatically: false },
      ],
    },
  });
  await page.getByRole('region', { name: 'Learn' }).getByRole('button', { name: 'Start: My own' }).click();
  const question = page.getByRole('dialog', { name: 'Start "My own"?' });
  await expect(question).toContainText('ovn-nbctl show');
  await expect(question).toContainText('ovn-nbctl ls-add own');
});

test('the learner can go back, skip, have a step done, and restart it after a question', async ({ page }) => {
  const server = await openScreen(page);
  server.walkthrough(walkthroughAt(lab, 1));
  for (const name of ['Back', 'Skip', 'Do it for me'])
    await pane(page).getByRole('button', { name, exact: true }).click();
  await expect.poll(() => inputsOf(server, 'walkthrough.solve')).toEqual([{ lab }]);
  expect(inputsOf(server, 'walkthrough.show')).toEqual([
    { lab, step: 0 },
    { lab, step: 2 },
  ]);

  for (const name of ['Cancel', 'Restore the lab']) {
    await pane(page).getByRole('button', { name: 'More about this walkthrough' }).click();
    await page.getByRole('menuitem', { name: 'Restart this step…' }).click();
    expect(inputsOf(server, 'walkthrough.jump')).toEqual([]);
    await page.getByRole('dialog', { name: 'Restart this step?' }).getByRole('button', { name }).click();
  }
  await expect.poll(() => inputsOf(server, 'walkthrough.jump')).toEqual([{ lab, step: 1 }]);
});

test('the learner can unfold a hint and a solution, which change nothing in the lab', async ({ page }) => {
  const server = await openScreen(page);
  const view = walkthroughAt(lab, 0);
  const blocks = (['hint', 'solution'] as const).map((type): WalkthroughBlock => ({
    type,
    blocks: [{ type: 'paragraph', content: [{ type: 'text', text: `Text of the ${type}` }] }],
  }));
  server.walkthrough({ ...view, step: { ...view.step, blocks } });
  await expect(pane(page)).toBeVisible();
  for (const name of ['Hint', 'Solution']) {
    await expect(pane(page).getByText(`Text of the ${name}`)).toBeHidden();
    await pane(page).getByText(name, { exact: true }).click();
    await expect(pane(page).getByText(`Text of the ${name}`)).toBeVisible();
  }
  expect(server.calls.filter(({ name }) => name.startsWith('walkthrough.'))).toEqual([]);
});

test('the learner can open a link only after a question that shows its address', async ({ page }) => {
  const server = await openScreen(page);
  const opened = await page.evaluateHandle(() => {
    const urls: string[] = [];
    Object.assign(globalThis, { open: (url: string) => urls.push(url) });
    return urls;
  });
  const url = 'https://guide.example/raft';
  const view = walkthroughAt(lab, 0, { shipped: false });
  const link: WalkthroughBlock = {
    type: 'paragraph',
    content: [{ type: 'link', url, content: [{ type: 'text', text: 'the guide' }] }],
  };
  server.walkthrough({ ...view, step: { ...view.step, blocks: [link] } });
  const question = page.getByRole('dialog', { name: 'Open this link?' });
  for (const name of ['Cancel', 'Open link']) {
    await pane(page).getByRole('button', { name: 'the guide' }).click();
    await expect(question).toContainText(url);
    expect(await opened.jsonValue()).toEqual([]);
    await question.getByRole('button', { name }).click();
  }
  await expect.poll(() => opened.jsonValue()).toEqual([url]);
});

test('the learner can start a walkthrough that fits the open lab from its menu and the palette', async ({ page }) => {
  const server = await openScreen(page);
  const card = (name: string, recipe: string, nodes: number): WalkthroughCard => ({
    name,
    title: `Tour ${name}`,
    summary: '',
    minutes: 1,
    recipeTitle: recipe,
    needs: { recipe, nodes },
    steps: ['One'],
    shipped: true,
    progress: null,
  });
  server.walkthroughs([card('fits', 'microovn', 3), card('larger', 'microovn', 4), card('other', 'lxd', 3)]);
  server.answers['walkthrough.start'] = () => ({ lab, runId: null });
  const start = { name: 'fits', confirmed: true, lab };

  await page.getByRole('button', { name: `More about ${lab}` }).click();
  await page.getByRole('menuitem', { name: 'Start a walkthrough' }).click();
  const items = page.getByRole('menuitem', { name: /^Tour/ });
  await expect(items).toHaveText([/Tour fits/]);
  await items.click();
  await expect.poll(() => inputsOf(server, 'walkthrough.start')).toEqual([start]);

  await page.keyboard.press('Control+Shift+P');
  await page.getByRole('combobox').fill('Tour');
  const options = page.getByRole('option').filter({ hasText: `Start in ${lab}` });
  await expect(options).toHaveText([/Tour fits/]);
  await options.click();
  await expect.poll(() => inputsOf(server, 'walkthrough.start')).toEqual([start, start]);
});

test('rights over the host need a confirmation of their own', async ({ page, show }) => {
  const needs = { recipe: 'lxd', nodes: 1, settings: { instances: true } };
  const own = { title: 'My own', summary: '', minutes: 1, needs };
  const privileges = [
    { text: 'NET_ADMIN: bridges' },
    { text: 'SYS_ADMIN', with: 'instances', overHost: true } as const,
  ];
  await show({
    walkthroughs: [{ ...own, name: '/own.md', recipeTitle: 'LXD', steps: ['One'], shipped: false, progress: null }],
    walkthroughFile: {
      walkthrough: { ...own, steps: [] },
      problems: [],
      shipped: false,
      labs: [{ title: 'LXD', needs, privileges }],
      commands: [{ on: 'node-1', text: 'lxc list', runsAutomatically: false }],
    },
  });
  await page.getByRole('button', { name: 'Start: My own' }).last().click();
  const question = page.getByRole('dialog', { name: 'Start "My own"?' });
  const start = question.getByRole('button', { name: 'Start the walkthrough' });
  await expect(question).toContainText('LXD, 1 node, instances=true');
  await expect(question.getByRole('group', { name: /rights over your machine/ })).toContainText('SYS_ADMIN');
  await expect(start).toBeDisabled();
  await question.getByRole('checkbox').check();
  await expect(start).toBeEnabled();
});
