import { expect, freshName, loaded, test, useApp } from './app.ts';
import { docker, inNode, objectsOf } from './docker.ts';
import { currentStep, deployNamed, stepOf, stepsOf, deployed, showAllCommands } from './home-page.ts';
import { LabPage } from './lab-page.ts';

/** Each test has its own lab, so two can run at the same time. */
test.describe.configure({ mode: 'parallel' });
const app = useApp();

test.beforeEach(async ({ page }) => {
  await app.open(page);
});

test('one click deploys OVN on Raft, shows each command while it runs, and opens a lab that can lose a node', async ({
  page,
}) => {
  await page.getByRole('button', { name: 'Deploy OVN on Raft', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/ovn-raft-\d+$/);
  const name = page.url().split('/').at(-1) ?? '';
  app.made(name);
  const now = stepsOf(page).locator('[aria-current="step"]').first();
  await expect(now).toContainText(/Prepare|ovsdb-tool/);
  await expect(page.getByRole('heading', { level: 2, name: /^Step \d of \d$/ })).toBeVisible();
  const lab = new LabPage(page);
  await deployed(page, { keepsCard: true });
  await lab.ready();
  await expect(lab.cell('OVN Northbound')).toContainText('3 of 3 voting');
  await expect(lab.cell('OVN Southbound')).toContainText('can lose 1');
  for (const node of ['node-1', 'node-2', 'node-3'])
    await expect(lab.node(node)).toHaveAccessibleName(new RegExp(`^${node}, running`));
  expect(
    (await inNode(name, 'node-2', 'ovn-sbctl', '--bare', '--columns=name', 'list', 'chassis')).split(/\s+/).sort(),
  ).toEqual(['node-1', 'node-2', 'node-3']);
  await expect(stepsOf(page)).toContainText(/Bootstrap node-1.*ovsdb-tool .*create-cluster/s);
  await expect(stepsOf(page)).toContainText('join-cluster');
});

test('one click deploys MicroOVN with the commands of its tutorial, and masks tokens until they are revealed', async ({
  page,
}) => {
  const frames: string[] = [];
  page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => frames.push(String(payload))));
  await page.reload();
  await loaded(page);
  await page.getByRole('button', { name: 'Deploy MicroOVN', exact: true }).click();
  await expect(page).toHaveURL(/#\/lab\/microovn-\d+$/);
  const name = page.url().split('/').at(-1) ?? '';
  app.made(name);
  await expect(currentStep(page, 'microovn cluster')).toBeVisible({ timeout: 60_000 });
  await deployed(page, { keepsCard: true });
  const lab = new LabPage(page);
  await lab.ready();
  await lab.showRecipe();
  await expect(lab.side).toContainText('voter');
  for (const node of ['node-1', 'node-2', 'node-3'])
    await expect(lab.side.getByRole('row', { name: node })).toContainText(/voter\s*ONLINE/);

  await showAllCommands(page);
  await stepOf(page, 'Join node-2').first().getByRole('button').first().click();
  const join = stepOf(page, 'Join node-2');
  const stages = join.getByRole('list', { name: 'Stages of the join of node-2' }).getByRole('listitem');
  await expect(stages).toContainText(['token', 'trust', 'member', 'OVN NB', 'OVN SB', 'voter']);
  for (const stage of await stages.all()) await expect(stage.getByRole('img', { name: /^Observed/ })).toBeVisible();
  // These times come from the lab's event history, since the lab screen was opened after the join.
  for (const number of [1, 3, 4, 5]) await expect(stages.nth(number)).toContainText(/\d s/);
  const line = join.locator('code').first();
  await expect(line).toHaveText(/^microovn cluster join \S{0,24}…$/);
  await join.getByRole('button', { name: 'Show secret' }).click();
  await expect(line).toHaveText(/^microovn cluster join [\w+/=]{100,}$/);
  const token = (await line.innerText()).split(' ').at(-1) ?? '';
  expect(JSON.parse(Buffer.from(token, 'base64').toString())).toHaveProperty('secret');
  const shown = frames.findIndex((frame) => frame.includes(token));
  expect(shown, 'the token came once, when it was asked for').toBe(
    frames.findLastIndex((frame) => frame.includes(token)),
  );
  await join.getByRole('button', { name: 'Hide secret' }).click();
  await expect(line).toHaveText(/…$/);
});

