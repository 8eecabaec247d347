import { expect, freshName, test, useApp } from './app.ts';
import { docker, watchLeaders } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf, repairLab } from './runs.ts';
import { lateness, recordCell, recorded } from './strip-record.ts';

const app = useApp();
const nodes = ['node-1', 'node-2', 'node-3'];
let name = '';

test.beforeAll(async () => {
  name = await app.deploy({ recipe: 'ovn-raft', name: freshName('break') });
});
test.beforeEach(async ({ page }) => {
  await repairLab(app.client, name);
  await app.open(page, `/lab/${name}`);
  await new LabPage(page).ready();
});

test('if the leader is killed, the strip, the cards and the recorder show it, and then the new leader', async ({
  page,
}) => {
  const lab = new LabPage(page);
  const leader = await leaderOf(app.client, name, 'nb');
  const others = nodes.filter((node) => node !== leader);
  await expect(lab.cell('OVN Northbound')).toContainText(`${leader} leads`);
  const led = new Map<string, number>();
  const stop = watchLeaders(name, others, (node, at) => led.set(node, led.get(node) ?? at));
  await recordCell(page, 'OVN Northbound');

  const question = await lab.breakNode(leader, 'Kill');
  await expect(question).toContainText(/ leads (OVN NB|both databases|all three databases)/);
  await expect(question).toContainText('quorum (2 of 3) and');
  await question.getByRole('button', { name: `Kill ${leader}` }).click();

  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, killed`));
  await expect(lab.cell('OVN Northbound')).toContainText(new RegExp(`(${others.join('|')}) leads`), {
    timeout: 30_000,
  });
  await expect(lab.cell('OVN Northbound')).toContainText('2 of 3 voting · can lose 0');
  await expect(lab.verdict).toHaveText('Cannot lose another node');
  const [next, knownAt] = [...led].at(-1) ?? ['nobody', 0];
  stop();
  await expect(lab.cell('OVN Northbound')).toContainText(`${next} leads`);
  await expect(lab.node(next)).toHaveAccessibleName(/OVN NB leader/);
  await expect(lab.recorder.getByTitle(new RegExp(`OVN Northbound: ${next} · term \\d+, from`))).toBeVisible();
  await expect(lab.recorder).toContainText(`${leader} killed`);

  await lab.recorder.getByRole('slider').focus();
  await expect(async () => {
    await page.keyboard.press('[');
    await expect(lab.cell('OVN Northbound')).toContainText(`${leader} leads`, { timeout: 500 });
  }, 'event by event back to before it died').toPass({ timeout: 20_000 });
  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, running.*OVN NB leader`));
  await expect(lab.verdict).toHaveText('Can lose any 1 node');
  await expect(lab.strip).toHaveAccessibleName(/^Quorum at/);
  await page.keyboard.press('End');
  await expect(lab.node(leader)).toHaveAccessibleName(new RegExp(`^${leader}, killed`));

  const samples = await recorded(page);
  const shownAt =
    samples.find(({ at, words }) => at > (samples[0]?.at ?? 0) && words.includes(`${next} leads`))?.at ?? NaN;
  const late = await lateness(page, knownAt, shownAt);
  const description = `${shownAt - knownAt} ms, while a timer of the page was ${late} ms late`;
  test.info().annotations.push({ type: 'leader change to screen', description });
  // Of a crowded machine each hop (node, engine, backend, page) waits for a processor about as long as that timer does.
  const bar = 500 + 4 * late;
  expect(shownAt - knownAt, 'from the response of the new leader to the screen, in ms').toBeLessThanOrEqual(bar);
  expect(samples.some(({ at, words }) => at < shownAt && words.includes('no leader'))).toBe(true);
});

test('a paused node is shown as not responding until it is resumed', async ({ page }) => {
  const lab = new LabPage(page);
  await lab.agree(await lab.breakNode('node-2', 'Pause'));
  await expect(lab.node('node-2')).toHaveAccessibleName(/^node-2, paused/);
  await expect(lab.node('node-2')).not.toHaveAccessibleName(/leader|voter/);
  await expect(lab.verdict).not.toHaveText('Can lose any 1 node', { timeout: 30_000 });
  await expect(lab.cell('OVN Southbound')).toContainText('2 of 3 voting');
  expect(await docker('inspect', '-f', '{{.State.Paused}}', `${name}-node-2`)).toBe('true');
  await lab.select('node-2');
  await expect(lab.side).toContainText(/as of \d\d:\d\d:\d\d, before it was paused/);
  await lab.side.getByRole('button', { name: 'Resume' }).click();
  await expect(lab.node('node-2')).toHaveAccessibleName(/^node-2, running/);
  await lab.ready();
});

test('a disconnected node still responds, is missing for the others, and can be reconnected', async ({ page }) => {
  const lab = new LabPage(page);
  await lab.agree(await lab.breakNode('node-3', 'Disconnect'));
  await expect(lab.node('node-3')).toHaveAccessibleName(/^node-3, network cut/);
  await expect(lab.verdict).toHaveText(/Cannot lose|Electing/, { timeout: 60_000 });
  await lab.select('node-3');
  await expect(lab.side).toContainText('(disconnected)');
  await lab.side.getByRole('button', { name: 'Reconnect', exact: true }).click();
  await expect(lab.node('node-3')).toHaveAccessibleName(/^node-3, running/);
  await lab.ready();
});

test('a lost quorum is shown in the strip, and announced by screen readers at once', async ({ page }) => {
  const lab = new LabPage(page);
  const assertive = lab.strip.locator('[aria-live="assertive"]');
  await expect(assertive).toHaveText('');
  await docker('kill', `${name}-node-1`);
  await expect(lab.node('node-1')).toHaveAccessibleName(/^node-1, killed/);
  const question = await lab.breakNode('node-2', 'Kill');
  await expect(question).toContainText('lose quorum');
  await question.getByRole('button', { name: 'Kill node-2' }).click();
  await expect(lab.verdict).toHaveText('OVN NB and OVN SB have no quorum');
  await expect(lab.strip).toContainText('1 of 3 responds, 2 are needed');
  await expect(assertive).toContainText('OVN NB and OVN SB have no quorum');
  await expect(lab.node('node-3')).not.toHaveAccessibleName(/leader/, { timeout: 30_000 });
});

test('all nodes can be stopped and started together', async ({ page }) => {
  const lab = new LabPage(page);
  await lab.ofLab('Stop all nodes');
  await lab.agree(page.getByRole('dialog', { name: `Stop all nodes of ${name}?` }));
  for (const node of nodes)
    await expect(lab.node(node)).toHaveAccessibleName(new RegExp(`^${node}, stopped`), { timeout: 60_000 });
  await expect(lab.verdict).toHaveText('Unknown');
  await expect(lab.strip).toContainText('No node is running');
  await lab.ofLab('Start all nodes');
  await lab.ready();
});
