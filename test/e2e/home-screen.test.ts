import { expect, type Page } from '@playwright/test';
import { test as base } from './shell/test.ts';
import { explainPreflightFailures } from '../../electron/engines/docker/preflight/explain-failures.ts';
import type { EngineSystem } from '../../electron/engines/docker/system.ts';
import { buildHealthNotes } from '../../electron/engines/unsupported-features.ts';
import type { EngineHealth } from '../../shared/model/engine.ts';
import { LabError } from '../../shared/errors.ts';
import { courseCards, realRecipes } from './shell/real-cards.ts';
import { ownCard } from './shell/recipe-folders.ts';
import { chooseFile, labs } from './shell/screen.ts';
import { lab, ready, type Scene } from './shell/stage.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { deferred } from '../../electron/lib/deferred.ts';

/** Home with the shipped recipes and walkthroughs. */
const test = base.extend({
  show: ({ page, show }, use) =>
    use(async (scene) => {
      const calls = { 'recipe.list': () => Promise.resolve(realRecipes), ...scene.calls };
      await show({ walkthroughs: courseCards, ...scene, calls });
      await expect(page.getByRole('article').first()).toHaveAccessibleName('MicroOVN');
    }),
});

const firstTitle = 'Your first lab in three minutes';
const refuse = (message: string) => () => Promise.reject(new LabError('engine/refused', message));

const up = ['running', 'running', 'running'] as const;
const manyLabs = [...Array.from({ length: 24 }, (_, at) => lab(`class-${at}`, up)), ...labs];
const manyRecipes = [...realRecipes, ...Array.from({ length: 19 }, (_, at) => ownCard(`mine-${at}`))];
const withMany = { 'recipe.list': () => Promise.resolve(manyRecipes) };
const labNames = (page: Page) => page.getByRole('region', { name: 'Your labs' }).getByRole('link');

for (const [what, scene] of [
  ['no lab', { labs: [] }],
  ['3 labs', { labs: labs.slice(1, 4) }],
  ['30 labs', { labs: manyLabs }],
  ['30 labs and 30 recipes', { labs: manyLabs, calls: withMany }],
] as const)
  test(`Home fits the window with ${what}`, async ({ page, show }) => {
    await show(scene);
    // In a shorter window, Home scrolls.
    for (const size of [
      { width: 1440, height: 900 },
      { width: 1024, height: 700 },
    ]) {
      await page.setViewportSize(size);
      await expect(page.getByRole('button', { name: /^etcd and Valkey/ })).toBeInViewport({ ratio: 1 });
      expect(await page.getByRole('main').evaluate((main) => main.scrollHeight - main.clientHeight)).toBe(0);
      if ('calls' in scene) continue;
      for (const { title } of realRecipes)
        await expect(page.getByRole('button', { name: `Deploy ${title}`, exact: true })).toBeInViewport({ ratio: 1 });
    }
  });

test('many labs are rows, those in trouble first, and labs and recipes can be filtered', async ({ page, show }) => {
  await show({ labs: manyLabs, calls: withMany });
  await expect(labNames(page)).toHaveCount(30);
  const names = await labNames(page).allTextContents();
  expect([...names.slice(0, 4), names.at(-1)]).toEqual(['lost', 'b', 'half', 'class-0', 'asleep']);
  await page.getByLabel('Filter labs').fill('class-23');
  await expect(labNames(page)).toHaveText(['class-23']);
  await page.getByLabel('Filter recipes').fill('redis');
  await expect(page.getByRole('article')).toHaveAccessibleName('Valkey with Sentinel');
  await page.getByLabel('Filter recipes').fill('zzz');
  await expect(page.getByText('No recipe matches "zzz".')).toBeVisible();
});

test('without labs, the first walkthrough takes their place, and the others are one click away', async ({
  page,
  show,
}) => {
  await show({ labs: [] });
  await expect(
    page.getByRole('region', { name: 'Start here' }).getByRole('button', { name: firstTitle }),
  ).toBeVisible();
  const starts = page.getByRole('dialog').getByRole('button', { name: /^Start: / });
  await page.getByRole('button', { name: /^etcd and Valkey/ }).click();
  await expect(starts).toHaveCount(3);
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'All walkthroughs…' }).click();
  await expect(starts).toHaveCount(courseCards.length);
});

