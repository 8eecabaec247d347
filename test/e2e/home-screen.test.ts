import { expect } from '@playwright/test';
import { test as base } from './layout/test.ts';
import { LabError } from '../../shared/errors.ts';
import { courseCards, realRecipes } from './shell/real-cards.ts';
import { chooseFile, labs } from './shell/screen.ts';
import { setScene, type Scene } from './shell/stage.ts';

/** Home with the shipped recipes, which is longer than the window. */
const test = base.extend<{ show: (scene: Scene) => Promise<void> }>({
  show: async ({ page }, use) => {
    const doors: { close(): Promise<void> }[] = [];
    await use(async (scene) => {
      const calls = { 'recipe.list': () => Promise.resolve(realRecipes), ...scene.calls };
      const door = await setScene({ walkthroughs: courseCards, ...scene, calls });
      doors.push(door);
      await page.goto(door.url);
      await expect(page.getByRole('article')).toHaveCount(realRecipes.length);
    });
    for (const door of doors) await door.close();
  },
});

const firstTitle = 'Your first lab in three minutes';
const refuse = (message: string) => () => Promise.reject(new LabError('engine/refused', message));

test('Home starts with the labs, or on a first start with the first walkthrough', async ({ page, show }) => {
  await show({ labs });
  await expect(page.getByRole('heading', { level: 1 }).first()).toHaveText('Your labs');
  await expect(page.getByRole('link', { name: 'half', exact: true })).toBeInViewport();
  await show({ labs: [] });
  const start = page.getByRole('region', { name: 'Start here' });
  await expect(start.getByRole('button', { name: firstTitle })).toBeInViewport({ ratio: 1 });
  await start.getByRole('button', { name: 'All walkthroughs' }).click();
  await expect(page.getByRole('heading', { name: 'Learn', exact: true })).toBeInViewport();
});

test('each recipe says what it is for and what is a re-creation, and no two have the same picture', async ({
  page,
  show,
}) => {
  await show({});
  for (const { title, purpose = 'missing', recreated = '' } of realRecipes)
    for (const text of [purpose, recreated])
      await expect(page.getByRole('article', { name: title, exact: true })).toContainText(text.replaceAll('`', ''));
  const pictures = await page
    .locator('article svg.picture')
    .evaluateAll((all) => all.map(({ innerHTML }) => innerHTML));
  expect(new Set(pictures).size).toBe(realRecipes.length);
  await expect(page.getByRole('list', { name: 'Legend of the drawings' })).toBeVisible();
});

test('errors are in view, however far Home is scrolled', async ({ page, show }) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  const problems = [{ line: 1, column: 1, message: 'No such key.' }];
  const calls = {
    'lab.deploy': refuse('No deploy.'),
    'walkthrough.start': refuse('No walkthrough.'),
    'file.check': () => Promise.resolve({ kind: 'lab file' as const, problems, notes: [], lab: null }),
  };
  await show({ labs, calls });
  for (const [act, message] of [
    [() => page.getByRole('button', { name: 'Deploy PostgreSQL', exact: true }).click(), 'No deploy.'],
    [() => page.getByRole('button', { name: firstTitle }).click(), 'No walkthrough.'],
    [() => chooseFile('wrong.yaml')(page), 'No such key.'],
  ] as const) {
    await act();
    await expect(page.getByText(message)).toBeInViewport({ ratio: 1 });
    await page.getByRole('button', { name: 'Close' }).click();
  }
});

test('in a long form, a refusal is in view and the deploy can be tried again; a mistake is one click away', async ({
  page,
  show,
}) => {
  await page.setViewportSize({ width: 1024, height: 700 });
  await show({ calls: { 'lab.deploy': refuse('No deploy.') } });
  await page.getByRole('button', { name: /^Options….*Pacemaker/ }).click();
  await page.getByRole('button', { name: 'Deploy a', exact: true }).click();
  await expect(page.getByText('No deploy.')).toBeInViewport({ ratio: 1 });
  await expect(page.getByRole('button', { name: 'Deploy a', exact: true })).toBeEnabled();

  await page.getByLabel('Name', { exact: true }).fill('my_lab');
  await page.getByText(/more settings/).click();
  await page.getByText('Container privileges').scrollIntoViewIfNeeded();
  await expect(page.getByText('No underscores.')).not.toBeInViewport();
  await page.getByRole('button', { name: 'Show the mistake' }).click();
  await expect(page.getByText('No underscores.')).toBeInViewport();
});

test('the options show the default memory, and enter a suggested value with one click', async ({ page, show }) => {
  const check: NonNullable<Scene['calls']>['lab.check'] = ({ recipe, name = 'a', nodes }) => {
    if (nodes === '10')
      throw new LabError('input/invalid', 'Too many.', { field: 'nodes', fix: 'Use 9', suggestion: '9' });
    if (name === 'a_b')
      throw new LabError('input/invalid', 'Not a name.', { field: 'name', fix: 'Use a-b', suggestion: 'a-b' });
    return Promise.resolve({ name, recipe, nodes: 3, memoryMiB: 384, settings: {} });
  };
  await show({ calls: { 'lab.check': check } });
  await page.getByRole('button', { name: 'Options… MicroOVN' }).click();
  await expect(page.getByLabel('Memory per node')).toHaveAccessibleDescription(/^Default: 384 MiB/);
  await page.getByLabel('Memory per node').fill('1G');
  await expect(page.getByText('= 1024 MiB')).toBeVisible();
  for (const [label, wrong, right] of [
    ['Nodes', '10', '9'],
    ['Name', 'a_b', 'a-b'],
  ] as const) {
    await page.getByLabel(label, { exact: true }).fill(wrong);
    await page.getByRole('button', { name: `Use ${right}` }).click();
    await expect(page.getByLabel(label, { exact: true })).toHaveValue(right);
  }
  await expect(page.getByRole('button', { name: 'Deploy a-b' })).toBeEnabled();
});

test('a damaged file is reported, and only deleted after a question', async ({ page, show }) => {
  const removed: unknown[] = [];
  const path = '/state/drills.jsonl.damaged-20260101T120000-1f2e';
  const calls = { 'damaged.remove': (input: unknown) => Promise.resolve(void removed.push(input)) };
  await show({ damaged: [{ name: 'drills.jsonl', path }], calls });
  await expect(page.getByRole('group', { name: 'drills.jsonl was damaged' })).toContainText(path);
  await page.getByRole('button', { name: 'Delete the damaged file…' }).click();
  await expect(page.getByRole('button', { name: 'Cancel' })).toBeFocused();
  expect(removed).toEqual([]);
  await page.getByRole('button', { name: 'Delete the file' }).click();
  await expect.poll(() => removed).toEqual([{ path }]);
});
