import { appendFile } from 'node:fs/promises';
import type { Page } from '@playwright/test';
import { explainUnhealthy } from '../../shared/verdict/health.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { inNode, sweep } from './docker.ts';
import { LabPage } from './lab-page.ts';
import { expectFitsBoth, windows } from './layout/layout.ts';

// Injects each fault of the Break menu into the leader of each recipe, and checks the incident card.
// For proofreading, each test leaves the forecasts, the cards' texts and pictures in its output folder.

const app = useApp();

const manualRecipes = ['postgres', 'ovn-active-backup', 'openattic'];
const failoverRecipes = ['etcd', 'patroni', 'valkey', 'lxd', 'incus', 'microovn', 'ovn-raft', 'ovn-pacemaker'];

interface Row {
  readonly item: string;
  readonly subitem?: string;
  readonly says: string;
  readonly keepsLeader?: true;
}

const rows: readonly Row[] = [
  { item: 'Kill…', says: 'You killed' },
  { item: 'Stop…', says: 'You stopped' },
  { item: 'Pause…', says: 'You paused' },
  { item: 'Disconnect', says: 'You disconnected' },
  { item: 'Isolate from', says: 'You cut node-' },
  { item: 'Slow or lossy link', subitem: 'node-', says: 'You degraded links', keepsLeader: true },
];
const diskFaultRows: readonly Row[] = [
  { item: 'Cut the power', says: 'You cut the power of' },
  { item: 'Bad disk', subitem: 'Full', says: 'You injected a disk fault', keepsLeader: true },
];
const wipeRow: Row = { item: 'Wipe the data', says: 'You wiped the data of', keepsLeader: true };

/** Chooses a row of Break, and agrees to its question. Returns the texts of both. */
async function breakLeader(page: Page, lab: LabPage, { item, subitem }: Row) {
  await lab.openBreak();
  const row = page.getByRole('menuitem', { name: item });
  const forecast = await row.innerText();
  await row.click();
  if (subitem !== undefined)
    await page.getByRole('menu').last().getByRole('menuitem', { name: subitem }).first().click();
  if (item.includes('link')) await lab.side.getByRole('button', { name: 'Degrade the link…' }).click();
  const dialog = page.getByRole('dialog');
  const question = await dialog.innerText();
  await lab.agree(dialog);
  await expect(dialog).toHaveCount(0);
  return { forecast, question };
}

/** Returns what the card must come to say about the failover, or null if there is none. */
function getOutcome(recipe: string, { item, keepsLeader }: Row): RegExp | null {
  if (keepsLeader === true || !failoverRecipes.includes(recipe)) return null;
  // The client's member of Incus can keep waiting for a paused leader (resources/images/lxd/README.md).
  if (recipe === 'incus' && item === 'Pause…') return /became the leader/;
  return /became (the|a second).*Now\s*(The cluster accepts|Clients on|Clients cannot write through|Writes to one)/s;
}

async function expectOneFault(lab: LabPage, { says }: Row, outcome: RegExp | null): Promise<void> {
  const unfold = lab.incident.getByRole('button', { name: 'Show the incident' });
  await expect(async () => {
    if (await unfold.isVisible()) await unfold.click({ timeout: 1000 });
    await expect(lab.incident.getByText(says)).toHaveCount(1, { timeout: 500 });
  }).toPass({ timeout: 20_000 });
  // A card that shares its column with others folds the failover away.
  const folded = lab.incident.getByRole('button', { name: /earlier reaction/ });
  const readCard = async () => {
    if (await folded.isVisible()) await folded.dispatchEvent('click');
    return lab.incident.textContent();
  };
  if (outcome !== null) await expect.configure({ soft: true }).poll(readCard, { timeout: 60_000 }).toMatch(outcome);
  expect.soft(await lab.incident.getByRole('img', { name: /^Fault \d/ }).count(), says).toBe(1);
}

