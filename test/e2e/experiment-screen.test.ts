import { expect, type Page } from '@playwright/test';
import type { ExperimentPreview } from '../../shared/model/experiment.ts';
import { expectAccessible } from './axe.ts';
import { test } from './layout/test.ts';
import { experimentRun, splitBrain } from './lab/experiment-run.ts';
import { healthy, openView } from './lab/screen.ts';
import { labView } from './lab/views.ts';
import { LabPage } from './lab-page.ts';

const lossy = splitBrain('a1', true);
const { lab, name, title, description } = lossy;
const steps = ['Isolate the leader', 'Wait 10 s'];
const preview: ExperimentPreview = {
  name,
  title,
  description,
  steps,
  waits: 10_000,
  mayErase: true,
  firstFault: { title: 'Kill node-1', lost: ['node-1'] },
  problems: [],
};
const mistake = { line: 3, column: 1, message: 'There is no node-7.' };

async function open(page: Page, view = labView(healthy)) {
  const server = await openView(page, view, {
    'experiment.list': () => [{ name, title, description }],
    'experiment.preview': (input) =>
      JSON.stringify(input).includes('fileName') ? { ...preview, problems: [mistake] } : preview,
    'lab.experiment': () => ({ runId: 'run-5' }),
  });
  return { server, dialog: await new LabPage(page).test('Experiment') };
}

test('an experiment starts once, shows its progress, can be cancelled, and ends with what was lost', async ({
  page,
}) => {
  const { server, dialog } = await open(page);
  const go = dialog.getByRole('button', { name: 'Run the experiment' });
  await expect(dialog.getByRole('listitem')).toHaveText(steps);
  await expect(dialog).toContainText(/Kill node-1: .*OVN NB keeps quorum/);
  await dialog.getByLabel('Allow it to erase').check();
  await expect(dialog).toContainText(`quorate experiment ${lab} split-brain --force`);
  await dialog.getByRole('radio', { name: 'From a file' }).check();
  const chooser = page.waitForEvent('filechooser');
  await dialog.getByRole('button', { name: 'Choose file…' }).click();
  await (await chooser).setFiles({ name: 'own.yaml', mimeType: 'application/yaml', buffer: Buffer.from('steps:') });
  await expect(dialog).toContainText(mistake.message);
  await expect(go).toBeDisabled();
  await dialog.getByRole('radio', { name: 'Random faults' }).check();
  await dialog.getByRole('spinbutton', { name: 'Seed' }).fill('7');
  server.run(experimentRun('running', lossy));
  await go.dblclick();
  const panel = page.getByRole('region', { name: 'Experiment: Split brain' });
  await expect(panel.getByRole('img', { name: /latency/ })).toContainText('Isolate node-1');
  await expect(panel.getByRole('definition').last()).toHaveText('?');
  await panel.getByRole('button', { name: 'Cancel…' }).click();
  await page.getByRole('button', { name: 'Cancel the experiment' }).click();
  await expect
    .poll(() => server.calls.filter(({ name: call }) => /^(lab.experiment|run.cancel)$/.test(call)))
    .toEqual([
      { name: 'lab.experiment', input: { lab, source: { seed: 7 }, force: false } },
      { name: 'run.cancel', input: { runId: 'run-5' } },
    ]);
  server.run(experimentRun('done', lossy));
  await expect(panel).toContainText('80 of 185 acknowledged writes were lost');
});

test('axe finds nothing in the form of an experiment', async ({ page }) => {
  const { dialog } = await open(page);
  await expect(dialog.getByRole('listitem')).toHaveCount(2);
  await expectAccessible(page, 'the start of an experiment');
});

test('without a quorum, an experiment and a drill say that writes already fail', async ({ page }) => {
  const { server, dialog } = await open(page, labView({ nodes: 3, fate: { 1: 'killed', 2: 'killed' } }));
  server.answers['experiment.preview'] = () => ({ ...preview, firstFault: null });
  await dialog.getByRole('radio', { name: 'Random faults' }).check();
  await expect(dialog).toContainText(/Forecast\s*Writes already fail: /);
  await dialog.getByRole('radio', { name: /^Drill/ }).check();
  await expect(dialog).toContainText(/Forecast\s*Writes already fail: /);
});
