import { listLabLinks } from '../../shared/links/reach.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { LabPage } from './lab-page.ts';
import { leaderOf } from './runs.ts';

const app = useApp();
let name = '';
const schedule =
  'experiment: Short\nsteps:\n  - wait: 1s\n  - partition: isolate\n    on: leader\n  - wait: 5s\n  - heal\n';
const faults = async () => listLabLinks(await app.client.call('lab.inspect', { lab: name, usage: false }));

test.beforeAll(async () => {
  name = await app.deploy({ recipe: 'ovn-raft', name: freshName('links') });
});

test('isolating the leader shows the sides and a new leader, and stays in the recorder after healing', async ({
  page,
}) => {
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await lab.ready();
  const leader = await leaderOf(app.client, name, 'nb');
  await page.getByRole('button', { name: 'Break', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Isolate from the others…' }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText(`quorate partition ${name} --isolate ${leader}`);
  await dialog.getByRole('button', { name: `Partition ${name}` }).dblclick();
  await expect(dialog).toHaveCount(0, { timeout: 120_000 });
  await expect(lab.node(leader)).toHaveAccessibleName(/side [AB]$/);
  await expect(lab.cell('OVN Northbound')).toContainText(new RegExp(`(?!${leader})node-\\d leads`));
  await lab.incident.getByRole('button', { name: 'Heal links' }).click();
  await lab.ready();
  expect(await faults()).toEqual([]);
  const box = await lab.recorder.getByTitle(/^Links: Partition/).boundingBox();
  await page.mouse.click((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + 4);
  await expect(lab.incident).toContainText(`You cut ${leader} off from`);
});

test('a delay between two selected nodes is drawn, and ends by itself', async ({ page }) => {
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await lab.ready();
  await lab.select('node-1');
  await lab.node('node-3').click({ position: { x: 6, y: 6 }, modifiers: ['ControlOrMeta'] });
  await lab.side.getByLabel('Heal after').fill('15');
  await lab.side.getByRole('button', { name: 'Degrade the link…' }).click();
  await lab.agree(page.getByRole('dialog'));
  const line = page
    .getByRole('group', { name: 'Bad links between the nodes' })
    .getByRole('button', { name: 'node-1 ↔ node-3: 100 ms' });
  await expect(line).toBeVisible({ timeout: 120_000 });
  await lab.incident.getByRole('button', { name: 'Show the incident' }).click();
  await expect(page.getByRole('timer')).toContainText(/ends in \d+\ss/);
  await expect(line).toHaveCount(0, { timeout: 60_000 });
  expect(await faults()).toEqual([]);
});

test('an experiment from a file runs beside the lab, and its report is kept', async ({ page }) => {
  await app.open(page, `/lab/${name}`);
  const lab = new LabPage(page);
  await lab.ready();
  const dialog = await lab.test('Experiment');
  await dialog.getByRole('radio', { name: 'From a file' }).check();
  const chooser = page.waitForEvent('filechooser');
  await dialog.getByRole('button', { name: 'Choose file…' }).click();
  await (await chooser).setFiles({ name: 'short.yaml', mimeType: 'application/yaml', buffer: Buffer.from(schedule) });
  await dialog.getByRole('button', { name: 'Run the experiment' }).click();
  await expect(lab.node('node-1')).toHaveAccessibleName(/side [AB]$/, { timeout: 60_000 });
  await page.getByRole('button', { name: 'Show in Results' }).click({ timeout: 120_000 });
  await expect(page.getByRole('heading', { level: 1 })).toContainText(/No.* lost/);
});