/** Runs the commands that the warnings offer for a node, until the lab is healthy. */
async function runOfferedCommands(name: string, node: string): Promise<void> {
  await expect(async () => {
    const view = await app.client.call('lab.inspect', { lab: name });
    const offered = view.warnings.flatMap(({ remedies = [] }) => remedies).find((one) => one.do === 'type');
    if (offered?.node === node) await inNode(name, node, 'bash', '-lc', offered.command);
    expect(explainUnhealthy(view)).toBeNull();
  }).toPass({ timeout: 90_000, intervals: [5000] });
}

/** Ends every fault that a row can cause, and waits until the lab is healthy. */
async function endFaults(name: string, recipe: string, lab: LabPage): Promise<void> {
  const { nodes } = await app.client.call('lab.inspect', { lab: name });
  await app.client.call('links.heal', { lab: name, force: true });
  for (const { name: node, state, cut, disk } of nodes) {
    // An ovsdb-server that has failed to write stays so until it restarts.
    if (disk !== undefined && ['ovn-raft', 'microovn'].includes(recipe)) await runOfferedCommands(name, node);
    else if (disk !== undefined && recipe.includes('ovn'))
      for (const action of ['kill', 'start'] as const)
        await app.client.call('node.act', { lab: name, node, action, force: true });
    // Pacemaker remembers that a disconnected node has lost the virtual address, until that node restarts.
    const reconnection =
      recipe === 'ovn-pacemaker' ? (['kill', 'reconnect', 'start'] as const) : (['reconnect'] as const);
    const actions = cut ? reconnection : ({ stopped: ['start'], paused: ['resume'] } as const)[state as 'stopped'];
    for (const action of actions ?? []) await app.client.call('node.act', { lab: name, node, action, force: true });
  }
  const describeProblem = async () => explainUnhealthy(await app.client.call('lab.inspect', { lab: name }));
  await expect.poll(describeProblem, { timeout: 120_000 }).toBeNull();
  // A fault that the guard has refused leaves no card.
  if (await lab.incident.isVisible()) await lab.incident.getByRole('button', { name: 'Dismiss' }).click();
}

for (const [index, recipe] of [...manualRecipes, ...failoverRecipes].entries())
  test(`${recipe}: each row of Break is one fault in the card`, async ({ page }, info) => {
    test.setTimeout(1_200_000);
    const disk = (await app.client.call('recipe.list', {})).find(({ kind }) => kind === recipe)?.disk;
    const name = await app.deploy({
      recipe,
      name: freshName('card'),
      ...(index % 2 === 0 && { zones: 'east=2,west=1' }),
      ...(disk === 'can fail' && { settings: { diskFaults: true } }),
    });
    await app.open(page, `/lab/${name}`);
    const lab = new LabPage(page);
    await page.getByRole('switch', { name: 'Keep writing' }).click();
    await expect(lab.strip).toContainText(/acknowledged\s*[1-9]/);
    for (const row of [...rows, ...(disk === 'can fail' ? diskFaultRows : []), ...(disk ? [wipeRow] : [])])
      await test.step(row.item, async () => {
        const { forecast, question } = await breakLeader(page, lab, row);
        try {
          if (forecast.includes('Refused')) await expect(page.getByText(/would be lost/).first()).toBeVisible();
          else await expectOneFault(lab, row, getOutcome(recipe, row));
        } finally {
          const texts = [forecast, question, await lab.verdict.innerText(), ...(await lab.incident.allInnerTexts())];
          const lines = texts.map((text) => `${text.replaceAll(/\n+/g, ' | ')}\n`);
          await appendFile(info.outputPath('cards.txt'), `${lines.join('')}\n`);
          await page.screenshot({ path: info.outputPath(`${row.item}.png`) });
        }
        if (row === rows[0]) {
          await expectFitsBoth(page, `${recipe} after a kill`);
          await page.setViewportSize(windows[0]);
        }
        if (row !== wipeRow) await endFaults(name, recipe, lab);
      });
    await sweep(name);
  });