test('the row of each shipped recipe says what sets it apart, and what is a re-creation', async ({ page, show }) => {
  await show({});
  for (const { title, listing, recreated = '' } of realRecipes)
    for (const text of [listing?.line ?? 'a line in listings.ts', recreated])
      await expect(page.getByRole('article', { name: title, exact: true })).toContainText(text.replaceAll('`', ''));
  await expect(page.getByRole('list', { name: 'Legend of the drawings' })).toBeVisible();
});

test('errors are in view in a small window', async ({ page, show }) => {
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
  await page.getByText(/^Advanced/).click();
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

test('says why a result was not stored', async ({ page, show }) => {
  await show({ notStored: 'The disk is full.' });
  const toast = page.locator('.toast');
  await expect(toast).toContainText('The disk is full.');
  await toast.getByRole('button', { name: 'Close' }).click();
  await expect(toast).toHaveCount(0);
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

test("the lines of a lab's card do not overlap in a short window", async ({ page, show }) => {
  await show({ labs: [lab('a-lab-with-a-long-name', up), ...labs.slice(1, 3)] });
  const card = page.getByRole('listitem').filter({ hasText: 'a-lab-with-a-long-name' });
  for (const size of [
    { width: 1280, height: 610 },
    { width: 1024, height: 560 },
  ]) {
    await page.setViewportSize(size);
    const gaps = await card.locator('.name, .state, .buttons').evaluateAll((parts) => {
      const boxes = parts.map((part) => part.getBoundingClientRect());
      return boxes.slice(1).map(({ top }, at) => top - (boxes[at]?.bottom ?? Infinity));
    });
    expect(gaps).toHaveLength(2);
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0);
  }
});

test("the failures of the engine's preflight check stay until a new check passes", async ({ page, show }) => {
  const failed = (ability: 'signal' | 'drop', why: string) => ({ ability, works: false, why });
  const system = { kind: 'docker', title: 'Docker', version: '28.5.2', hasAppArmor: true, localPlatform: 'linux' };
  const ubuntu = { ...system, kernel: '5.4.0-216-generic', operatingSystem: 'Ubuntu 20.04.6 LTS' } as EngineSystem;
  const checks = [failed('signal', 'sh: 3: kill: Permission denied'), failed('drop', 'nft: Could not process rule')];
  let engine: EngineHealth = { ...ready, ...buildHealthNotes(explainPreflightFailures(checks, ubuntu)) };
  const preflight = async () => ({ result: { checks: [] }, health: (engine = ready) });
  await show({ engine, calls: { 'engine.look': async () => engine, 'engine.preflight': preflight } });
  const signals = page.getByRole('group', { name: /cannot signal each other/ });
  await expect(signals).toContainText('--only-upgrade docker.io');
  const status = page.getByRole('banner').getByRole('status');
  await expect(status).toHaveText('Docker needs a fix');
  const links = page.getByRole('group', { name: /link faults do not work/ });
  await expect(links).toContainText('Install a newer kernel');
  await expect(links.getByRole('button')).toHaveAccessibleName('Refresh');
  await expect(links).toContainText('nft: Could not process rule');
  await links.getByRole('button').click();
  await expect(signals.or(links)).toHaveCount(0);
  await expect(status).toContainText('is ready');
});

test('Home watches its labs at the reduced pace, and not while it is hidden', async ({ page, show }) => {
  const frames: string[] = [];
  page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => frames.push(String(payload))));
  const countWatches = () => frames.filter((frame) => frame.includes('"reducedPace":true')).length;
  const setHidden = (value: boolean) =>
    page.evaluate((isHidden) => {
      Object.defineProperty(document, 'hidden', { value: isHidden, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, value);
  await show({ labs: [lab('a', up)] });
  await expect.poll(countWatches).toBe(1);
  frames.length = 0;
  await setHidden(true);
  await expect.poll(() => frames.join()).toContain('"unsub"');
  expect(countWatches()).toBe(0);
  await setHidden(false);
  await expect.poll(countWatches).toBe(1);
});

test('the options say that they are being checked while the engine is slow', async ({ page, show }) => {
  const check = deferred<LabRequest>();
  await show({ calls: { 'lab.check': () => check.promise } });
  await page.getByRole('button', { name: 'Options… MicroOVN' }).click();
  const note = page.getByRole('dialog').getByText('Checking…');
  await expect(note).toBeVisible();
  check.resolve({ name: 'a', recipe: 'microovn', nodes: 3, memoryMiB: 256, settings: {} });
  await expect(note).toBeHidden();
});