/** Freezes the daemon of node-3 as soon as it runs. A deploy can be over before a slow browser has shown it. */
async function holdUp(lab: string): Promise<void> {
  const freeze = 'until pkill -STOP -x node; do sleep 0.02; done';
  await expect(() => inNode(lab, 'node-3', 'sh', '-c', freeze)).toPass({ intervals: [50], timeout: 60_000 });
}

test('a cancelled deploy leaves nothing behind', async ({ page }) => {
  const name = freshName('cancel');
  app.made(name);
  await deployNamed(page, 'MicroOVN', name);
  await holdUp(name);
  await expect(currentStep(page, 'Wait for the daemons')).toBeVisible({ timeout: 60_000 });
  await page.getByRole('button', { name: 'Cancel…' }).click();
  const question = page.getByRole('dialog', { name: /^Cancel the deploy at step \d of \d/ });
  await expect(question).toContainText('3 containers');
  await question.getByRole('button', { name: 'Cancel and remove' }).click();
  await expect(stepsOf(page).getByRole('heading', { name: 'Cancelled' })).toBeVisible({ timeout: 60_000 });
  await expect(stepsOf(page)).toContainText('Everything it created was removed.');
  await expect(page.getByRole('region', { name: 'Receipt' })).toContainText('No container, network or volume');
  expect(await objectsOf(name)).toEqual([]);
  await page.getByRole('button', { name: 'Home', exact: true }).click();
  await expect(page.getByRole('link', { name, exact: true })).toHaveCount(0);
});

test.describe('if another container has the name of a node', () => {
  let name = '';
  const occupant = () => `${name}-node-2`;

  test.beforeEach(async ({ page }) => {
    name = freshName('fail');
    app.made(name);
    const [image = ''] = (await docker('images', 'quorate/*', '--format', '{{.Repository}}:{{.Tag}}')).split('\n');
    await docker('create', '--name', occupant(), image, 'true');
    await deployNamed(page, 'OVN on Raft', name);
    const step = stepOf(page, 'Start 3 nodes');
    await expect(step).toContainText(occupant(), { timeout: 60_000 });
    await expect(step).toContainText('in use');
    await expect(step.getByRole('button', { name: 'Keep as is' })).toBeVisible();
    await expect(stepsOf(page).locator('[aria-live]')).toContainText('failed');
  });
  test.afterEach(() => docker('rm', '-f', occupant()).catch(() => undefined));

  test('the deploy fails with the reason, and can be continued once that container is gone', async ({ page }) => {
    await docker('rm', '-f', occupant());
    await page.getByRole('button', { name: 'Retry' }).click();
    await new LabPage(page).ready();
    expect((await objectsOf(name)).length).toBe(5);
  });

  test('the deploy can be undone, and the other container stays', async ({ page }) => {
    await page.getByRole('button', { name: 'Undo…' }).click();
    const question = page.getByRole('dialog', { name: 'Undo the deploy?' });
    await question.getByRole('button', { name: 'Undo and remove' }).click();
    await expect(stepsOf(page).getByRole('heading', { name: 'Undone' })).toBeVisible({ timeout: 60_000 });
    expect(await objectsOf(name)).toEqual([]);
    expect(await docker('ps', '-a', '--filter', `name=${occupant()}`, '--format', '{{.Names}}')).toBe(occupant());
  });

  test('the incomplete lab can be kept, and finished later from Home', async ({ page }) => {
    await page.getByRole('button', { name: 'Keep as is' }).click();
    await docker('rm', '-f', occupant());
    await page.getByRole('link', { name: 'Quorate, Home' }).click();
    const row = page.getByRole('listitem').filter({ hasText: name });
    await row.getByRole('button', { name: `Finish lab ${name}` }).click();
    await new LabPage(page).ready();
  });
});

test('a deploy fails with the cause if a node is killed, and continues when the node is started again', async ({
  page,
}) => {
  const name = freshName('die');
  app.made(name);
  await deployNamed(page, 'MicroOVN', name);
  await holdUp(name);
  await docker('kill', `${name}-node-3`);
  const steps = stepsOf(page);
  await expect(steps.getByRole('heading', { name: /^Stopped at step/ })).toBeVisible({ timeout: 90_000 });
  const failed = steps.getByRole('listitem').filter({ has: page.getByRole('button', { name: 'Undo…' }) });
  await expect(failed).toContainText('node-3');
  await failed.getByRole('button', { name: 'Start node-3 and retry' }).click();
  await new LabPage(page).ready();
});
